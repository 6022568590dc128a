package io.weirlog.client;

import static io.weirlog.client.RedirectedConsumerTest.write;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.grpc.Status;
import io.weirlog.v1.ErrorReason;
import io.weirlog.wire.Problems;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/// A consumer without a group is redirected to a leader that does not serve it. The home broker's own log stands for
/// the records that it forwards.
@Execution(ExecutionMode.CONCURRENT)
class RelayedConsumerTest {
    @AutoClose
    private final InMemoryBroker home = InMemoryBroker.start();

    @AutoClose
    private final InMemoryBroker other = InMemoryBroker.start();

    @AutoClose
    private final WeirlogClient client = WeirlogClient.connect(home.address());

    private final Consumer consumer =
            client.consumer(ConsumerOptions.builder().topic("t").build());
    private final List<String> values = new ArrayList<>();

    @BeforeEach
    void writeTwoOfFourAtHome() {
        home.createTopic("t", 1);
        other.createTopic("t", 1);
        write(home, 2);
        write(other, 4);
    }

    @Test
    void anUnreachableLeaderIsReadThroughAnotherBroker() {
        home.leader("t", other.address(), 1);
        other.close();
        pollUntil("the end", consumer::caughtUp);
        consumer.seek(new PartitionRef("t", 0), StartAt.offset(1));
        pollUntil("the end again", consumer::caughtUp);
        assertEquals(List.of("0", "1", "1"), values);
    }

    /// Brokers behind a balancer may all advertise its address.
    @Test
    void soIsALeaderWhoseAddressLeadsToAnotherBroker() {
        home.leader("t", home.address(), 1);
        pollUntil("the end", consumer::caughtUp);
        assertEquals(List.of("0", "1"), values);
    }

    @Test
    void theConsumerReturnsToALeaderThatServesIt() {
        relay();
        other.lead("t");
        pollUntil("the leader's records", () -> values.size() >= 4);
        assertEquals(List.of("0", "1", "2", "3"), values);
        pollUntil("the end of the relay", () -> !isRelayed());
    }

    @Test
    void theRelayEndsWhenTheHomeBrokerLeads() {
        relay();
        other.close();
        home.lead("t");
        pollUntil("the end of the relay", () -> !isRelayed());
        write(home, 1);
        pollUntil("the new record", () -> values.size() >= 3);
        assertEquals(List.of("0", "1", "0"), values);
    }

    @Test
    void aRelayedPartitionThatLosesItsLeaderIsReported() {
        var builder = WeirlogClient.builder().bootstrap(home.address()).requestTimeout(Duration.ofSeconds(2));
        home.leader("t", other.address(), 1);
        other.close();
        try (var hasty = builder.build();
                var reader = hasty.consumer(ConsumerOptions.builder().topic("t").build())) {
            assertEquals(2, ConsumerTest.readToEnd(reader).size());
            home.hideStarts(Problems.problem(Status.Code.UNAVAILABLE, ErrorReason.ERROR_REASON_NO_LEADER, "none"));
            var failure = assertThrows(WeirlogException.class, () -> reader.poll(Duration.ofSeconds(60)));
            assertEquals(Status.Code.UNAVAILABLE, failure.code());
            assertFalse(reader.caughtUp());
        }
    }

    /// Makes each broker name the other as the leader.
    private void relay() {
        home.leader("t", other.address(), 1);
        other.leader("t", home.address(), 1);
        pollUntil("the forwarded records", () -> values.size() == 2);
    }

    private boolean isRelayed() {
        synchronized (home) {
            return home.consumeStreams().stream().anyMatch(TestConsumeStream::forwards);
        }
    }

    private void pollUntil(String what, BooleanSupplier condition) {
        Await.until(what, () -> {
            values.addAll(ConsumerTest.values(consumer.poll(Duration.ofMillis(10))));
            return condition.getAsBoolean();
        });
    }
}
