package io.weirlog.kafka;

import static io.weirlog.fixture.Await.await;
import static io.weirlog.kafka.Samples.assertServed;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.kafka.api.ApiHandler.Pipelining;
import io.weirlog.kafka.api.Reply;
import io.weirlog.kafka.network.KafkaListener;
import io.weirlog.replication.execution.ReplicationClock;
import io.weirlog.server.fixture.LogLines;
import io.weirlog.server.request.Throttle;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.common.message.SyncGroupRequestData;
import org.apache.kafka.common.message.SyncGroupResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Clients that the port disconnects, and what the log says of them. The limits are the real ones, on a clock that
/// only the test moves.
class DisconnectsTest {
    private static final String DISCONNECTED = "was disconnected from the Kafka port";
    /// More than the buffers of a connection take.
    private static final int ANSWER_BYTES = 16 << 20;

    private final TestClock clock = new TestClock();
    private final AtomicInteger served = new AtomicInteger();
    private final LogLines log = LogLines.collect();
    private OpenPort port;

    private static final class TestClock implements ReplicationClock {
        private final AtomicLong nanos = new AtomicLong();

        void advance(Duration time) {
            nanos.addAndGet(time.toNanos());
        }

        @Override
        public long nanoTime() {
            return nanos.get();
        }

        @Override
        public long wallMillis() {
            return 0;
        }
    }

    @BeforeEach
    void open() throws IOException {
        var large = new StubHandler(ApiKeys.SYNC_GROUP, 0, Pipelining.SERIAL, (_, _) -> {
            served.incrementAndGet();
            return Reply.now(new SyncGroupResponseData().setAssignment(new byte[ANSWER_BYTES]));
        });
        port = new OpenPort(Throttle.NONE, new KafkaListener.Timing(clock, Duration.ofMillis(5)), 10, large);
    }

    @AfterEach
    void close() {
        try (log) {
            port.close();
        }
        assertEquals(0, port.memory.bytesInUse());
    }

    @Test
    void aLongStartClosesConnectionsUntilThePortServes() throws IOException {
        var timing = new KafkaListener.Timing(clock, Duration.ofMillis(5));
        try (var starting = new OpenPort(Throttle.NONE, timing, 10, List.of())) {
            try (var early = new Socket(InetAddress.getLoopbackAddress(), starting.listener.port())) {
                early.setSoTimeout(20_000);
                assertEquals(-1, early.getInputStream().read());
            }
            starting.listener.serve();
            try (var client = starting.connect()) {
                assertServed(client);
            }
        }
    }

    @Test
    void aClientThatNeverReadsHoldsOneAnswerAndIsDisconnected() throws IOException {
        try (var deaf = port.connect();
                var other = port.connect()) {
            var requests = new ByteArrayOutputStream();
            for (var i = 0; i < 20; i++) {
                requests.writeBytes(Wire.framed(deaf.header(ApiKeys.SYNC_GROUP, 0), new SyncGroupRequestData()));
            }
            deaf.send(requests.toByteArray());
            await(() -> port.registry.get("weirlog.kafka.sent.bytes").counter().count() > ANSWER_BYTES);
            assertServed(other);

            clock.advance(Duration.ofSeconds(301));
            await(() -> port.connections() == 1);
            var line = log.only(DISCONNECTED);
            assertTrue(line.contains("it does not read its answers"), line);
            assertEquals(1, served.get());
            assertServed(other);
        }
    }

    @Test
    void halfARequestAndThenSilenceEndsTheConnection() throws IOException {
        var length = 20_000;
        try (var silent = port.connect();
                var other = port.connect()) {
            silent.send(ByteBuffer.allocate(length / 2).putInt(length).array());
            await(() -> port.memory.bytesInUse() == length);
            assertServed(other);

            clock.advance(Duration.ofSeconds(31));
            assertTrue(silent.isClosed());
            var line = log.only(DISCONNECTED);
            assertTrue(line.contains("it began a request that did not arrive in time"), line);
            await(() -> port.memory.bytesInUse() == 0);
            assertServed(other);
        }
    }

    @Test
    void anIdleConnectionEndsWithoutALine() throws IOException {
        try (var idle = port.connect()) {
            assertServed(idle);
            // The port may note the time of the answer after the client has read it.
            await(() -> {
                clock.advance(Duration.ofMinutes(1));
                return port.connections() == 0;
            });
            assertTrue(clock.nanoTime() > Duration.ofMinutes(10).toNanos());
            assertTrue(idle.isClosed());
            assertEquals(List.of(), log.containing(DISCONNECTED));
        }
    }

    @ParameterizedTest
    @CsvSource({
        "474554202f20485454502f312e31, it speaks HTTP",
        "160301020000, it speaks TLS",
        "ffffffff, a request of -1 bytes",
        "00100001, more than max.request.bytes",
        "00000008 3333 0000 00000000, 'the API 13107, which is not served'",
        "00000008 000e 0009 00000000, version 9 of SyncGroup",
        "0000000a 000e 0000 00000000 ffff, its SyncGroup request cannot be read"
    })
    void theLogNamesTheClientAndTheCause(String hex, String cause) throws IOException {
        sendAndBeDisconnected(hex);
        var line = log.only(DISCONNECTED);
        assertTrue(line.startsWith(InetAddress.getLoopbackAddress().getHostAddress()) && line.contains(cause), line);
    }

    @Test
    void theLogNamesOneClientAMinuteAndCountsTheOthers() throws IOException {
        for (var i = 0; i < 4; i++) {
            sendAndBeDisconnected("ffffffff");
        }
        assertEquals(1, log.containing(DISCONNECTED).size());
        clock.advance(Duration.ofMinutes(1));
        sendAndBeDisconnected("160301020000");
        var line = log.only("it speaks TLS");
        assertTrue(line.contains("; 3 earlier disconnects were not logged"), line);
    }

    private void sendAndBeDisconnected(String hex) throws IOException {
        try (var stranger = port.connect()) {
            stranger.send(HexFormat.of().parseHex(hex.replace(" ", "")));
            assertTrue(stranger.isClosed());
        }
    }
}
