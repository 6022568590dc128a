package io.weirlog.metadata.quorum;

import static io.weirlog.metadata.quorum.QuorumCluster.awaitPresent;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.weirlog.common.BrokerId;
import io.weirlog.metadata.Commands;
import io.weirlog.metadata.QuorumConfig;
import io.weirlog.metadata.command.MetadataReply;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.util.CodeInjectionForTesting;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

@Timeout(120)
@Tag("slow")
@Isolated("Ratis has one table of injected code for the whole process")
class HungLogTest {
    private static final String LOG_WRITER = "SegmentedRaftLogWorker.runWorker";

    @TempDir
    Path directory;

    /// Ratis refuses a hand-over until the term's first entry is committed, which needs the leader's disk. Voter 1 has
    /// the shortest election timeout, so it wins the first election, and would win each later one.
    @Test
    void aLeaderWhoseLogHangsFromTheStartOfItsTermIsReplaced() throws Exception {
        var thawed = new CompletableFuture<Boolean>();
        CodeInjectionForTesting.put(
                LOG_WRITER, (voter, _, _) -> String.valueOf(voter).equals("1") && thawed.join());
        try (var cluster = new QuorumCluster(directory, 3, electionAfter(1_000))) {
            try {
                var hung = cluster.start(1);
                cluster.tune(electionAfter(3_000)).startAll(2, 3);
                var first =
                        awaitPresent("leader", () -> cluster.node(2).describe().leader());
                assumeTrue(first.equals(new BrokerId(1)), "another voter was faster");

                assertInstanceOf(MetadataReply.BrokerRegistered.class, cluster.propose(Commands.register(7)));
                assertNotEquals(Optional.of(first), hung.describe().leader());
            } finally {
                CodeInjectionForTesting.remove(LOG_WRITER);
                thawed.complete(true);
            }
            cluster.awaitSameState();
        }
    }

    private static QuorumConfig.Tuning electionAfter(int millis) {
        return QuorumConfig.Tuning.DEFAULT.with(new QuorumConfig.Timeouts(millis, 500));
    }
}
