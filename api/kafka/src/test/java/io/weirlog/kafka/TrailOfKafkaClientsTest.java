package io.weirlog.kafka;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.weirlog.server.fixture.LogLines;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.protocol.ApiKeys;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(60)
class TrailOfKafkaClientsTest {
    @AutoClose
    private final LogLines trail = LogLines.trail();

    @Test
    void changesOfGroupsAreRecorded(@TempDir Path folder) throws Exception {
        try (var node = KafkaSetup.enforcing(folder).start()) {
            node.create("orders", 2);
            var access = node.client().admin().access();
            access.createUser("ann", "secret".toCharArray());
            access.alterRules(List.of(), EnforcedRightsTest.everything(), true);
            var configs = new HashMap<>(Logged.scram("SCRAM-SHA-256", "ann", "secret"));
            configs.put("bootstrap.servers", KafkaSide.of(node).address());
            var first = new TopicPartition("orders", 0);
            try (var admin = Admin.create(configs)) {
                for (var partition : List.of(first, new TopicPartition("orders", 1))) {
                    admin.alterConsumerGroupOffsets("shop", Map.of(partition, new OffsetAndMetadata(0)))
                            .all()
                            .get();
                }
                admin.deleteConsumerGroupOffsets("shop", Set.of(first)).all().get();
                admin.deleteConsumerGroups(List.of("shop")).all().get();
            }
            trail.onlyWithAll("GroupsService.CommitOffsets", "\"ann\"", "\"shop\"", "\"orders\"", "\"OK\"");
            trail.onlyWithAll("GroupsService.DeleteOffsets", "\"ann\"", "\"shop\"", "\"orders\"", "\"OK\"");
            trail.onlyWithAll("GroupsService.DeleteGroup", "\"ann\"", "\"shop\"", "\"OK\"");
        }
    }

    @Test
    void aRequestWithoutALoginIsCountedAndRecorded(@TempDir Path folder) throws Exception {
        try (var node = KafkaSetup.enforcing(folder).start();
                var nobody = Wire.to(node)) {
            var request = Samples.request(ApiKeys.METADATA, 12);
            assertThrows(IOException.class, () -> nobody.ask(ApiKeys.METADATA, 12, request));
            trail.onlyWithAll("\"log in\"", "\"refused\"");
            var refusals = KafkaSide.of(node)
                    .meters()
                    .get("weirlog.access.refusals")
                    .tags("kind", "identity", "outcome", "refused");
            assertEquals(1, refusals.counter().count());
        }
    }
}
