package io.weirlog.metadata.ratis;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.weirlog.common.BrokerId;
import io.weirlog.fixture.FreePorts;
import io.weirlog.metadata.QuorumConfig;
import io.weirlog.metadata.image.Endpoint;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.LongStream;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.MetadataProto;
import org.apache.ratis.proto.RaftProtos.RaftGroupIdProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.TermIndexProto;
import org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.thirdparty.io.grpc.ManagedChannel;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyChannelBuilder;
import org.apache.ratis.thirdparty.io.grpc.stub.StreamObserver;
import org.apache.ratis.util.CodeInjectionForTesting;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/// A leader that connects anew sends again what may still arrive over its former connection, as after a network was
/// cut for some seconds. The follower gets both at the same time.
@Timeout(60)
@Isolated("injects code into all Raft servers of the process")
class OverlappingAppendsTest {
    private static final UUID CLUSTER = UUID.fromString("00000000-0000-0000-0000-00000000000c");
    private static final BrokerId LEADER = new BrokerId(1);
    private static final BrokerId FOLLOWER = new BrokerId(2);
    private static final long TERM = 5;
    /// An append of so many entries blocks until the log's writer goes on.
    private static final long MORE_THAN_QUEUED = RaftServerConfigKeys.Log.QUEUE_ELEMENT_LIMIT_DEFAULT + 10;
    /// Where Ratis writes its log, and where it has taken what a leader sent.
    private static final String WRITES = "SegmentedRaftLogWorker.runWorker";

    private static final String HAS_TAKEN = "RaftServerImpl.appendEntries.logComplete";

    @TempDir
    Path directory;

    private final Semaphore taken = new Semaphore(0);
    private final BlockingQueue<Throwable> failures = new LinkedBlockingQueue<>();

    @AfterEach
    void removeCode() {
        CodeInjectionForTesting.remove(WRITES);
        CodeInjectionForTesting.remove(HAS_TAKEN);
    }

    /// The leader's connections to a follower that writes nothing until it is let.
    private final class Leader implements AutoCloseable {
        private final CountDownLatch goesOn = new CountDownLatch(1);
        private final RatisNode follower;
        final Connection former;
        final Connection anew;

        Leader() throws Exception {
            var stands = new CountDownLatch(1);
            CodeInjectionForTesting.put(WRITES, (_, _, _) -> {
                stands.countDown();
                return await(goesOn);
            });
            CodeInjectionForTesting.put(HAS_TAKEN, (_, _, _) -> {
                taken.release();
                return false;
            });
            var listens = new Endpoint("localhost", FreePorts.next());
            var voters = List.of(
                    new QuorumConfig.Voter(LEADER, new Endpoint("localhost", FreePorts.next())),
                    new QuorumConfig.Voter(FOLLOWER, listens));
            var config = new QuorumConfig(directory, CLUSTER, FOLLOWER, voters, listens, QuorumConfig.Tuning.DEFAULT);
            follower = RatisNode.start(
                    config, directory.resolve("raft"), false, new SimpleMeterRegistry(), new QuietListener());
            former = new Connection(listens);
            anew = new Connection(listens);
            assertTrue(stands.await(20, TimeUnit.SECONDS));
        }

        void letWrite() {
            goesOn.countDown();
        }

        @Override
        public void close() {
            letWrite();
            former.close();
            anew.close();
            follower.close();
        }
    }

    @Test
    void aFollowerHasWhatItAcknowledges() throws Exception {
        try (var leader = new Leader()) {
            leader.former.send(append(0, 1));
            awaitTaken();
            leader.anew.send(append(0, 4));
            awaitTaken();
            leader.letWrite();

            assertEquals(1, leader.former.answer().getMatchIndex());
            assertEquals(4, leader.anew.answer().getMatchIndex());
            leader.anew.send(request().setPreviousLog(at(4)).build());
            assertEquals(AppendResult.SUCCESS, leader.anew.answer().getResult());
        }
    }

    /// M1. It is in the log's memory already when it comes again.
    @Test
    void nothingIsAcknowledgedBeforeItIsOnDisk() throws Exception {
        try (var leader = new Leader()) {
            leader.former.send(append(0, 1));
            awaitTaken();
            leader.anew.send(append(0, 1));
            awaitTaken();
            assertNull(leader.anew.answers.poll(300, TimeUnit.MILLISECONDS));

            leader.letWrite();
            assertEquals(1, leader.former.answer().getMatchIndex());
            assertEquals(1, leader.anew.answer().getMatchIndex());
        }
    }

    /// Ratis fails an append that overlaps another, and then counts it as in flight for good. That follower would never
    /// stand for election again, and the other voter cannot win without its entries.
    @Test
    void anAppendWaitsForTheOneOfTheOtherConnection() throws Exception {
        try (var leader = new Leader()) {
            var both = List.of(leader.former, leader.anew);
            for (var connection : both) {
                connection.send(append(0, 1));
                awaitTaken();
            }
            both.forEach(connection -> connection.send(append(0, MORE_THAN_QUEUED)));
            assertNull(failures.poll(1, TimeUnit.SECONDS));

            leader.letWrite();
            for (var connection : both) {
                assertEquals(1, connection.answer().getMatchIndex());
                assertEquals(MORE_THAN_QUEUED, connection.answer().getMatchIndex());
            }
        }
    }

    private static boolean await(CountDownLatch latch) {
        try {
            latch.await();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        return false;
    }

    private void awaitTaken() throws InterruptedException {
        assertTrue(taken.tryAcquire(20, TimeUnit.SECONDS));
    }

    private static AppendEntriesRequestProto.Builder request() {
        return AppendEntriesRequestProto.newBuilder()
                .setServerRequest(RaftRpcRequestProto.newBuilder()
                        .setRequestorId(RatisMembership.peerId(LEADER).toByteString())
                        .setReplyId(RatisMembership.peerId(FOLLOWER).toByteString())
                        .setRaftGroupId(RaftGroupIdProto.newBuilder()
                                .setId(RaftGroupId.valueOf(CLUSTER).toByteString())))
                .setLeaderTerm(TERM)
                .setLeaderCommit(-1);
    }

    private static TermIndexProto at(long index) {
        return TermIndexProto.newBuilder().setTerm(TERM).setIndex(index).build();
    }

    private static AppendEntriesRequestProto append(long first, long last) {
        var request = request();
        LongStream.rangeClosed(first, last)
                .forEach(index -> request.addEntries(LogEntryProto.newBuilder()
                        .setTerm(TERM)
                        .setIndex(index)
                        .setMetadataEntry(MetadataProto.newBuilder().setCommitIndex(index))));
        return request.build();
    }

    /// One of the leader's connections to the follower.
    private final class Connection implements StreamObserver<AppendEntriesReplyProto>, AutoCloseable {
        private final ManagedChannel channel;
        private final StreamObserver<AppendEntriesRequestProto> requests;
        private final BlockingQueue<AppendEntriesReplyProto> answers = new LinkedBlockingQueue<>();

        Connection(Endpoint follower) {
            channel = NettyChannelBuilder.forAddress(follower.host(), follower.port())
                    .usePlaintext()
                    .build();
            requests = RaftServerProtocolServiceGrpc.newStub(channel).appendEntries(this);
        }

        void send(AppendEntriesRequestProto request) {
            requests.onNext(request);
        }

        AppendEntriesReplyProto answer() throws InterruptedException, TimeoutException {
            var answer = answers.poll(20, TimeUnit.SECONDS);
            if (answer == null) {
                throw new TimeoutException("the follower does not answer");
            }
            return answer;
        }

        @Override
        public void onNext(AppendEntriesReplyProto answer) {
            answers.add(answer);
        }

        @Override
        public void onError(Throwable failure) {
            failures.add(failure);
        }

        @Override
        public void onCompleted() {}

        @Override
        public void close() {
            channel.shutdownNow();
        }
    }
}
