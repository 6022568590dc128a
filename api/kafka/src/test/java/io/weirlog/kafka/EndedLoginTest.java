package io.weirlog.kafka;

import static io.weirlog.fixture.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.client.ProducerRecord;
import io.weirlog.metadata.access.Operation;
import io.weirlog.metadata.access.ResourceType;
import io.weirlog.server.fixture.NodeSetup;
import io.weirlog.server.security.RequiredPermission;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Set;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A login ends while a request of its connection waits.
class EndedLoginTest {
    @Test
    void aWaitingFetchGetsNoRecordThatIsWrittenAfterItsTokenWasRevoked(@TempDir Path folder) throws Exception {
        var rights = new SomeRights();
        rights.give(Set.of(new RequiredPermission.Some(Operation.READ, ResourceType.TOPIC)));
        try (var node = KafkaSetup.guarded(folder, rights).start();
                var client = Wire.to(node);
                var producer = node.client().producer()) {
            node.create("orders", 1);
            var access = node.client().admin().access();
            var token = access.createToken("ann", Duration.ofHours(1), "");
            assertEquals(Errors.NONE, Logged.in(client, token.text()).error());
            client.send(
                    ApiKeys.FETCH, 12, Samples.fetch("orders", 0).setMinBytes(1).setMaxWaitMs(60_000));
            await(() -> rights.questions() > 0);

            access.revokeToken(token.listing().id());
            producer.send(ProducerRecord.of("orders", "too late")).join();
            assertTrue(client.isClosed());
        }
    }

    @Test
    @Tag("slow")
    void aConnectionEndsWhenTheAdminTokenIsReplaced(@TempDir Path folder) throws Exception {
        try (var node = KafkaSetup.enforcing(folder).start();
                var client = Wire.to(node)) {
            assertEquals(Errors.NONE, Logged.in(client, NodeSetup.ADMIN_TOKEN).error());

            var next = NodeSetup.ADMIN_TOKEN + "-2";
            Files.writeString(folder.resolve("admin-token"), next);
            await(() -> {
                try (var other = Wire.to(node)) {
                    return Logged.in(other, next).error() == Errors.NONE;
                }
            });
            client.send(ApiKeys.METADATA, 12, Samples.request(ApiKeys.METADATA, 12));
            assertTrue(client.isClosed());
        }
    }
}
