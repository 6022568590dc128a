package io.weirlog.cli;

import static io.weirlog.fixture.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.client.WeirlogClient;
import io.weirlog.common.BrokerId;
import io.weirlog.server.config.NodeKeys;
import io.weirlog.server.config.StorageKeys;
import io.weirlog.server.fixture.TestCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// `cluster rebalance` with nodes in this process. Node 1 is the only controller.
@Tag("slow")
@Timeout(120)
class RebalanceCommandTest extends CommandsBase {
    private static final int RECORDS_PER_PARTITION = 8;

    @TempDir
    private Path folder;

    @AutoClose
    private TestCluster cluster;

    @BeforeEach
    void prepare() {
        // The tests must not depend on how full this machine's disk is.
        cluster = new TestCluster(folder, 3, 1).with(StorageKeys.BALANCE_DISK_PERCENT, "100");
    }

    @Test
    void aRebalanceIsCancelledAndAnotherSurvivesItsController() {
        cluster.start(1);
        fill(6, 1);
        cluster.start(2, 3);
        assertEquals("there has been no rebalance", done("cluster rebalance --status"));
        var plan = done("cluster rebalance --dry-run");
        assertTrue(plan.contains("6 -> 2") && plan.contains("200% -> 0%") && plan.contains("4 moves, "), plan);
        refused("cluster rebalance", "nothing was moved");
        refused("cluster rebalance --pause", "no rebalance is running");
        refused("cluster rebalance --cancel --dry-run", "exclude each other");
        refused("cluster rebalance --remove 9 --yes", "9");
        refused("cluster rebalance --remove 1,2,3 --yes", "all brokers");

        done("config set reassignment.bytes.per.second=1KiB");
        done("cluster rebalance --yes --no-wait");
        await(() -> done("cluster rebalance --status").contains("PARTITION"));
        refused("cluster rebalance --yes", "another rebalance");
        done("cluster rebalance --cancel");
        assertEquals("nothing is being moved", done("topic reassign t --status"));
        refused("cluster rebalance --attach", "cancelled");

        done("cluster rebalance --yes --no-wait");
        await(() -> done("cluster rebalance --status").contains("PARTITION"));
        done("cluster rebalance --pause");
        cluster.restart(1);
        assertTrue(done("cluster rebalance --status").startsWith("paused: "));
        done("config unset reassignment.bytes.per.second");
        done("cluster rebalance --resume");
        assertTrue(done("cluster rebalance --attach --timeout 60s").startsWith("done: "));
        assertEquals(List.of(2, 2, 2), replicas());
        assertEquals("{\"state\":\"nothing to move\"}", done("cluster rebalance -o json"));
        assertAllRecords(6);
    }

    @Test
    void anAddedDiskGetsItsShare() throws IOException {
        var first = Files.createDirectory(folder.resolve("first"));
        var second = Files.createDirectory(folder.resolve("second"));
        cluster.with(NodeKeys.DATA_DIRS, first.toString()).start(1);
        fill(4, 1);
        cluster.with(NodeKeys.DATA_DIRS, first + "," + second).restart(1);
        var output = done("cluster rebalance --yes --timeout 60s");
        assertTrue(output.contains("2 between disks") && output.contains("done: 2 of 2 moves"), output);
        assertEquals(
                2,
                IntStream.range(0, 4)
                        .filter(partition -> Files.exists(second.resolve("partitions/t-" + partition)))
                        .count());
        assertAllRecords(4);
    }

    @Test
    void autoFillsANewBrokerAndReplacesItWhenItIsDead() {
        cluster.start(1);
        cluster.start(2);
        fill(3, 2);
        refused("cluster rebalance --remove 2 --yes", "too few brokers");
        done("config set balance.dead.broker.timeout=3s");
        done("config set balance.auto=true");
        cluster.start(3);
        await(() -> done("cluster rebalance --status").matches("(?s)done: .*broker 3 has less than half.*"));
        assertEquals(List.of(2, 2, 2), replicas());
        cluster.stop(3);
        await(() -> done("cluster rebalance --status").matches("(?s)done: .*broker 3 is dead.*"));
        assertEquals(List.of(3, 3, 0), replicas());
        assertAllRecords(3);
    }

    private void fill(int partitions, int replicas) {
        done("topic create t -p " + partitions + " -r " + replicas);
        for (int i = 0; i < partitions * RECORDS_PER_PARTITION; i++) {
            assertTrue(cluster.node(1)
                    .append("t", i % partitions, i + "x".repeat(200_000))
                    .getFirst()
                    .hasAppended());
        }
    }

    private void assertAllRecords(int partitions) {
        int count = partitions * RECORDS_PER_PARTITION;
        assertEquals(
                count,
                done("consume t --max-records " + count).lines().distinct().count());
    }

    private List<Integer> replicas() {
        try (var client = WeirlogClient.connect(cluster.node(1).clientAddress())) {
            var all = client.admin().describeTopic("t").partitions().stream()
                    .flatMap(partition -> partition.replicas().stream())
                    .toList();
            return IntStream.rangeClosed(1, 3)
                    .mapToObj(id -> Collections.frequency(all, new BrokerId(id)))
                    .toList();
        }
    }

    @Override
    protected String bootstrapServer() {
        return cluster.node(1).clientAddress();
    }

    private void refused(String command, String reason) {
        var result = run(command);
        assertTrue(result.code() != 0 && result.err().contains(reason), result.err());
    }
}
