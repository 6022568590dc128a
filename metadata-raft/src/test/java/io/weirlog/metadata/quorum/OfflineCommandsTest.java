package io.weirlog.metadata.quorum;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.common.DirectoryLock;
import io.weirlog.metadata.Commands;
import io.weirlog.metadata.QuorumConfig;
import io.weirlog.metadata.VoterHistory;
import io.weirlog.metadata.inspect.RaftLogRepair;
import io.weirlog.metadata.inspect.SoleVoter;
import io.weirlog.metadata.ratis.RaftLogFile;
import io.weirlog.metadata.ratis.VotesFile;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/// `force-single` and `repair` on the wrong directory, at the wrong time, or after an interruption.
@Tag("slow")
@Timeout(120)
class OfflineCommandsTest {
    @TempDir
    private Path directory;

    @AutoClose
    private QuorumCluster cluster;

    private Path metadata;

    @BeforeEach
    void loseTheSecondVoter() throws Exception {
        cluster = new QuorumCluster(directory, 2, QuorumConfig.Tuning.DEFAULT);
        metadata = cluster.folder(1);
        for (var command : List.of(Commands.register(1), Commands.create("first", 1, 1))) {
            cluster.startAll(1, 2).propose(command);
            cluster.awaitSameState();
            assertBothRefuse(metadata, "stop it first");
            cluster.stop(1);
            cluster.stop(2);
        }
    }

    @Test
    void refusalsChangeNothing() throws Exception {
        var before = SoleVoter.make(metadata, true);
        assertBothRefuse(directory, "there is no metadata");
        assertBothRefuse(directory.resolve("absent"), "there is no metadata");
        try (var starting = new DirectoryLock(directory.resolve("node.lock"))) {
            assertTrue(starting.tryAcquire());
            assertBothRefuse(metadata, "stop it first");
        }
        var owner = Files.writeString(directory.resolve("node.properties"), "cluster.id=other\nnode.id=1\n");
        assertBothRefuse(metadata, "another cluster");
        Files.delete(owner);
        VoterMark.SUPERSEDED.set(metadata);
        assertRefuses(() -> SoleVoter.make(metadata, false), "has continued without");
        VoterMark.SUPERSEDED.clear(metadata);
        assertEquals(before, SoleVoter.make(metadata, true));

        Files.delete(cluster.raft(1, "current/raft-meta"));
        assertRefuses(() -> SoleVoter.make(metadata, false), "raft-meta is missing");
    }

    @Test
    void forceSingleCutsATornEndAndContinuesAfterAnInterruption() throws Exception {
        try (var open = Files.newDirectoryStream(cluster.raft(1, "current"), "log_inprogress_*")) {
            var log = RaftLogFile.read(open.iterator().next());
            try (var file = FileChannel.open(log.file(), StandardOpenOption.WRITE)) {
                file.write(ByteBuffer.wrap(new byte[] {100, 8, 1, 16, 9, 42, 42}), log.end());
            }
        }
        assertRefuses(() -> RaftLogRepair.repair(metadata, false), "one of several");
        var votes = new VotesFile(cluster.raft(1, "current"));
        long term = votes.term().orElseThrow();
        SoleVoter.make(metadata, false);
        // A command that is killed between its two writes leaves this state.
        votes.begin(term);
        VoterMark.FORCING.set(metadata);
        assertRefuses(() -> MetadataQuorum.start(cluster.config(1)).close(), "force-single again");

        SoleVoter.make(metadata, false);

        cluster.start(1);
        cluster.propose(Commands.create("second", 1, 1));
        assertEquals(2, cluster.node(1).feed().image().topics().size());
        assertTrue(VoterHistory.isLeapApart(term, cluster.node(1).describe().term()));
    }

    private static void assertBothRefuse(Path folder, String reason) {
        assertRefuses(() -> SoleVoter.make(folder, false), reason);
        assertRefuses(() -> RaftLogRepair.repair(folder, false), reason);
    }

    private static void assertRefuses(Executable command, String reason) {
        var refusal = assertThrows(Exception.class, command);
        assertTrue(refusal.toString().contains(reason), refusal::toString);
    }
}
