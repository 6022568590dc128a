package io.weirlog.deploy.cluster;

import static io.weirlog.deploy.cluster.LoadedCluster.TOPIC;
import static io.weirlog.server.InternalTopics.OFFSETS;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.weirlog.deploy.Command;
import io.weirlog.deploy.cluster.BitFlip.Victims;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/// Bits flip in the segments of three running nodes under load, each partition with a [BitFlip] of its own. The
/// scrubber runs only on request, so the test decides who meets the damage first.
@Tag("long")
@Timeout(230)
class FlippedBitsTest {
    private static final List<BitFlip> FLIPS = BitFlip.at(Victims.values());

    @TempDir
    private Path folder;

    @Test
    void readersGetNoWrongRecordAndReplicasRepairEachOther() throws Throwable {
        try (var cluster = new LoadedCluster(folder, "scrub.bytes.per.second=off")) {
            var faults = new DiskFaults(cluster);
            cluster.start();
            cluster.step("old segments", faults::fillOldSegments);
            cluster.step("gRPC", () -> flipAndRead(cluster, faults, 0, cluster::readOverGrpc));
            cluster.step("HTTP", () -> flipAndRead(cluster, faults, 4, cluster::readOverHttp));
            cluster.step("the scrubber, then Kafka", () -> {
                faults.planFlips(TOPIC, FLIPS, 30);
                faults.planFlips(OFFSETS, BitFlip.at(Victims.LEADER, Victims.FOLLOWER), 1);
                faults.strike();
                scrub(cluster, TOPIC);
                scrub(cluster, OFFSETS);
                faults.awaitRepaired();
                cluster.readOverKafka();
                cluster.assertCommits();
            });
            cluster.step("the end", cluster::finish);
        }
    }

    /// The reader gets to the end only if its reads start the repair of the leaders. Followers need the scrubber.
    private static void flipAndRead(LoadedCluster cluster, DiskFaults faults, int bit, Executable reader)
            throws Throwable {
        faults.planFlips(TOPIC, FLIPS, bit);
        faults.strike();
        reader.execute();
        scrub(cluster, TOPIC);
        faults.awaitRepaired();
    }

    private static void scrub(LoadedCluster cluster, String topic) {
        var scrub = Command.run("topic", "scrub", topic, "--bootstrap-server", cluster.servers.address(1));
        assertEquals(1, scrub.exitCode(), scrub::output);
    }
}
