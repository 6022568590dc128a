package io.weirlog.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.Status;
import io.weirlog.v1.ErrorReason;
import io.weirlog.wire.Problems;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// What one record, callback or broker must not do to all others of a producer.
@Isolated("has deadlines of a few hundred milliseconds")
class ProducerGuardsTest extends FailingBroker {
    @Test
    void aRecordThatNoBrokerTakesFailsAloneAndAtOnce() {
        try (var producer = client.producer(eager().build())) {
            var before = producer.send("t", "before");
            var large = producer.send(ProducerRecord.of("t", new byte[9 * 1024 * 1024]));
            var after = producer.send("t", "after");
            var failure = ProducerTest.failure(large.orTimeout(10, TimeUnit.SECONDS));
            assertEquals(ErrorReason.ERROR_REASON_RECORD_TOO_LARGE, failure.reason());
            assertEquals(NOT_APPENDED, failure.outcome());
            assertTrue(String.valueOf(failure.getMessage()).contains("max.request.bytes"), failure::getMessage);
            before.join();
            after.join();
            assertEquals(List.of("before", "after"), broker.values("t", 0));
        }
    }

    /// The others of its batch are written, in their order.
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aRecordThatItsTopicDoesNotTakeFailsAlone(boolean idempotent) {
        broker.check(records -> records.stream().anyMatch(record -> record.key() == null)
                ? Optional.of(Problems.problem(
                        Status.Code.INVALID_ARGUMENT, ErrorReason.ERROR_REASON_INVALID_RECORD, "a record has no key"))
                : Optional.empty());
        var options = ProducerOptions.builder().linger(Duration.ofMinutes(1)).idempotent(idempotent);
        try (var producer = client.producer(options.build())) {
            var sent = new ArrayList<CompletableFuture<Acknowledgement>>();
            var written = new ArrayList<String>();
            for (var i = 0; i < 100; i++) {
                if (i != 37) {
                    written.add("" + i);
                }
                sent.add(i == 37 ? producer.send("t", "" + i) : producer.send("t", "key", "" + i));
            }
            assertThrows(WeirlogException.class, () -> producer.flush(PATIENCE));
            var failure = ProducerTest.failure(sent.remove(37));
            assertEquals(ErrorReason.ERROR_REASON_INVALID_RECORD, failure.reason());
            assertEquals(NOT_APPENDED, failure.outcome());
            assertEquals(written, broker.values("t", 0));
            for (var i = 0; i < sent.size(); i++) {
                assertEquals(i, sent.get(i).join().offset().orElseThrow());
            }
        }
    }

    /// As where the next leader takes less in one request.
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void whatWasRefusedGoesInPartsWhereItIsTooLarge(boolean idempotent) {
        var options = ProducerOptions.builder().linger(Duration.ofMinutes(1)).idempotent(idempotent);
        try (var producer = client.producer(options.build())) {
            broker.react(new Reaction.Hold(Reaction.refuse(
                    Problems.problem(Status.Code.RESOURCE_EXHAUSTED, ErrorReason.ERROR_REASON_OVERLOADED, "not now"))));
            var expected = new ArrayList<String>();
            var sent = new ArrayList<CompletableFuture<Acknowledgement>>();
            for (var i = 0; i < 20; i++) {
                expected.add("x".repeat(1_000) + i);
                sent.add(producer.send("t", expected.get(i)));
            }
            var flushed = CompletableFuture.runAsync(() -> producer.flush(PATIENCE));
            Await.until("the batch is there", () -> broker.heldCount() == 1);
            broker.requestBytesMax(8_000);
            broker.drainProducers();
            broker.release();
            flushed.join();
            sent.forEach(CompletableFuture::join);
            assertEquals(expected, broker.values("t", 0));
        }
    }

    @Test
    void aBatchThatIsTooLargeIsSplitAlsoAfterItsAnswerWasLost() {
        broker.check(records -> records.size() > 1
                ? Optional.of(Problems.problem(
                        Status.Code.INVALID_ARGUMENT, ErrorReason.ERROR_REASON_BATCH_TOO_LARGE, "too large"))
                : Optional.empty());
        broker.react(new Reaction.Break());
        var values = List.of("a", "b", "c");
        try (var producer = client.producer(
                ProducerOptions.builder().linger(Duration.ofMinutes(1)).build())) {
            for (var value : values) {
                var unused = producer.send("t", value);
            }
        }
        assertEquals(values, broker.values("t", 0));
    }

    /// As where the topic's `max.message.bytes` is less than the producer's `batchBytes`.
    @Test
    void batchesAreMadeAsSmallAsTheirTopicTakesThem() {
        broker.check(records -> records.size() > 10
                ? Optional.of(Problems.problem(
                        Status.Code.INVALID_ARGUMENT, ErrorReason.ERROR_REASON_BATCH_TOO_LARGE, "too large"))
                : Optional.empty());
        var options = ProducerOptions.builder().linger(Duration.ofMinutes(1)).build();
        try (var producer = client.producer(options)) {
            var expected = new ArrayList<String>();
            var sent = new ArrayList<CompletableFuture<Acknowledgement>>();
            for (var round = 0; round < 3; round++) {
                for (var i = 0; i < 100; i++) {
                    expected.add("x".repeat(100) + expected.size());
                    sent.add(producer.send("t", expected.get(expected.size() - 1)));
                }
                producer.flush(PATIENCE);
            }
            assertEquals(expected, broker.values("t", 0));
            var before = broker.appendsSeen();
            for (var i = 0; i < 20; i++) {
                sent.add(producer.send("t", "x".repeat(100)));
            }
            producer.flush(PATIENCE);
            sent.forEach(CompletableFuture::join);
            assertTrue(broker.appendsSeen() - before <= 5, "it sends what was refused before");
        }
    }

    @Test
    void whoWaitsHearsOfACallbackThatBlocks() throws Exception {
        var called = new CountDownLatch(1);
        var gate = new CountDownLatch(1);
        try (var producer = client.producer(eager().build())) {
            producer.send(ProducerRecord.of("t", "one"), new SendCallback() {
                @Override
                public void onAcknowledged(Acknowledgement acknowledgement) {
                    called.countDown();
                    try {
                        gate.await();
                    } catch (InterruptedException e) {
                        Thread.currentThread().interrupt();
                    }
                }

                @Override
                public void onFailed(WeirlogException failure) {}
            });
            Await.until("the callback blocks", () -> called.getCount() == 0);
            var second = producer.send("t", "two");
            var failure = assertThrows(WeirlogException.class, () -> producer.flush(Duration.ofSeconds(1)));
            gate.countDown();
            assertTrue(failure.getMessage().contains("has blocked the producer's thread"), failure.getMessage());
            second.orTimeout(20, TimeUnit.SECONDS).join();
        }
    }

    @Test
    void aCallbackMayThrowWhatItWants() {
        try (var producer = client.producer(eager().build())) {
            producer.send(ProducerRecord.of("t", "one"), new SendCallback() {
                @Override
                public void onAcknowledged(Acknowledgement acknowledgement) {
                    throw new AssertionError("a callback's own");
                }

                @Override
                public void onFailed(WeirlogException failure) {
                    throw new AssertionError("a callback's own");
                }
            });
            producer.flush(PATIENCE);
            producer.send("t", "two").orTimeout(10, TimeUnit.SECONDS).join();
        }
    }

    @Test
    void waitingForARecordInWhatFollowsAnotherIsRefused() {
        try (var producer = client.producer(eager().build())) {
            broker.react(new Reaction.Hold(new Reaction.Accept()));
            var second = producer.send("t", "one")
                    .thenApply(first -> producer.send("t", "two").join());
            Await.until("it is on its way", () -> broker.heldCount() == 1);
            broker.release();
            var failure = assertThrows(
                    CompletionException.class,
                    () -> second.orTimeout(10, TimeUnit.SECONDS).join());
            assertInstanceOf(IllegalStateException.class, failure.getCause());
            producer.send("t", "three").orTimeout(10, TimeUnit.SECONDS).join();
        }
    }

    /// As to a topic for records that failed, which nobody has written to before the broker went.
    @Test
    void callbacksThatSendTakeNoLongerTogetherThanOneMay() {
        var options =
                eager().linger(Duration.ofMillis(100)).deliveryTimeout(BRIEF).maxBlock(BRIEF);
        try (var producer = client.producer(options.build())) {
            producer.send("t", "known").join();
            broker.close();
            var sent = IntStream.range(0, 30)
                    .mapToObj(i -> producer.send("t", "lost")
                            .handle((acknowledgement, failure) ->
                                    producer.send("failed", "lost").isDone()))
                    .toArray(CompletableFuture<?>[]::new);
            CompletableFuture.allOf(sent).orTimeout(20, TimeUnit.SECONDS).join();
            assertThrows(WeirlogException.class, producer::close);
        }
    }

    /// The record has the whole delivery timeout.
    @Test
    void aBrokerThatIsSilentAboutIdsHasRefusedNothing() {
        broker.refuseProducers(Problems.problem(
                Status.Code.DEADLINE_EXCEEDED, ErrorReason.ERROR_REASON_UNSPECIFIED, "no answer in time"));
        try (var producer = client.producer(eager().idempotent(true).build())) {
            producer.send("t", "late").orTimeout(20, TimeUnit.SECONDS).join();
        }
    }

    @Test
    void aBrokerWithAnOddNameHarmsNobody() {
        broker.leaderAddress("weirlog_broker_1.invalid:7171");
        try (var producer = client.producer(eager().build())) {
            producer.send("t", "through another one")
                    .orTimeout(20, TimeUnit.SECONDS)
                    .join();
        }
    }

    @Test
    void whoCannotWaitCanSendAllTheSame() {
        try (var producer = client.producer(eager().maxBlock(Duration.ZERO).build())) {
            Await.until("the topic is known", () -> {
                var sent = producer.send("t", "now");
                return !sent.isCompletedExceptionally();
            });
            producer.flush(PATIENCE);
            assertEquals(List.of("now"), broker.values("t", 0));
        }
    }
}
