package io.weirlog.server.grpc.consume;

import static io.weirlog.fixture.Await.await;
import static io.weirlog.server.fixture.SomeRequests.creditOf;
import static io.weirlog.server.fixture.SomeRequests.openConsume;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.stub.ServerCallStreamObserver;
import io.weirlog.log.LogConfig;
import io.weirlog.memory.HeapAccount;
import io.weirlog.server.NodeFacts;
import io.weirlog.server.config.NodeConfig;
import io.weirlog.server.fixture.LedPartition;
import io.weirlog.server.grpc.OpenStreams;
import io.weirlog.server.network.CallTurns;
import io.weirlog.server.partition.PartitionReads;
import io.weirlog.server.request.ClientIdentity;
import io.weirlog.server.request.RequestMemory;
import io.weirlog.v1.ConsumeInitial;
import io.weirlog.v1.ConsumeRequest;
import io.weirlog.v1.ConsumeResponse;
import io.weirlog.v1.ExplicitPartition;
import io.weirlog.v1.ExplicitPartitions;
import io.weirlog.v1.PartitionLag;
import io.weirlog.v1.Pause;
import io.weirlog.wire.Framed;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A client that goes on asking and does not read what it is answered.
class UnreadAnswersTest {
    /// Each of them is answered by itself.
    private static final int NAMED = 100;

    private static final Optional<ClientIdentity> PEER =
            Optional.of(ClientIdentity.at("client", Optional.of(new InetSocketAddress("10.0.0.1", 1))));
    private static final Optional<ClientIdentity> OTHER =
            Optional.of(ClientIdentity.at("client", Optional.of(new InetSocketAddress("10.0.0.2", 1))));

    private final RequestMemory memory = new RequestMemory(100, 75);

    /// The transport of one stream: what it is given stays in it until the client reads.
    private static final class Transport extends ServerCallStreamObserver<Framed<ConsumeResponse>> {
        boolean ready = true;
        int requested;
        int held;
        final AtomicInteger ends = new AtomicInteger();
        final AtomicInteger batches = new AtomicInteger();
        final List<PartitionLag> lags = new ArrayList<>();

        @Nullable
        Runnable onReady;

        @Override
        public boolean isReady() {
            return ready;
        }

        @Override
        public void request(int count) {
            requested += count;
        }

        @Override
        public void onNext(Framed<ConsumeResponse> response) {
            held++;
            lags.addAll(response.message().getLag().getPartitionsList());
            ends.addAndGet(response.message().hasEndOfPartition() ? 1 : 0);
            batches.addAndGet(response.message().hasBatch() ? 1 : 0);
        }

        @Override
        public void setOnReadyHandler(Runnable handler) {
            onReady = handler;
        }

        @Override
        public void onError(Throwable failure) {
            throw new AssertionError(failure);
        }

        @Override
        public void onCompleted() {}

        @Override
        public boolean isCancelled() {
            return false;
        }

        @Override
        public void setOnCancelHandler(Runnable handler) {}

        @Override
        public void setCompression(String compression) {}

        @Override
        public void disableAutoRequest() {}

        @Override
        public void disableAutoInboundFlowControl() {}

        @Override
        public void setMessageCompression(boolean enable) {}
    }

    @Test
    void itsRequestsWaitUntilItReads(@TempDir Path folder) throws Exception {
        try (var led = new LedPartition(folder, List.of(LedPartition.SELF));
                var openStreams = new OpenStreams()) {
            var transport = new Transport();
            var stream = open(led, openStreams, transport, LedReads.reader(led));
            assertEquals(1, transport.requested);
            stream.onNext(openConsume(ConsumeInitial.newBuilder()
                    .setPartitions(ExplicitPartitions.newBuilder()
                            .addPartitions(ExplicitPartition.newBuilder()
                                    .setTopic(LedPartition.TOPIC)
                                    .setPartition(0)))));
            assertEquals(2, transport.requested);
            transport.ready = false;
            var answered = transport.held;
            var pause = ConsumeRequest.newBuilder()
                    .setPause(Pause.newBuilder().addAllAssignments(Collections.nCopies(NAMED, 7)))
                    .build();
            int taken = 0;
            // The transport hands on what was asked for, and no more.
            for (int i = 0; i < 100 && transport.requested == taken + 2; i++) {
                stream.onNext(pause);
                taken++;
            }
            assertEquals(RequestFlowControl.UNREAD_ANSWERS_MAX / NAMED, taken);
            assertEquals(RequestFlowControl.UNREAD_ANSWERS_MAX, transport.held - answered);
            // Heartbeats would add to them for as long as the connection lives.
            stream.heartbeat();
            stream.heartbeat();
            assertEquals(RequestFlowControl.UNREAD_ANSWERS_MAX, transport.held - answered);
            transport.ready = true;
            assertTrue(transport.onReady != null);
            transport.onReady.run();
            assertEquals(taken + 2, transport.requested);
            stream.onNext(pause);
            assertEquals(taken + 3, transport.requested);
        }
    }

    @Test
    void whoLeavesItsShareUnreadIsSentNothingMore() {
        var one = new UnreadAnswers(memory, PEER);
        var another = new UnreadAnswers(memory, PEER);
        var elsewhere = new UnreadAnswers(memory, OTHER);
        one.add(50);
        assertTrue(another.haveRoom());
        another.add(40);
        assertFalse(one.haveRoom() || another.haveRoom());
        assertTrue(elsewhere.haveRoom());
        elsewhere.add(10);
        // The last answer went beyond, and that was all that the node had.
        assertFalse(elsewhere.haveRoom());
        one.clear();
        one.clear();
        assertTrue(one.haveRoom() && another.haveRoom() && elsewhere.haveRoom());
        another.clear();
        elsewhere.clear();
        assertEquals(0, memory.bytesInUse());
    }

    /// Nobody tells a stream that others have read.
    @Test
    void aReaderThatIsCaughtUpIsSentWhatComesOnceThereIsRoom(@TempDir Path folder) throws Exception {
        var timer = new ScheduledThreadPoolExecutor(1);
        try (var led = new LedPartition(folder, List.of(LedPartition.SELF));
                var openStreams = new OpenStreams(timer)) {
            var transport = new Transport();
            var stream = open(led, openStreams, transport, LedReads.reader(led));
            stream.onNext(openConsume(ConsumeInitial.newBuilder()
                    .setCredit(creditOf(100, 1 << 20))
                    .setPartitions(ExplicitPartitions.newBuilder()
                            .addPartitions(ExplicitPartition.newBuilder()
                                    .setTopic(LedPartition.TOPIC)
                                    .setPartition(0)))));
            await("it has everything", () -> transport.ends.get() == 1);
            var other = new UnreadAnswers(memory, OTHER);
            other.add(100);
            led.append();
            // Longer than it takes to look for room once.
            await("it has looked for room", () -> timer.getCompletedTaskCount() > 1);
            assertEquals(0, transport.batches.get());
            other.clear();
            await("it has the record", () -> transport.batches.get() == 1);
        }
    }

    /// The first record is cold, because the indexes of its closed segment are not open.
    @Test
    void freshRecordsOvertakeColdOnesWhichLoadOneAtATime(@TempDir Path folder) throws Exception {
        var config = LogConfig.builder().segmentBytes(100).build();
        try (var led = new LedPartition(folder, List.of(LedPartition.SELF), config);
                var openStreams = new OpenStreams()) {
            led.append();
            led.append();
            var loads = new ArrayDeque<Runnable>();
            var reader = new PartitionReader(
                    HeapAccount.unlimited(), led.topics, new PartitionReads(led.partitions), loads::add, 1 << 20);
            var transport = new Transport();
            var partitions = ExplicitPartitions.newBuilder();
            for (int offset : List.of(0, 0, 1)) {
                partitions
                        .addPartitionsBuilder()
                        .setTopic(LedPartition.TOPIC)
                        .setPartition(0)
                        .getStartBuilder()
                        .setOffset(offset);
            }
            open(led, openStreams, transport, reader)
                    .onNext(openConsume(ConsumeInitial.newBuilder()
                            .setCredit(creditOf(100, 1 << 20))
                            .setPartitions(partitions)));

            for (int sent : List.of(1, 3)) {
                assertEquals(sent, transport.batches.get());
                assertEquals(1, loads.size());
                loads.remove().run();
            }
            assertEquals(5, transport.batches.get());
            assertTrue(loads.isEmpty());
        }
    }

    @Test
    void aStreamDoesNotWaitForTheAgeOfAColdRecord(@TempDir Path folder) throws Exception {
        var config = LogConfig.builder().segmentBytes(100).build();
        try (var led = new LedPartition(folder, List.of(LedPartition.SELF), config);
                var openStreams = new OpenStreams()) {
            led.append();
            led.append();
            var loads = new ArrayDeque<Runnable>();
            var reader = new PartitionReader(
                    HeapAccount.unlimited(), led.topics, new PartitionReads(led.partitions), loads::add, 1 << 20);
            var transport = new Transport();
            var initial = ConsumeInitial.newBuilder().setWithLag(true);
            initial.getPartitionsBuilder()
                    .addPartitionsBuilder()
                    .setTopic(LedPartition.TOPIC)
                    .setPartition(0)
                    .getStartBuilder()
                    .setOffset(0);
            var stream = open(led, openStreams, transport, reader);
            stream.onNext(openConsume(initial));

            stream.heartbeat();
            stream.heartbeat();
            assertEquals(List.of(), transport.lags);
            assertEquals(1, loads.size());

            loads.remove().run();
            assertEquals(2, transport.lags.getFirst().getRecords());
            assertTrue(transport.lags.getFirst().hasAge());
        }
    }

    @Test
    void aTaskThatComesAfterTheNodeHasStoppedIsDropped(@TempDir Path folder) throws Exception {
        try (var led = new LedPartition(
                        folder, List.of(LedPartition.SELF), LogConfig.builder().build());
                var openStreams = new OpenStreams();
                var executor = Executors.newVirtualThreadPerTaskExecutor()) {
            var reader = new PartitionReader(
                    HeapAccount.unlimited(), led.topics, new PartitionReads(led.partitions), executor, 1 << 20);
            var stream = open(led, openStreams, new Transport(), reader, executor);
            executor.shutdown();

            assertDoesNotThrow(() -> stream.execute(() -> {}));
        }
    }

    private ConsumeStream open(LedPartition led, OpenStreams openStreams, Transport transport, PartitionReader reader) {
        return open(led, openStreams, transport, reader, Runnable::run);
    }

    private ConsumeStream open(
            LedPartition led, OpenStreams openStreams, Transport transport, PartitionReader reader, Executor executor) {
        var facts = new NodeFacts(
                "cluster",
                LedPartition.SELF,
                "test",
                NodeConfig.embedded(Path.of("unused")).limits());
        return new ConsumeStream(
                facts,
                openStreams,
                LedReads.subscriptions(led),
                reader,
                transport,
                new UnreadAnswers(memory, PEER),
                new CallTurns(executor, Optional.empty()),
                Optional.empty(),
                Optional.empty());
    }
}
