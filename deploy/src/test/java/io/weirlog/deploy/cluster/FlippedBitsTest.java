package io.weirlog.deploy.cluster;

import static io.weirlog.deploy.cluster.LoadedCluster.TOPIC;
import static io.weirlog.server.InternalTopics.OFFSETS;

import io.weirlog.deploy.Needs;
import io.weirlog.deploy.Tool;
import io.weirlog.deploy.cluster.BitFlip.Victims;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/// Bits flip in the segments of three running nodes under load, each partition with a [BitFlip] of its own. Nobody runs
/// a command. Each round ends with a pass of the scrubber, so the next round's reader comes before the next pass.
@Tag("long")
@Timeout(600)
@Needs(Tool.MOUNTS)
class FlippedBitsTest {
    @TempDir
    private Path folder;

    @AutoClose
    private LoadedCluster cluster;

    private DiskFaults faults;
    private final List<String> rounds = new ArrayList<>();

    @BeforeEach
    void create() {
        cluster = new LoadedCluster(folder, "scrub.interval=15s");
        faults = new DiskFaults(cluster);
    }

    @Test
    void readersGetNoWrongRecordAndReplicasRepairEachOther() throws Throwable {
        cluster.start();
        cluster.step("old segments", faults::fillOldSegments);
        cluster.step("the scrubber first", () -> {
            faults.planFlips(OFFSETS, BitFlip.at(Victims.LEADER, Victims.FOLLOWER), 1);
            flip(30);
            assertHeals();
        });
        cluster.step("gRPC first", () -> flipAndRead("gRPC", 0, cluster::readOverGrpc));
        cluster.step("HTTP first", () -> flipAndRead("HTTP", 4, cluster::readOverHttp));
        cluster.step("the commits", cluster::assertCommits);
        cluster.step("the end", cluster::finish);
        System.out.printf(
                "%d flipped bits repaired (4 fields, old and active segments, leaders, followers, %s); %s; %s%n",
                faults.repaired(), OFFSETS, String.join(", ", rounds), cluster.summary());
    }

    private void flip(int bit) throws Exception {
        faults.planFlips(TOPIC, BitFlip.at(Victims.values()), bit);
        faults.strike();
    }

    /// The reads start the repair of the leaders. Followers stay damaged until the scrubber comes.
    private void flipAndRead(String protocol, int bit, Executable reader) throws Throwable {
        flip(bit);
        reader.execute();
        rounds.add(protocol + " read all while " + faults.unrepaired() + " awaited the scrubber");
        assertHeals();
    }

    private void assertHeals() throws IOException {
        faults.awaitRepaired();
        cluster.readOverKafka();
    }
}
