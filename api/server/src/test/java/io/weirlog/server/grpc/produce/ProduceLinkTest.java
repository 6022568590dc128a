package io.weirlog.server.grpc.produce;

import static io.weirlog.server.SomeBrokers.relayTo;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.Context;
import io.grpc.Server;
import io.grpc.ServerServiceDefinition;
import io.grpc.stub.ServerCalls;
import io.grpc.stub.StreamObserver;
import io.weirlog.common.BrokerId;
import io.weirlog.common.TopicId;
import io.weirlog.common.TopicPartition;
import io.weirlog.fixture.Await;
import io.weirlog.fixture.Callbacks;
import io.weirlog.fixture.FreePorts;
import io.weirlog.metadata.LocalFeed;
import io.weirlog.metadata.image.Endpoint;
import io.weirlog.record.Compression;
import io.weirlog.record.RecordBatchBuilder;
import io.weirlog.replication.execution.ReplicationClock;
import io.weirlog.server.ServerProblems;
import io.weirlog.server.SomeBrokers;
import io.weirlog.server.fixture.Loopback;
import io.weirlog.server.partition.CheckedBatch;
import io.weirlog.server.partition.MemoryShare;
import io.weirlog.server.partition.TopicLookup;
import io.weirlog.server.relay.Relay;
import io.weirlog.server.relay.RelayedRpc;
import io.weirlog.server.request.ProblemException;
import io.weirlog.server.request.RequestMemory;
import io.weirlog.v1.AppendOutcome;
import io.weirlog.v1.AppendResult;
import io.weirlog.v1.ErrorReason;
import io.weirlog.v1.FetchRequest;
import io.weirlog.v1.ProduceInitialized;
import io.weirlog.v1.ProduceRequest;
import io.weirlog.v1.ProduceResponse;
import io.weirlog.v1.ProducerServiceGrpc;
import io.weirlog.wire.BufferSource;
import io.weirlog.wire.DataPlane;
import io.weirlog.wire.Framed;
import io.weirlog.wire.Payload;
import io.weirlog.wire.Problems;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Leaders that are silent, break off or are not there: what is told of the appends is certain, and in time.
@Timeout(60)
class ProduceLinkTest {
    private static final BrokerId LEADER = new BrokerId(2);
    private static final TopicPartition ID = new TopicPartition(new TopicId(new UUID(1, 2)), 0);
    private static final long SECOND_NANOS = 1_000_000_000L;

    private final DataPlane methods = new DataPlane(BufferSource.HEAP);
    private final LocalFeed feed = new LocalFeed();
    private final LinkedBlockingQueue<StreamObserver<ProduceResponse>> opened = new LinkedBlockingQueue<>();
    private final LinkedBlockingQueue<ProduceRequest> received = new LinkedBlockingQueue<>();
    private final AtomicLong nowNanos = new AtomicLong();
    private final ReplicationClock clock = new ReplicationClock() {
        @Override
        public long nanoTime() {
            return nowNanos.get();
        }

        @Override
        public long wallMillis() {
            return 0;
        }
    };
    private Relay relay = relay(1);

    @AfterEach
    void close() {
        relay.close();
        feed.close();
    }

    private Relay relay(int port) {
        return relayTo(Optional.of(new Endpoint("127.0.0.1", port)), 1);
    }

    private void use(int port) {
        relay.close();
        relay = relay(port);
    }

    private ProduceLink link() {
        var dependencies = new ProduceForwarder.Dependencies(
                relay,
                new TopicLookup(feed, new BrokerId(1), CompletableFuture::new, Runnable::run),
                clock::nanoTime,
                methods.produce());
        var link = new ProduceLink(dependencies, LEADER, RelayedRpc.PRODUCE, "test");
        assertTrue(link.open(Context.ROOT));
        return link;
    }

    private CompletableFuture<AppendResult> append(ProduceLink link, long timeoutNanos) {
        var builder = new RecordBatchBuilder(Compression.NONE, 100);
        builder.append(1, null, new byte[10], List.of());
        var result = new CompletableFuture<AppendResult>();
        var append = SomeBrokers.append(
                ID, Payload.of(builder.build()), Optional.empty(), nowNanos.get() + timeoutNanos, Optional.empty());
        var memory = new MemoryShare(new RequestMemory(1, 1), Optional.empty(), 0, 1);
        link.append(new CheckedBatch(append, "t", 1, memory, Optional.empty()), answer -> {
            var relayed = assertInstanceOf(LeaderAnswer.Relayed.class, answer);
            result.complete(relayed.result());
        });
        return result;
    }

    private static void assertFailed(CompletableFuture<AppendResult> result, AppendOutcome outcome, ErrorReason reason)
            throws Exception {
        var failure = result.get(10, TimeUnit.SECONDS).getFailure();
        assertEquals(outcome, failure.getOutcome(), failure::toString);
        assertEquals(reason, failure.getProblem().getReason(), failure::toString);
    }

    /// A leader that answers `initial` and then only what the test lets it.
    private Server leader() throws Exception {
        var service = ServerServiceDefinition.builder(ProducerServiceGrpc.SERVICE_NAME)
                .addMethod(methods.produce(), ServerCalls.asyncBidiStreamingCall(this::produce))
                .build();
        return Loopback.serve(service);
    }

    private StreamObserver<Framed<ProduceRequest>> produce(StreamObserver<ProduceResponse> responses) {
        return new Callbacks<>(request -> {
            received.add(request.message());
            request.close();
            if (request.message().hasInitial()) {
                responses.onNext(ProduceResponse.newBuilder()
                        .setInitial(ProduceInitialized.getDefaultInstance())
                        .build());
                opened.add(responses);
            }
        });
    }

    @Test
    void whoCannotBeReachedHasAppendedNothing() throws Exception {
        use(FreePorts.next());
        assertFailed(
                append(link(), 5 * SECOND_NANOS),
                AppendOutcome.APPEND_OUTCOME_NOT_APPENDED,
                ErrorReason.ERROR_REASON_NO_LEADER);
    }

    @Test
    @Tag("slow")
    void whoTakesTheConnectionAndSaysNothingHasAppendedNothing() throws Exception {
        try (var silent = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
            use(silent.getLocalPort());
            var result = append(link(), 30 * SECOND_NANOS);
            // The link gives up while another way can still be tried.
            nowNanos.addAndGet(6 * SECOND_NANOS);
            assertFailed(result, AppendOutcome.APPEND_OUTCOME_NOT_APPENDED, ErrorReason.ERROR_REASON_NO_LEADER);
            var fetch = relay.ask(RelayedRpc.FETCH, LEADER, methods.fetch(), FetchRequest.getDefaultInstance(), 200);
            var failure = assertThrows(ExecutionException.class, () -> fetch.get(5, TimeUnit.SECONDS));
            var relayed = assertInstanceOf(ProblemException.class, failure.getCause());
            assertEquals(ErrorReason.ERROR_REASON_NO_LEADER, relayed.problem().getReason());
        }
    }

    @Test
    void nobodyKnowsOfWhatASilentLeaderWasSent() throws Exception {
        var server = leader();
        try {
            use(server.getPort());
            assertTimesOut(append(link(), SECOND_NANOS / 2));
        } finally {
            server.shutdownNow();
        }
    }

    @Test
    void nobodyKnowsOfWhatWasUnderWayWhenAStreamBreaks() throws Exception {
        var server = leader();
        try {
            use(server.getPort());
            var link = link();
            var result = append(link, 30 * SECOND_NANOS);
            awaitAppend();
            server.shutdownNow();
            assertFailed(result, AppendOutcome.APPEND_OUTCOME_UNKNOWN, ErrorReason.ERROR_REASON_NO_LEADER);
            assertFailed(
                    append(link, SECOND_NANOS),
                    AppendOutcome.APPEND_OUTCOME_NOT_APPENDED,
                    ErrorReason.ERROR_REASON_NO_LEADER);
        } finally {
            server.shutdownNow();
        }
    }

    private void assertTimesOut(CompletableFuture<AppendResult> result) throws Exception {
        awaitAppend();
        nowNanos.addAndGet(3 * SECOND_NANOS);
        assertFailed(result, AppendOutcome.APPEND_OUTCOME_UNKNOWN, ErrorReason.ERROR_REASON_TIMED_OUT);
    }

    private void awaitAppend() throws InterruptedException {
        Await.await("an append", () -> Await.next(received).hasAppend());
    }

    @Test
    void aLeaderThatStopsHasAppendedNothingOfWhatItDidNotAnswer() throws Exception {
        var server = leader();
        try {
            use(server.getPort());
            var result = append(link(), 30 * SECOND_NANOS);
            awaitAppend();
            opened.take().onError(Problems.toStatus(ServerProblems.shuttingDown()));
            assertFailed(result, AppendOutcome.APPEND_OUTCOME_NOT_APPENDED, ErrorReason.ERROR_REASON_SHUTTING_DOWN);
        } finally {
            server.shutdownNow();
        }
    }

    @Test
    @Tag("slow")
    void moreThanMayBeUnderWayIsRefused() throws Exception {
        var server = leader();
        try {
            use(server.getPort());
            var link = link();
            var first = append(link, SECOND_NANOS);
            assertFailed(
                    append(link, SECOND_NANOS),
                    AppendOutcome.APPEND_OUTCOME_NOT_APPENDED,
                    ErrorReason.ERROR_REASON_OVERLOADED);
            assertTimesOut(first);
            assertTimesOut(append(link, SECOND_NANOS / 4));
        } finally {
            server.shutdownNow();
        }
    }
}
