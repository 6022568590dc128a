package io.weirlog.client;

import static io.weirlog.client.ConsumerTest.numbers;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.Status;
import io.weirlog.v1.ErrorReason;
import io.weirlog.v1.Problem;
import io.weirlog.wire.Problems;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/// Positions that change while a stream is open and has not named its partitions yet.
@Execution(ExecutionMode.CONCURRENT)
class ConsumerPositionTest extends BrokerAndClient {
    private static final Duration STEP = Duration.ofMillis(20);
    private static final PartitionRef P0 = new PartitionRef("t", 0);

    @BeforeEach
    void write() {
        broker.createTopic("t", 1);
        write(0, 100);
    }

    private void write(int from, int to) {
        try (var producer = client.producer()) {
            for (var i = from; i < to; i++) {
                producer.send("t", Integer.toString(i)).join();
            }
        }
    }

    /// A consumer that has read everything, and whose next stream is open but knows no numbers yet.
    private Consumer reconnecting() {
        var consumer =
                client.consumer(ConsumerOptions.builder().partition("t", 0).build());
        assertEquals(numbers(0, 100), ConsumerTest.values(ConsumerTest.readToEnd(consumer)));
        broker.holdAssignments(true);
        broker.breakConsumers();
        Await.until("another stream", () -> {
            assertEquals(List.of(), consumer.poll(STEP));
            return broker.heldCount() == 1;
        });
        return consumer;
    }

    @Test
    void aSeekOnAStreamJustOpenedHolds() {
        try (var consumer = reconnecting()) {
            consumer.seek(P0, StartAt.offset(50));
            assertFalse(consumer.caughtUp());
            broker.release();
            assertEquals(numbers(50, 100), ConsumerTest.values(ConsumerTest.readToEnd(consumer)));
        }
    }

    @Test
    void aSeekForwardSkipsWhatTheStreamWasAskedFor() {
        try (var consumer = reconnecting()) {
            write(100, 200);
            consumer.seek(P0, StartAt.offset(150));
            broker.release();
            assertEquals(numbers(150, 200), ConsumerTest.values(ConsumerTest.readToEnd(consumer)));
        }
    }

    @Test
    void whatIsPausedOnAStreamJustOpenedGoesOnWhole() {
        try (var consumer = reconnecting()) {
            consumer.pause(Set.of(P0));
            write(100, 200);
            consumer.resume(Set.of(P0));
            broker.release();
            assertEquals(numbers(100, 200), ConsumerTest.values(ConsumerTest.readToEnd(consumer)));
        }
    }

    @Test
    void whatIsPausedOnAStreamJustOpenedStaysSo() {
        try (var consumer = reconnecting()) {
            consumer.pause(Set.of(P0));
            write(100, 110);
            broker.release();
            var records = new ArrayList<ConsumerRecord>();
            for (var i = 0; i < 3; i++) {
                records.addAll(consumer.poll(STEP));
            }
            assertEquals(List.of(), records);
            consumer.resume(Set.of(P0));
            assertEquals(numbers(100, 110), ConsumerTest.values(ConsumerTest.readToEnd(consumer)));
        }
    }

    private static Problem outOfRange(long offset, long highWatermark) {
        return Problems.problem(
                Status.Code.OUT_OF_RANGE,
                ErrorReason.ERROR_REASON_OFFSET_OUT_OF_RANGE,
                "no such offset",
                Map.of(
                        "offset", Long.toString(offset),
                        "log_start_offset", "0",
                        "high_watermark", Long.toString(highWatermark)));
    }

    /// A new leader may know less than the one before did.
    @Test
    void aBrokerThatIsBehindTheReaderIsAskedAgain() {
        try (var consumer =
                client.consumer(ConsumerOptions.builder().partition("t", 0).build())) {
            assertEquals(100, ConsumerTest.readToEnd(consumer).size());
            broker.troubleConsumers(outOfRange(100, 90));
            write(100, 110);
            var records = new ArrayList<ConsumerRecord>();
            Await.until("the rest", () -> {
                records.addAll(consumer.poll(STEP));
                return records.size() >= 10;
            });
            assertEquals(numbers(100, 110), ConsumerTest.values(records));
        }
    }

    @Test
    void anInterruptionLosesNothing() {
        try (var consumer =
                client.consumer(ConsumerOptions.builder().partition("t", 0).build())) {
            var records = new ArrayList<ConsumerRecord>();
            Await.until("all", () -> {
                broker.breakConsumers();
                Thread.currentThread().interrupt();
                try {
                    records.addAll(consumer.poll(STEP));
                } catch (WeirlogException e) {
                    assertEquals(Status.Code.CANCELLED, e.code());
                }
                assertTrue(Thread.interrupted());
                records.addAll(consumer.poll(STEP));
                return records.size() >= 100;
            });
            assertEquals(numbers(0, 100), ConsumerTest.values(records));
        }
    }
}
