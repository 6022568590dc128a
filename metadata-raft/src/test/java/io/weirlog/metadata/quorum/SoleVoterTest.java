package io.weirlog.metadata.quorum;

import static io.weirlog.fixture.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.common.BrokerId;
import io.weirlog.fixture.Folders;
import io.weirlog.metadata.Commands;
import io.weirlog.metadata.QuorumConfig;
import io.weirlog.metadata.QuorumRole;
import io.weirlog.metadata.VoterHistory;
import io.weirlog.metadata.codec.SnapshotCodec;
import io.weirlog.metadata.command.MetadataCommand;
import io.weirlog.metadata.command.MetadataReply;
import io.weirlog.metadata.command.RequestId;
import io.weirlog.metadata.core.Feature;
import io.weirlog.metadata.inspect.MetadataFiles;
import io.weirlog.metadata.inspect.MetadataFilesException;
import io.weirlog.metadata.inspect.SoleVoter;
import io.weirlog.metadata.ratis.RaftLogFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerProto;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/// Two of three controllers have lost their disks, or one was restored from a backup: it goes on alone, and gets
/// others.
@Timeout(120)
@Execution(ExecutionMode.CONCURRENT)
class SoleVoterTest {
    @TempDir
    Path directory;

    @Test
    @Tag("slow")
    void theLastVoterGoesOnAloneWithoutASnapshot() throws Exception {
        goOnAlone(5);
    }

    /// The log has snapshots and several files.
    @Test
    @Tag("slow")
    void theLastVoterGoesOnAlone() throws Exception {
        goOnAlone(130);
    }

    private void goOnAlone(int topics) throws Exception {
        try (var cluster = new QuorumCluster(directory, 3, QuorumClusterTest.SMALL).startAll(1, 2, 3)) {
            cluster.propose(Commands.register(1));
            for (int i = 0; i < topics; i++) {
                cluster.propose(Commands.create("topic-" + i, 1, 1));
            }
            cluster.awaitSameState();
            assertThrows(MetadataFilesException.class, () -> SoleVoter.make(cluster.folder(1), true), "while it runs");
            for (int id = 1; id <= 3; id++) {
                cluster.stop(id);
            }
            Folders.delete(cluster.folder(2));
            Folders.delete(cluster.folder(3));

            var all = List.of(new BrokerId(1), new BrokerId(2), new BrokerId(3));
            assertEquals(all, SoleVoter.make(cluster.folder(1), true).former());
            assertEquals(all, SoleVoter.make(cluster.folder(1), false).former());
            assertEquals(
                    List.of(new BrokerId(1)),
                    SoleVoter.make(cluster.folder(1), false).former(),
                    "a second time changes nothing");
            cluster.start(1);
            assertEquals(List.of(1), cluster.voters());
            assertInstanceOf(MetadataReply.TopicCreated.class, cluster.propose(Commands.create("last", 1, 1)));
            assertEquals(topics + 1, cluster.node(1).feed().image().topics().size());

            for (int id = 2; id <= 3; id++) {
                cluster.startToJoin(id);
                cluster.awaitVote(id);
            }
            cluster.awaitSameState();
            cluster.stop(1);
            assertInstanceOf(MetadataReply.TopicCreated.class, cluster.propose(Commands.create("later", 1, 1)));
            cluster.start(1);
            cluster.awaitSameState();
        }
    }

    /// No node compares histories here, so only the Raft port protects the survivor.
    @Test
    @Tag("slow")
    void aFormerMajorityNeitherDeposesNorOverwritesTheSurvivor() throws Exception {
        try (var cluster = new QuorumCluster(directory, 3, QuorumClusterTest.SMALL).startAll(1, 2, 3)) {
            cluster.propose(Commands.register(1));
            cluster.awaitSameState();
            cluster.stop(3);
            for (int id : List.of(1, 2, 1, 2)) {
                cluster.stop(id);
                cluster.start(id);
                cluster.propose(Commands.register(1));
            }
            var former = cluster.node(cluster.active());
            SoleVoter.make(cluster.folder(3), false);
            var survivor = cluster.start(3);
            survivor.awaitReady(Duration.ofSeconds(20));
            var role = assertInstanceOf(QuorumRole.Active.class, survivor.role());

            // The former leader reconnects to a silent voter within this time.
            await("ten seconds without an answer", () -> {
                assertEquals(role, survivor.role());
                return Stream.of(1, 2)
                        .flatMap(id -> cluster.node(id).describe().voter(new BrokerId(3)).stream())
                        .flatMap(voter -> voter.progress().stream())
                        .anyMatch(progress -> progress.lastContact().toSeconds() >= 10);
            });

            assertTrue(VoterHistory.isLeapApart(former.describe().term(), role.term()));
        }
    }

    @Test
    @Tag("slow")
    void snapshotsAndReplaysAgreeAcrossSkippedIndexes() throws Exception {
        try (var cluster = new QuorumCluster(directory, 1, QuorumClusterTest.SMALL).startAll(1)) {
            cluster.propose(Commands.register(1));
            cluster.propose(new MetadataCommand.FinalizeFeatureLevel(
                    new RequestId(UUID.randomUUID()), Feature.HISTORY.since()));
            for (int joiner = 2; joiner <= 3; joiner++) {
                cluster.stop(1);
                cluster.stop(2);
                assertTrue(SoleVoter.make(cluster.folder(1), false).recovers());
                cluster.start(1);
                for (int i = 0; i < 130; i++) {
                    cluster.propose(Commands.create("topic-" + joiner + "-" + i, 1, 1));
                }
                cluster.startToJoin(joiner);
                cluster.awaitVote(joiner);
                cluster.awaitSameState();
                var state = cluster.node(joiner).feed().image().state();
                assertTrue(state.index() > state.logIndex());
                var files = MetadataFiles.open(cluster.folder(joiner));
                assertEquals(
                        SnapshotCodec.hash(state),
                        files.replay(OptionalLong.of(state.logIndex())).hash());
            }
        }
    }

    /// The other one was lost while it was being removed: its word is still needed for that.
    @Test
    @Tag("slow")
    void aRemovalThatWasNotFinishedDoesNotCountAsOne() throws Exception {
        try (var cluster = new QuorumCluster(directory, 2, QuorumConfig.Tuning.DEFAULT).startAll(1, 2)) {
            cluster.propose(Commands.register(1));
            cluster.awaitSameState();
            cluster.stop(1);
            cluster.stop(2);
            beginRemoval(cluster);

            SoleVoter.make(cluster.folder(1), false);
            cluster.start(1);
            assertInstanceOf(MetadataReply.TopicCreated.class, cluster.propose(Commands.create("orders", 1, 1)));
            assertEquals(List.of(1), cluster.voters());
        }
    }

    /// Writes the entry by which node 1 begins to remove node 2.
    private static void beginRemoval(QuorumCluster cluster) throws IOException {
        Path open;
        // Each term begins a file, and a busy machine may need several elections.
        try (var files = Files.newDirectoryStream(cluster.raft(1, "current"), "log_inprogress_*")) {
            open = files.iterator().next();
        }
        var log = RaftLogFile.read(open);
        var last = log.entries().getLast();
        var entry = LogEntryProto.newBuilder()
                .setTerm(last.term())
                .setIndex(last.index() + 1)
                .setConfigurationEntry(RaftConfigurationProto.newBuilder()
                        .addPeers(peer(cluster, 1))
                        .addOldPeers(peer(cluster, 1))
                        .addOldPeers(peer(cluster, 2)))
                .build();
        try (var file = FileChannel.open(log.file(), StandardOpenOption.WRITE)) {
            file.write(ByteBuffer.wrap(FirstEntryTest.framed(entry)), log.end());
        }
    }

    private static RaftPeerProto peer(QuorumCluster cluster, int id) {
        return RaftPeerProto.newBuilder()
                .setId(ByteString.copyFromUtf8(Integer.toString(id)))
                .setAddress(cluster.endpoint(id).toString())
                .build();
    }
}
