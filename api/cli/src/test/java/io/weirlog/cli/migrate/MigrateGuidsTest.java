package io.weirlog.cli.migrate;

import static io.weirlog.cli.migrate.TwoClusters.assertSays;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.weirlog.client.ProducerRecord;
import io.weirlog.fixture.FreePorts;
import io.weirlog.server.fixture.NodeSetup;
import io.weirlog.server.fixture.TestNode;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.Optional;
import java.util.OptionalInt;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
@Timeout(300)
class MigrateGuidsTest {
    private static final String GUID = "0b7e3c52-91aa-4d10-8f6e-5a0c2d9b7e41";

    private static void write(TestNode node, String topic, String header, String guid) {
        var value = HexFormat.of().parseHex("01" + guid.replace("-", ""));
        try (var producer = node.client().producer()) {
            producer.send(ProducerRecord.of(topic, "x").withHeader(header, value))
                    .join();
        }
    }

    @Test
    void aTopicWhoseRecordsNeedAGuidStaysClosed(@TempDir Path folder) throws Exception {
        int port = FreePorts.next();
        try (var source =
                        TwoClusters.servingKafka(folder.resolve("source"), port).start();
                var target =
                        NodeSetup.in(folder.resolve("target")).withSchemas().start();
                var registry = new FakeRegistry(Optional.empty())) {
            registry.put("named-value", 1, 7, "'string'", "'guid':'" + GUID + "'");
            var option = "--from-registry=" + registry.url();
            source.create("named", 1);
            source.create("fine", 1);
            source.write("named", 0, 0, 3);
            write(source, "named", "__value_schema_id", GUID);
            source.write("named", 0, 4, 6);
            assertSays("Weirlog lacks 1 GUID", TwoClusters.migrate(port, target, 0, "named", option, "--dry-run"));
            TwoClusters.migrate(port, target, 0, "named");

            var refusal = "offset 3 of named-0 names its schema by the GUID " + GUID;
            assertSays(refusal, TwoClusters.migrate(port, target, 1, "named", option, "--no-compare"));
            var own = target.client().schemas().get("named-value", OptionalInt.empty());
            write(source, "fine", "__key_schema_id", own.getVersion().getGuid());
            write(source, "fine", "trace", GUID);
            assertSays(refusal, TwoClusters.migrate(port, target, 1, "named|fine", option, "--finish"));
            assertEquals("true", TwoClusters.config(target, "named", "importing"));
            target.write("fine", 0, 2, 3);

            TwoClusters.migrate(port, target, 0, "named", "--finish");
            target.write("named", 0, 6, 7);
        }
    }
}
