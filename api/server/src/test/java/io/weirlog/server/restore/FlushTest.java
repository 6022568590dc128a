package io.weirlog.server.restore;

import static io.weirlog.server.restore.RestoreScene.TIERED;
import static io.weirlog.server.restore.RestoreScene.TIMEOUT;
import static io.weirlog.server.restore.RestoreScene.assertRefused;
import static io.weirlog.server.restore.RestoreScene.records;
import static io.weirlog.server.restore.RestoreScene.restore;
import static io.weirlog.server.restore.RestoreScene.write;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.server.config.ArchiveKeys;
import io.weirlog.server.fixture.Backups;
import io.weirlog.server.fixture.NodeSetup;
import io.weirlog.server.fixture.RestoreOptions;
import io.weirlog.server.fixture.TestNode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Nodes with the default intervals, which upload nothing by themselves during a test.
@Tag("slow")
@Timeout(120)
class FlushTest {
    @TempDir
    Path folder;

    private TestNode start(String name) throws Exception {
        return NodeSetup.in(folder.resolve(name))
                .with(ArchiveKeys.ARCHIVE_URL, folder.resolve("store").toString())
                .with(NodeSetup.ARCHIVES_NEW_TOPICS, "false")
                .start();
    }

    @Test
    void aDeletedTopicKeepsItsLastRecordsUnlessTheStoreFails() throws Exception {
        try (var node = start("one")) {
            var client = node.client();
            node.create("orders", 2, TIERED);
            write(client, "orders", 0, 100);
            var written = records(client, "orders");

            assertEquals(Optional.empty(), client.admin().deleteTopicWithWarning("orders"));
            assertEquals(
                    List.of(),
                    restore(client, RestoreOptions.deletedTopic("orders")).problems());
            assertEquals(written, records(client, "orders"));

            Files.move(folder.resolve("store"), folder.resolve("unmounted"));
            write(client, "orders", 1, 1);
            var warning = client.admin().deleteTopicWithWarning("orders").orElseThrow();
            assertTrue(warning.contains("1 of its partitions; partition 1"), warning);
            assertRefused("orders", () -> client.admin().describeTopic("orders"));
        }
    }

    @Test
    void aFlushedClusterIsRestoredWithoutLoss() throws Exception {
        String backup;
        try (var node = start("old")) {
            var client = node.client();
            node.create("orders", 2, TIERED);
            node.create("plain", 1, Map.of());
            write(client, "orders", 1, 10);
            assertEquals(10, client.admin().describeArchive(Optional.empty()).getAtRiskRecords());
            assertRefused("not archived", () -> new Backups(client).flush(Optional.of("plain"), TIMEOUT));

            assertEquals(
                    List.of(),
                    new Backups(client).flush(Optional.empty(), TIMEOUT).getPartitionsList());

            var status = client.admin().describeArchive(Optional.empty());
            assertEquals(0, status.getAtRiskRecords() + status.getAtRiskUnknownPartitions());
            backup = status.getFolder();
        }
        try (var node = start("new")) {
            assertEquals(
                    List.of(),
                    restore(node.client(), RestoreOptions.cluster(backup)).problems());
            assertEquals(10, records(node.client(), "orders").size());
        }
    }
}
