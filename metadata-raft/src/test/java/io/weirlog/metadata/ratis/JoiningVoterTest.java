package io.weirlog.metadata.ratis;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.weirlog.common.BrokerId;
import io.weirlog.fixture.FreePorts;
import io.weirlog.metadata.QuorumConfig;
import io.weirlog.metadata.QuorumConfig.Voter;
import io.weirlog.metadata.image.Endpoint;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.proto.RaftProtos.RaftGroupIdProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.TermIndexProto;
import org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.thirdparty.io.grpc.ManagedChannel;
import org.apache.ratis.thirdparty.io.grpc.StatusRuntimeException;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyChannelBuilder;
import org.apache.ratis.thirdparty.io.grpc.stub.StreamObserver;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// The test plays the only voter, which loses its leadership while it adds a second one and then needs that vote.
@Timeout(90)
class JoiningVoterTest {
    private static final UUID CLUSTER = UUID.fromString("00000000-0000-0000-0000-00000000000d");

    private final Voter leader = new Voter(new BrokerId(1), new Endpoint("localhost", FreePorts.next()));
    private final Voter self = new Voter(new BrokerId(2), new Endpoint("localhost", FreePorts.next()));
    private final RaftConfigurationProto alone = voters(List.of(leader), List.of());
    private final RaftConfigurationProto joint = voters(List.of(leader, self), List.of(leader));

    @TempDir
    Path directory;

    @Test
    void outlastsASilentLeaderBeforeItsLogNamesIt() throws Exception {
        try (var joiner = new Joiner()) {
            joiner.take(entry(1, 0, alone).setInitializing(true));
            joiner.take(after(1, 0));
            // Three seconds exceed the longest election timeout.
            assertThrows(TimeoutException.class, () -> joiner.listener.removed.get(3, TimeUnit.SECONDS));

            assertTrue(joiner.votesFor(2, 1));
            joiner.take(entry(2, 1, joint));
            joiner.take(after(2, 1));
        }
    }

    @Test
    void votesAfterARestartBeforeItsLogNamesIt() throws Exception {
        try (var joiner = new Joiner()) {
            joiner.take(entry(1, 0, alone).setInitializing(true));
        }
        try (var joiner = new Joiner()) {
            assertTrue(joiner.votesFor(2, 1));
        }
    }

    @Test
    void votesAfterARestartAmidTheChange() throws Exception {
        try (var joiner = new Joiner()) {
            joiner.take(entry(1, 0, alone).setInitializing(true));
            joiner.take(entry(1, 1, joint));
        }
        try (var joiner = new Joiner()) {
            assertFalse(joiner.votesFor(2, 0), "the candidate's log is shorter");
            assertTrue(joiner.votesFor(3, 2));
        }
    }

    @Test
    void hasNoVoteWithAnEmptyLog() throws Exception {
        try (var joiner = new Joiner()) {
            assertThrows(StatusRuntimeException.class, () -> joiner.votesFor(2, 1));
        }
    }

    @Test
    void hasNoVoteAmongOutdatedVotersUntilALeaderCountsIt() throws Exception {
        var third = new Voter(new BrokerId(3), new Endpoint("localhost", FreePorts.next()));
        try (var joiner = new Joiner()) {
            joiner.take(
                    entry(1, 0, voters(List.of(leader, self, third), List.of())).setInitializing(true));
            assertThrows(StatusRuntimeException.class, () -> joiner.votesFor(2, 1));

            joiner.take(entry(1, 1, voters(List.of(leader, third), List.of())).setInitializing(true));
            joiner.take(after(1, 1));
            assertTrue(joiner.votesFor(2, 2));
        }
    }

    @Test
    void stillNoticesItsRemoval() throws Exception {
        try (var joiner = new Joiner()) {
            joiner.take(entry(1, 0, alone).setInitializing(true));
            joiner.take(entry(1, 1, joint));
            joiner.take(entry(1, 2, alone));
            assertTrue(joiner.listener.removed.get(30, TimeUnit.SECONDS));
        }
    }

    private static RaftConfigurationProto voters(List<Voter> current, List<Voter> old) {
        var voters = RaftConfigurationProto.newBuilder();
        current.forEach(voter -> voters.addPeers(RatisMembership.peer(voter).getRaftPeerProto()));
        old.forEach(voter -> voters.addOldPeers(RatisMembership.peer(voter).getRaftPeerProto()));
        return voters.build();
    }

    private RaftRpcRequestProto.Builder header() {
        return RaftRpcRequestProto.newBuilder()
                .setRequestorId(RatisMembership.peerId(leader.id()).toByteString())
                .setReplyId(RatisMembership.peerId(self.id()).toByteString())
                .setRaftGroupId(RaftGroupIdProto.newBuilder()
                        .setId(RaftGroupId.valueOf(CLUSTER).toByteString()));
    }

    /// All entries are of the first term.
    private static TermIndexProto at(long index) {
        return TermIndexProto.newBuilder().setTerm(1).setIndex(index).build();
    }

    private AppendEntriesRequestProto.Builder after(long term, long previous) {
        var request = AppendEntriesRequestProto.newBuilder()
                .setServerRequest(header())
                .setLeaderTerm(term)
                .setLeaderCommit(-1);
        return previous < 0 ? request : request.setPreviousLog(at(previous));
    }

    private AppendEntriesRequestProto.Builder entry(long term, long index, RaftConfigurationProto voters) {
        return after(term, index - 1)
                .addEntries(
                        LogEntryProto.newBuilder().setTerm(1).setIndex(index).setConfigurationEntry(voters));
    }

    /// The joining member, and the leader's connection to it.
    private final class Joiner implements AutoCloseable {
        final QuietListener listener = new QuietListener();
        private final RatisNode node;
        private final ManagedChannel channel;

        Joiner() throws Exception {
            var config = new QuorumConfig(
                    directory, CLUSTER, self.id(), List.of(leader), self.address(), QuorumConfig.Tuning.DEFAULT);
            node = RatisNode.start(config, directory.resolve("raft"), true, new SimpleMeterRegistry(), listener);
            channel = NettyChannelBuilder.forAddress("localhost", node.port())
                    .usePlaintext()
                    .build();
        }

        void take(AppendEntriesRequestProto.Builder request) throws Exception {
            var answer = new CompletableFuture<AppendEntriesReplyProto>();
            var requests = RaftServerProtocolServiceGrpc.newStub(channel).appendEntries(new StreamObserver<>() {
                @Override
                public void onNext(AppendEntriesReplyProto reply) {
                    answer.complete(reply);
                }

                @Override
                public void onError(Throwable failure) {
                    answer.completeExceptionally(failure);
                }

                @Override
                public void onCompleted() {}
            });
            requests.onNext(request.build());
            assertEquals(AppendResult.SUCCESS, answer.get(20, TimeUnit.SECONDS).getResult());
            requests.onCompleted();
        }

        boolean votesFor(long term, long lastIndex) {
            var request = RequestVoteRequestProto.newBuilder()
                    .setServerRequest(header())
                    .setCandidateTerm(term)
                    .setCandidateLastEntry(at(lastIndex));
            return RaftServerProtocolServiceGrpc.newBlockingStub(channel)
                    .requestVote(request.build())
                    .getServerReply()
                    .getSuccess();
        }

        @Override
        public void close() {
            channel.shutdownNow();
            node.close();
        }
    }
}
