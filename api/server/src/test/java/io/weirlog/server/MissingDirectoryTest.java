package io.weirlog.server;

import static io.weirlog.fixture.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.client.PartitionRef;
import io.weirlog.common.BrokerId;
import io.weirlog.server.config.NodeKeys;
import io.weirlog.server.fixture.TestCluster;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Brokers 2 and 3 hold two partitions, and broker 2 has one in each of its two directories.
@Tag("slow")
class MissingDirectoryTest {
    private static final BrokerId TWO = new BrokerId(2);

    @AutoClose
    private TestCluster cluster;

    private Path first;
    private Path second;

    @BeforeEach
    void start(@TempDir Path folder) {
        first = folder.resolve("first");
        second = folder.resolve("second");
        cluster = new TestCluster(folder, 3, 1)
                .with(2, NodeKeys.DATA_DIRS, first + "," + second)
                .withFixedClientPorts();
        cluster.start(1);
        var node = cluster.node(1);
        node.createTopic("t", 2, Map.of("min.insync.replicas", "1"));
        cluster.start(2, 3);
        var moves = node.client().reassignments();
        for (var partition = 0; partition < 2; partition++) {
            node.append("t", partition, "old");
            assertEquals(
                    Map.of(), moves.start(Map.of(new PartitionRef("t", partition), List.of(TWO, new BrokerId(3)))));
        }
        await(() -> moves.ongoing().isEmpty());
    }

    private void restartWith(String directories) {
        cluster.with(2, NodeKeys.DATA_DIRS, directories).restart(2);
    }

    private void awaitHealth() {
        await(() -> cluster.node(2).client().admin().health().problems().isEmpty());
    }

    @Test
    void aLeaderSuppliesWhatIsMissingOrDoubledWithoutAnOperator() {
        restartWith(first.toString());
        awaitHealth();
        cluster.node(3).append("t", 1, "new");
        restartWith(second + "," + first);
        awaitHealth();
        assertTrue(Files.exists(first.resolve("partitions/t-1.stray")));
        cluster.stop(3);
        restartWith(second + "," + first);
        assertEquals(List.of("old", "new"), cluster.node(2).values("t", 1));
    }

    @Test
    void aLeftOutDirectoryIsOfflineWhileAReplicaWaitsForIt() throws Exception {
        cluster.stop(2);
        cluster.stop(3);
        cluster.with(2, NodeKeys.DATA_DIRS, first.toString())
                .with(2, NodeKeys.HTTP_PORT, "0")
                .start(2);
        var path = second.resolve("partitions").toString();
        var gauge = "weirlog_data_directory_offline{directory=\"" + path + "\",node=\"2\"} ";
        await(() -> offlineDirectories().equals(List.of(path)));
        assertTrue(cluster.node(2).metrics().contains(gauge + "1.0"));

        cluster.start(3);
        await(() -> offlineDirectories().isEmpty());
        assertTrue(cluster.node(2).metrics().contains(gauge + "0.0"));
    }

    private List<String> offlineDirectories() {
        return cluster.node(2).client().disks().list().stream()
                .filter(disk -> disk.failure().isPresent())
                .map(disk -> disk.path())
                .toList();
    }

    @Test
    void theLastCompleteReplicasLeadWithoutAnEvacuatedDirectory() {
        cluster.node(1).client().disks().evacuate(TWO, second.toString());
        await(() -> Files.exists(first.resolve("partitions/t-1")));
        cluster.stop(3);
        restartWith(first.toString());
        for (var partition = 0; partition < 2; partition++) {
            assertEquals(List.of("old"), cluster.node(2).values("t", partition));
        }
    }
}
