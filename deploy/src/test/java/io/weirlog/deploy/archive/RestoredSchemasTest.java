package io.weirlog.deploy.archive;

import static io.weirlog.fixture.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.weirlog.client.NewTopic;
import io.weirlog.client.ProducerRecord;
import io.weirlog.client.WeirlogClient;
import io.weirlog.deploy.Command;
import io.weirlog.deploy.Needs;
import io.weirlog.deploy.Networks;
import io.weirlog.deploy.Repository;
import io.weirlog.deploy.Run;
import io.weirlog.deploy.Tool;
import io.weirlog.deploy.cluster.ServerProcesses;
import io.weirlog.v1.SchemaDefinition;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// A cluster is killed, and another one restores it from its bucket. A browser then shows the Avro records as JSON.
@Tag("long")
@Timeout(600)
class RestoredSchemasTest {
    private static final String ID = "{\"name\":\"id\",\"type\":\"long\"}";
    private static final String CITY = "{\"name\":\"city\",\"type\":\"string\",\"default\":\"\"}";

    @Test
    @Needs({Tool.SEAWEEDFS, Tool.BROWSER})
    void theRecordsOfALostClusterAreReadable(@TempDir Path folder) throws Exception {
        var network = "127.76." + Networks.claim() + ".";
        try (var bucket = SeaweedFs.start(folder.resolve("store"));
                var lost = node(folder.resolve("lost"), network + 1, bucket);
                var fresh = node(folder.resolve("fresh"), network + 2, bucket)) {
            lost.startAll();
            try (var client = lost.client()) {
                archiveOrders(client);
            }
            lost.run(1).kill();

            fresh.startAll();
            try (var client = fresh.client()) {
                Checkpoints.awaitStore(client);
            }
            Command.run("archive", "restore", "--from", "shop", "--newer-heads", "--yes", "-b", fresh.address(1))
                    .success();
            var script = "node restored.js http://" + network + "2:7180/";
            try (var browser = Run.shell(script, Repository.ROOT.resolve("deploy/console"))) {
                assertEquals(
                        "{\"id\":9223372036854775807} {\"id\":1,\"city\":\"Graz\"}",
                        browser.success(180).getLast());
            }
        }
    }

    private static ServerProcesses node(Path folder, String host, SeaweedFs bucket) {
        var settings = new ArrayList<>(List.of(
                "cluster.id=shop",
                "http.port=7180",
                "http.records.read=true",
                "schemas.port=8081",
                "archive.interval.ms=500",
                "archive.checkpoint.interval.ms=500"));
        bucket.settings().forEach((key, value) -> settings.add(key + "=" + value));
        return new ServerProcesses(folder, 1, _ -> host, _ -> List.of(), settings);
    }

    private static void archiveOrders(WeirlogClient client) {
        Checkpoints.awaitStore(client);
        client.admin().createTopic(new NewTopic("orders", 1, 1, Map.of("remote.storage.enable", "true")));
        write(client, ID, "feffffffffffffffff01");
        write(client, ID + "," + CITY, "02084772617a");
        await("the records are archived", () -> Checkpoints.archivedRecords(client, "orders") == 2);
        Checkpoints.awaitCurrent(client);
    }

    private static void write(WeirlogClient client, String fields, String avroInHex) {
        var schema = SchemaDefinition.newBuilder()
                .setText("{\"type\":\"record\",\"name\":\"Order\",\"fields\":[" + fields + "]}");
        int id = client.schemas().register("orders-value", schema.build()).getId();
        try (var producer = client.producer()) {
            producer.send(ProducerRecord.of("orders", HexFormat.of().parseHex("00%08x%s".formatted(id, avroInHex))))
                    .join();
        }
    }
}
