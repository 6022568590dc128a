package io.weirlog.cli.cluster;

import static io.weirlog.fixture.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.cli.CommandsBase;
import io.weirlog.client.ProducerRecord;
import io.weirlog.server.config.ControllerKeys;
import io.weirlog.server.config.NodeKeys;
import io.weirlog.server.config.StorageKeys;
import io.weirlog.server.fixture.TestCluster;
import io.weirlog.v1.DescribeTopicRequest;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Cordons, moves between disks and changes of the replication factor, on two brokers. Broker 2 has two disks.
@Tag("slow")
@Timeout(100)
class DiskCommandsTest extends CommandsBase {
    @AutoClose
    private TestCluster cluster;

    private Path first;
    private Path second;

    @BeforeEach
    void start(@TempDir Path folder) {
        first = folder.resolve("first");
        second = folder.resolve("second");
        cluster = new TestCluster(folder, 2, 1)
                .with(2, NodeKeys.DATA_DIRS, first + "," + second)
                // A pause or a slow sync must change no in-sync set. A stopped broker is noticed by its connection.
                .with(ControllerKeys.BROKER_SESSION_TIMEOUT_MS, "60000")
                .with(ControllerKeys.DISK_TIMEOUT_MS, "60000")
                .withFixedClientPorts()
                .startAll();
    }

    @Override
    protected String bootstrapServer() {
        return cluster.node(1).clientAddress();
    }

    private void refused(String command, String part) {
        var result = run(command);
        assertEquals(1, result.code(), result.out());
        assertTrue(result.err().contains(part), result.err());
    }

    private static boolean has(Path disk, String partition) {
        return Files.exists(disk.resolve("partitions").resolve(partition));
    }

    @Test
    void aDiskIsEmptiedUnderLoadAndRemoved() throws Exception {
        done("topic create t -p 4 -r 2 -c min.insync.replicas=2");
        done("disk move 2 " + first + " --topic t --partition 1");
        assertTrue(has(first, "t-1"));
        var before = partitionEpochs();
        int sent = 0;
        try (var producer = cluster.node(1).client().producer()) {
            var evacuation = CompletableFuture.supplyAsync(() -> done("disk evacuate 2 " + first + " --yes"));
            while (!evacuation.isDone() || sent % 4 != 0) {
                producer.send(ProducerRecord.of("t", Integer.toString(sent)).toPartition(sent % 4))
                        .join();
                sent++;
            }
            assertTrue(evacuation.join().endsWith("of broker 2 is evacuated"));
        }
        assertEquals(before, partitionEpochs(), "no leader or in-sync set has changed");
        done("topic create later -p 2 -r 2");
        assertTrue(has(second, "later-0") && has(second, "later-1"));
        refused("disk move 2 " + first + " --topic t --partition 1", "is cordoned");
        refused("disk evacuate 2 " + second + " --yes", "another one that is not cordoned");
        refused("disk cordon 2 /nowhere", "it has [" + first);
        refused("disk move 2 " + second + " --topic t --partition 9", "9");

        cluster.with(2, NodeKeys.DATA_DIRS, second.toString()).restart(2);

        await(() -> run("cluster health").code() == 0);
        for (int partition = 0; partition < 4; partition++) {
            var expected = IntStream.iterate(partition, value -> value + 4)
                    .limit(sent / 4)
                    .mapToObj(Integer::toString)
                    .toList();
            var segment = "partitions/t-" + partition + "/00000000000000000000.log";
            assertEquals(expected, cluster.node(1).values("t", partition));
            assertEquals(
                    -1,
                    Files.mismatch(
                            second.resolve(segment), cluster.config(1).dataDir().resolve(segment)));
        }
    }

    private List<Long> partitionEpochs() {
        return cluster
                .node(1)
                .admin()
                .describeTopic(DescribeTopicRequest.newBuilder().setName("t").build())
                .getTopic()
                .getPartitionsList()
                .stream()
                .map(partition -> partition.getPartitionEpoch())
                .toList();
    }

    @Test
    void anEvacuationIsThrottledCanBeStoppedAndOutlastsARestart() throws Exception {
        cluster.with(2, StorageKeys.REASSIGNMENT_BYTES_PER_SECOND, "1024").restart(2);
        done("topic create t -r 2");
        cluster.node(1).append("t", 0, "x".repeat(500_000));
        refused("disk evacuate 2 " + first + " --yes --timeout 1s", "1 replica left");
        await(() -> done("disk list").contains("t-0 moves to " + second));
        done("disk cordon 2 " + first);
        await(() -> !done("disk list").contains("t-0"));
        done("disk evacuate 2 " + first + " --yes --no-wait");

        cluster.with(2, StorageKeys.REASSIGNMENT_BYTES_PER_SECOND, "unlimited").restart(2);

        await(() -> has(second, "t-0") && !has(first, "t-0"));
    }

    @Test
    void theReplicationFactorChangesAndRaisesNoAlarm() {
        done("broker cordon 2");
        assertTrue(done("broker list").contains("in service, cordoned"));
        done("topic create t -p 8 -r 1");
        cluster.node(1).append("t", 0, "kept");
        refused("topic alter t -r 2 --yes", "cordoned brokers [2]");
        refused("topic alter t -r 2 -p 9", "cannot be combined");
        refused("topic alter t -p 9 --dry-run", "only with -r");
        assertEquals("broker 2 is uncordoned", done("broker uncordon 2"));

        assertTrue(done("topic alter t -r 2 --yes").endsWith("8 partitions moved"));
        assertTrue(done("topic alter t -r 1 --yes").endsWith("8 partitions moved"));
        done("broker evacuate 2 --yes");

        assertTrue(done("broker describe 2 -o json").matches(".*\"replicas\":0,.*\"cordoned\":false.*"));
        assertEquals(List.of("kept"), cluster.node(1).values("t", 0));
        assertFalse(run("explain cluster -o json").out().contains("PEERS_REFUSED"));
    }
}
