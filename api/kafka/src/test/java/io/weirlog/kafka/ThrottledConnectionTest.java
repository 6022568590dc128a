package io.weirlog.kafka;

import static io.weirlog.fixture.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.kafka.api.ApiHandler.Pipelining;
import io.weirlog.kafka.api.Reply;
import io.weirlog.kafka.network.KafkaListener;
import io.weirlog.metadata.access.QuotaKey;
import io.weirlog.replication.execution.ReplicationClock;
import io.weirlog.server.request.ClientIdentity;
import io.weirlog.server.request.Throttle;
import io.weirlog.server.request.Turn;
import java.io.IOException;
import java.time.Duration;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.FetchResponseData.FetchableTopicResponse;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.message.HeartbeatRequestData;
import org.apache.kafka.common.message.HeartbeatResponseData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Connections of clients that have used more than they may.
class ThrottledConnectionTest {
    private static final int BEAT_VERSION = 4;
    private static final int PRODUCE_VERSION = 9;
    private static final int FETCH_VERSION = 12;
    private static final MemoryRecords RECORDS =
            MemoryRecords.withRecords(Compression.NONE, new SimpleRecord(new byte[500]));

    private final Counted counted = new Counted();
    private final AtomicInteger beats = new AtomicInteger();
    /// Complete once heartbeats may be answered.
    private volatile CompletableFuture<Void> held = CompletableFuture.completedFuture(null);
    private OpenPort port;

    private final AtomicInteger skewSeconds = new AtomicInteger();
    private final ReplicationClock clock = new ReplicationClock() {
        @Override
        public long nanoTime() {
            return System.nanoTime() + Duration.ofSeconds(skewSeconds.get()).toNanos();
        }

        @Override
        public long wallMillis() {
            return System.currentTimeMillis();
        }
    };

    /// Remembers what was charged, and lets clients wait as the test says.
    private static final class Counted implements Throttle {
        final Map<QuotaKey, Long> amounts = new EnumMap<>(QuotaKey.class);
        Duration delay = Duration.ZERO;
        /// What requests wait for before they are read.
        volatile Turn turn = Turn.NOW;

        final AtomicInteger asked = new AtomicInteger();

        @Override
        public Turn take(ClientIdentity client, List<Use> uses) {
            asked.incrementAndGet();
            return turn.isGranted() ? Throttle.super.take(client, uses) : turn;
        }

        @Override
        public boolean limits(ClientIdentity client, QuotaKey key) {
            return true;
        }

        @Override
        public synchronized Duration charge(ClientIdentity client, QuotaKey key, long amount) {
            assertEquals("wire", client.clientId());
            amounts.merge(key, amount, Long::sum);
            return delay;
        }

        @Override
        public Duration admit(ClientIdentity client, QuotaKey key, long amount) {
            throw new AssertionError("the port refuses nothing itself");
        }

        synchronized long amount(QuotaKey key) {
            return amounts.getOrDefault(key, 0L);
        }

        synchronized void letWait(Duration newDelay) {
            delay = newDelay;
        }
    }

    @BeforeEach
    void open() throws IOException {
        port = new OpenPort(
                counted,
                new KafkaListener.Timing(clock, Duration.ofMillis(5)),
                10,
                new StubHandler(ApiKeys.HEARTBEAT, BEAT_VERSION, Pipelining.PIPELINED, (_, _) -> {
                    beats.incrementAndGet();
                    return held.thenApply(_ -> Reply.of(new HeartbeatResponseData()));
                }),
                new StubHandler(
                        ApiKeys.PRODUCE,
                        PRODUCE_VERSION,
                        Pipelining.SERIAL,
                        (_, _) -> Reply.now(new ProduceResponseData())),
                new StubHandler(
                        ApiKeys.FETCH,
                        FETCH_VERSION,
                        Pipelining.SERIAL,
                        (_, _) -> Reply.now(new FetchResponseData()
                                .setResponses(List.of(new FetchableTopicResponse()
                                        .setTopic("orders")
                                        .setPartitions(List.of(new PartitionData().setRecords(RECORDS))))))));
    }

    @AfterEach
    void close() {
        port.close();
        assertEquals(0, port.memory.bytesInUse());
    }

    private static HeartbeatRequestData beat() {
        return new HeartbeatRequestData().setGroupId("group");
    }

    @Test
    void aRequestAndItsBytesCountOnce() throws IOException {
        try (var client = new Wire(port.listener.port())) {
            var produced = client.ask(ApiKeys.PRODUCE, PRODUCE_VERSION, new ProduceRequestData().setAcks((short) 1));
            assertEquals(0, produced.throttleTimeMs());
            client.ask(ApiKeys.FETCH, FETCH_VERSION, new FetchRequestData());
        }
        assertEquals(2, counted.amount(QuotaKey.REQUESTS_PER_SECOND));
        assertTrue(counted.amount(QuotaKey.BYTES_WRITTEN_PER_SECOND) > 10, counted.amounts::toString);
        assertEquals(0, counted.amount(QuotaKey.BYTES_READ_PER_SECOND), "the handler of fetches charges their answers");
    }

    @Test
    void theAnswerComesAtOnceAndTheNextRequestWaits() throws IOException {
        counted.letWait(Duration.ofMillis(400));
        try (var client = new Wire(port.listener.port())) {
            var begunNanos = System.nanoTime();
            var answered = client.ask(ApiKeys.HEARTBEAT, BEAT_VERSION, beat());
            assertEquals(400, answered.throttleTimeMs());
            counted.letWait(Duration.ZERO);
            assertEquals(0, client.ask(ApiKeys.HEARTBEAT, BEAT_VERSION, beat()).throttleTimeMs());
            var millis = Duration.ofNanos(System.nanoTime() - begunNanos).toMillis();
            assertTrue(millis >= 400, () -> "the second was read after " + millis + " ms");
        }
    }

    /// One that a client has begun to send would keep its memory from others for as long as the client waits.
    @Test
    void aRequestThatHoldsMemoryIsServed() throws IOException {
        try (var client = new Wire(port.listener.port())) {
            var large =
                    Wire.framed(client.header(ApiKeys.HEARTBEAT, BEAT_VERSION), beat().setMemberId("m".repeat(20_000)));
            held = new CompletableFuture<>();
            client.send(ApiKeys.HEARTBEAT, BEAT_VERSION, beat());
            client.send(Arrays.copyOf(large, 100));
            await(() -> port.memory.bytesInUse() > 0);
            counted.letWait(Duration.ofHours(1));
            held.complete(null);
            client.send(Arrays.copyOfRange(large, 100, large.length));
            client.send(ApiKeys.HEARTBEAT, BEAT_VERSION, beat());
            await(() -> beats.get() == 2 && port.memory.bytesInUse() == 0);
        }
    }

    private void queueLargeRequest(Wire client) throws IOException {
        counted.turn = new Turn(new CompletableFuture<>(), QuotaKey.REQUESTS_PER_SECOND, Duration.ZERO, 0, _ -> true);
        client.send(ApiKeys.HEARTBEAT, BEAT_VERSION, beat().setMemberId("m".repeat(20_000)));
        await(() -> counted.asked.get() == 1);
        assertEquals(0, port.memory.bytesInUse());
        assertEquals(0, beats.get());
    }

    @Test
    void aRequestTakesNoMemoryBeforeItsTurn() throws IOException {
        try (var client = port.connect()) {
            queueLargeRequest(client);
            counted.turn.granted().complete(null);
            client.readFrame();
        }
    }

    @Test
    void aRequestThatHasWaitedForLongIsServedOnCredit() throws IOException {
        try (var client = port.connect()) {
            queueLargeRequest(client);
            await(() -> skewSeconds.addAndGet(5) > 0 && beats.get() == 1);
            client.readFrame();
            assertEquals(1, counted.amount(QuotaKey.REQUESTS_PER_SECOND));
        }
    }

    @Test
    void aClientWithALongDebtGetsNoCredit() throws IOException {
        try (var client = port.connect()) {
            queueLargeRequest(client);
            counted.letWait(Duration.ofHours(1));
            await(() -> skewSeconds.addAndGet(5) > 0 && counted.turn.granted().isCancelled());
            assertTrue(client.isClosed());
            assertEquals(0, beats.get());
        }
    }

    /// Whoever logs in is nobody as yet, and nobody has one account for all.
    @Test
    void whatLeadsToALoginIsFree() throws IOException {
        try (var client = new Wire(port.listener.port())) {
            client.ask(ApiKeys.API_VERSIONS, 4, Samples.request(ApiKeys.API_VERSIONS, 4));
        }
        assertEquals(0, counted.amount(QuotaKey.REQUESTS_PER_SECOND));
    }

    @Test
    @Tag("slow")
    void aRaisedQuotaEndsTheWait() throws IOException {
        counted.letWait(Duration.ofHours(1));
        try (var client = new Wire(port.listener.port())) {
            client.ask(ApiKeys.HEARTBEAT, BEAT_VERSION, beat());
            counted.letWait(Duration.ZERO);
            client.ask(ApiKeys.HEARTBEAT, BEAT_VERSION, beat());
        }
    }

    /// It would count among the connections of its address for as long as it had to wait.
    @Test
    @Tag("slow")
    void aClientThatGoesWhileItWaitsIsForgotten() throws IOException {
        counted.letWait(Duration.ofHours(1));
        try (var client = new Wire(port.listener.port())) {
            client.ask(ApiKeys.HEARTBEAT, BEAT_VERSION, beat());
            client.send(ApiKeys.HEARTBEAT, BEAT_VERSION, beat());
        }
        await(() -> port.registry.get("weirlog.kafka.connections.open").gauge().value() == 0);
        assertEquals(1, beats.get());
    }
}
