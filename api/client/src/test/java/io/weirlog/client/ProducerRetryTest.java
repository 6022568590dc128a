package io.weirlog.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.Status;
import io.weirlog.v1.AppendOutcome;
import io.weirlog.v1.ErrorReason;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// What a producer without idempotence sends again, and what it tells of the rest.
@Isolated("has deadlines of a few seconds")
class ProducerRetryTest extends FailingBroker {
    @Test
    void sendsAgainWhatWasSurelyNotAppended() {
        broker.react(Reaction.refuse(OVERLOADED), Reaction.refuse(OVERLOADED));
        try (var producer = client.producer(eager().build())) {
            assertEquals(OptionalLong.of(0), producer.send("t", "a").join().offset());
        }
        assertEquals(List.of("a"), broker.values("t", 0));
        assertEquals(3, broker.appendsSeen());
    }

    @Test
    void doesNotRepeatWhatWillNeverDo() {
        broker.react(Reaction.refuse(MALFORMED));
        try (var producer = client.producer(eager().build())) {
            var failure = ProducerTest.failure(producer.send("t", "a"));
            assertEquals(ErrorReason.ERROR_REASON_BATCH_MALFORMED, failure.reason());
            assertEquals(NOT_APPENDED, failure.outcome());
            assertTrue(failure.getMessage().startsWith("bad ("), failure.getMessage());
            producer.send("t", "b").join();
        }
        assertEquals(List.of("b"), broker.values("t", 0));
    }

    @Test
    void doesNotRepeatWhatMayBeInTheLog() {
        broker.react(new Reaction.Refuse(OVERLOADED, AppendOutcome.APPEND_OUTCOME_UNKNOWN));
        try (var producer = client.producer(eager().build())) {
            assertEquals(UNKNOWN, ProducerTest.failure(producer.send("t", "a")).outcome());
        }
        assertEquals(1, broker.appendsSeen());
    }

    @Test
    void aBrokenStreamLeavesTheOutcomeUnknownAndTheRestGoesOn() {
        broker.react(new Reaction.Hold(new Reaction.AppendAndBreak()));
        try (var producer = client.producer(eager().build())) {
            var first = producer.send("t", "a");
            Await.until("the first is in flight", () -> broker.heldCount() == 1);
            var second = producer.send("t", "b");
            broker.release();
            assertEquals(UNKNOWN, ProducerTest.failure(first).outcome());
            assertEquals(
                    OptionalLong.of(1),
                    second.orTimeout(20, TimeUnit.SECONDS).join().offset());
        }
        assertEquals(List.of("a", "b"), broker.values("t", 0));
        assertEquals(2, broker.produceStreamsSeen());
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 5})
    void refusalsNeitherReorderNorLoseNorDouble(int inFlight) {
        refuseAtRandom(inFlight, 1);
    }

    @ParameterizedTest
    @Tag("slow")
    @ValueSource(ints = {1, 5})
    void refusalsNeitherReorderNorLoseNorDoubleWithAllSeeds(int inFlight) {
        refuseAtRandom(inFlight, 5);
    }

    private void refuseAtRandom(int inFlight, int seeds) {
        for (var seed = 0L; seed < seeds; seed++) {
            broker.emptyTopic("t");
            var random = new Random(seed);
            for (var i = 0; i < 150; i++) {
                broker.react(random.nextInt(5) == 0 ? Reaction.refuse(OVERLOADED) : new Reaction.Accept());
            }
            var name = "in flight " + inFlight + ", seed " + seed;
            var failed = new ArrayList<String>();
            var expected = new ArrayList<String>();
            try (var producer = client.producer(
                    eager().batchBytes(256).maxInFlightPerPartition(inFlight).build())) {
                var sends = IntStream.range(0, 600)
                        .mapToObj(i -> producer.send("t", "v" + i))
                        .toList();
                for (var i = 0; i < sends.size(); i++) {
                    var value = "v" + i;
                    sends.get(i)
                            .handle((ok, e) -> (e == null ? expected : failed).add(value))
                            .join();
                }
            }
            assertEquals(expected, broker.values("t", 0), name);
            assertTrue(inFlight > 1 || failed.isEmpty(), () -> name + ": failed " + failed);
        }
    }

    @Test
    void whatIsOnItsWayTooLongIsUnknown() {
        broker.react(new Reaction.Swallow());
        var options = eager().deliveryTimeout(BRIEF).build();
        try (var producer = client.producer(options)) {
            var failure = ProducerTest.failure(producer.send("t", "a"));
            assertEquals(UNKNOWN, failure.outcome());
            assertEquals(ErrorReason.ERROR_REASON_TIMED_OUT, failure.reason());
            assertEquals(Status.Code.DEADLINE_EXCEEDED, failure.code());
            producer.close(Duration.ZERO);
        }
        assertEquals(List.of("a"), broker.values("t", 0));
    }

    @Test
    void whatIsRefusedTooLongIsNotAppended() {
        var refusal = OVERLOADED.toBuilder();
        refusal.getRetryDelayBuilder().setSeconds(BRIEF.toSeconds());
        broker.react(Reaction.refuse(refusal.build()), Reaction.refuse(refusal.build()));
        // The advised pause leaves much time for the second attempt, and none for a third.
        var options = eager().deliveryTimeout(BRIEF.multipliedBy(2)).build();
        try (var producer = client.producer(options)) {
            var failure = ProducerTest.failure(producer.send("t", "a"));
            assertEquals(NOT_APPENDED, failure.outcome());
            assertTrue(broker.appendsSeen() > 1, "it was tried again");
        }
    }

    /// A second attempt would still be in flight when the time is over. The producer reserves at most 500 ms for one.
    @Test
    void whatIsRefusedSlowlyIsNotTriedWithoutTime() {
        var options = eager().deliveryTimeout(BRIEF).build();
        try (var producer = client.producer(options)) {
            producer.send("t", "opens the stream").join();
            broker.check(records -> {
                LockSupport.parkNanos(BRIEF.minusMillis(500).toNanos());
                return Optional.of(OVERLOADED);
            });
            var failure = ProducerTest.failure(producer.send("t", "a"));
            assertEquals(NOT_APPENDED, failure.outcome());
        }
    }

    @Test
    void whatWaitsTooLongIsNotAppended() {
        broker.react(new Reaction.Swallow());
        var options = eager().deliveryTimeout(BRIEF).build();
        try (var producer = client.producer(options)) {
            var first = producer.send("t", "a");
            Await.until("the first is in flight", () -> broker.appendsSeen() == 1);
            assertEquals(
                    NOT_APPENDED, ProducerTest.failure(producer.send("t", "b")).outcome());
            assertEquals(UNKNOWN, ProducerTest.failure(first).outcome());
            producer.close(Duration.ZERO);
        }
    }

    @Test
    void aTopicIsNamedUntilItsAliasIsSurelyKnown() {
        broker.react(Reaction.refuse(OVERLOADED), Reaction.refuse(OVERLOADED));
        try (var producer = client.producer(eager().build())) {
            for (var i = 0; i < 5; i++) {
                producer.send("t", "v").join();
            }
        }
        assertEquals(7, broker.appendsSeen());
        assertEquals(3, broker.namedAppends());
        assertEquals(5, broker.records("t", 0).size());
    }

    @Test
    void aTopicThatIsDeletedFailsWhatWaitsForIt() {
        try (var producer = client.producer(eager().build())) {
            producer.send("t", "a").join();
            broker.deleteTopic("t");
            var failure = ProducerTest.failure(producer.send("t", "b"));
            assertEquals(ErrorReason.ERROR_REASON_UNKNOWN_TOPIC, failure.reason());
            assertEquals(NOT_APPENDED, failure.outcome());
        }
    }
}
