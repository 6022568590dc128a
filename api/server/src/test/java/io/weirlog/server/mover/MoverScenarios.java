package io.weirlog.server.mover;

import static io.weirlog.server.fixture.Refusals.refusal;
import static io.weirlog.server.fixture.SomeRequests.configRequest;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import com.google.protobuf.Timestamp;
import com.google.protobuf.util.Timestamps;
import io.weirlog.server.InternalTopics;
import io.weirlog.server.ServerProblems;
import io.weirlog.server.Uuids;
import io.weirlog.v1.ConsumedRecord;
import io.weirlog.v1.DeleteRecordsPartition;
import io.weirlog.v1.DeleteRecordsRequest;
import io.weirlog.v1.ErrorReason;
import io.weirlog.v1.Header;
import io.weirlog.v1.JobOutcome;
import io.weirlog.v1.PutRecords;
import io.weirlog.v1.PutResponse;
import io.weirlog.v1.TopicRecords;
import io.weirlog.v1.WriteRequest;
import java.math.BigInteger;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executors;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Delay, receipts in Writes and dead letters, as they behave on any number of nodes.
@Timeout(120)
public abstract class MoverScenarios {
    protected static final long MONTH_MILLIS = Duration.ofDays(30).toMillis();

    protected abstract SomeQueue queue(String name);

    @Test
    void aPutWithoutDelayNamesItsOffsets() {
        var queue = queue("now");
        queue.put(queue.request(0, "a").setPartition(1));
        var past = queue.put(queue.request(0, "b", "c").setPartition(1).setDueTime(Timestamps.fromMillis(1)));
        assertEquals(
                PutResponse.newBuilder()
                        .addRecords(PutRecords.newBuilder()
                                .setPartition(1)
                                .setBaseOffset(1)
                                .setRecordCount(2))
                        .build(),
                past);
        queue.awaitValues(queue.name(), "a", "b", "c");
    }

    /// Returns numbered values that need several batches of 2,000 bytes.
    private static String[] many(String prefix) {
        return IntStream.range(0, 50)
                .mapToObj(number -> prefix + number + "-".repeat(100))
                .toArray(String[]::new);
    }

    /// Checks that the answer's entries name the offsets of exactly these values, in their order.
    private static void assertStoredAt(SomeQueue queue, List<PutRecords> batches, String... values) {
        var offsets = batches.stream()
                .flatMap(batch -> LongStream.range(0, batch.getRecordCount()).mapToObj(i -> batch.getBaseOffset() + i))
                .toList();
        assertTrue(batches.size() > 1, batches::toString);
        var records = queue.awaitValues(queue.name(), values);
        assertEquals(offsets, records.stream().map(ConsumedRecord::getOffset).toList());
        assertEquals(
                List.of(values),
                records.stream().map(record -> record.getValue().toStringUtf8()).toList());
    }

    @Test
    void aLargePutIsSplitWithOrWithoutAnId() {
        var plain = queue("split");
        plain.alterTopic(plain.name(), "max.message.bytes", "2000");
        assertStoredAt(
                plain, plain.put(plain.request(0, many("a")).setPartition(1)).getRecordsList(), many("a"));

        var queue = queue("split-once");
        queue.alterTopic(queue.name(), "max.message.bytes", "2000");
        var request = queue.request(0, many("b")).setRequestId(Uuids.bytes(UUID.randomUUID()));
        var first = queue.put(request);
        assertEquals(first.toBuilder().setRepeated(true).build(), queue.put(request));
        assertStoredAt(queue, first.getRecordsList(), many("b"));
    }

    @Test
    void aLargeWriteIsSplitAndStaysAtomic() {
        var queue = queue("split-write");
        queue.alterTopic(queue.name(), "max.message.bytes", "2000");
        var records = TopicRecords.newBuilder().setTopic(queue.name()).setPartition(2);
        Stream.of(many("a")).forEach(value -> records.addRecords(SomeQueue.record(value)));
        // This record passes the check of its own size, so its batch is refused only after the others were appended.
        var spoiled = WriteRequest.newBuilder()
                .setRequestId(Uuids.bytes(UUID.randomUUID()))
                .addRecords(records.clone().addRecords(SomeQueue.record("x".repeat(1_950))));
        assertEquals(ErrorReason.ERROR_REASON_BATCH_TOO_LARGE, refusal(() -> queue.write(spoiled)));

        var request = WriteRequest.newBuilder()
                .setRequestId(Uuids.bytes(UUID.randomUUID()))
                .addRecords(records);
        var first = queue.write(request).getRecordsList();
        assertEquals(first, queue.write(request).getRecordsList());
        assertTrue(first.getFirst().getBaseOffset() > 0, first::toString);
        var batches = first.stream()
                .map(batch -> PutRecords.newBuilder()
                        .setBaseOffset(batch.getBaseOffset())
                        .setRecordCount(batch.getRecordCount())
                        .build())
                .toList();
        assertStoredAt(queue, batches, many("a"));
    }

    @Test
    void aDelayedJobArrivesOnceAndWhole() {
        var queue = queue("later");
        queue.put(queue.request(MONTH_MILLIS, "next", "month"));
        var sent = SomeQueue.record("soon")
                .setKey(ByteString.copyFromUtf8("key"))
                .setTimestamp(Timestamps.fromMillis(1))
                .addHeaders(Header.newBuilder().setKey("no value"));
        var request = queue.request(1_300).addRecords(sent).setRequestId(Uuids.bytes(UUID.randomUUID()));
        long earliestMillis = System.currentTimeMillis() + 1_300;
        long dueMillis = Timestamps.toMillis(queue.put(request).getDueTime());
        assertTrue(queue.put(request).getRepeated());
        assertEquals(ErrorReason.ERROR_REASON_REQUEST_ID_REUSED, refusal(() -> queue.put(request.setPartition(0))));

        var job = queue.take(1).getFirst().getRecord();
        assertTrue(earliestMillis <= dueMillis && dueMillis <= Timestamps.toMillis(job.getTimestamp()));
        assertEquals(sent.getKey(), job.getKey());
        assertEquals(sent.getHeadersList(), job.getHeadersList());
        queue.awaitFigures(figures -> figures.getDelayed() == 2);
        queue.awaitValues(queue.name(), "soon");
    }

    @Test
    void badPutsAreRefused() {
        var queue = queue("bad");
        for (var request : List.of(
                queue.request(1),
                queue.request(-1_000, "a"),
                queue.request(13 * MONTH_MILLIS, "a"),
                queue.request(0, "a").setDueTime(Timestamp.newBuilder().setSeconds(Long.MAX_VALUE)),
                queue.request(1, "a").setRequestId(ByteString.copyFromUtf8("short")))) {
            assertEquals(ErrorReason.ERROR_REASON_INVALID_REQUEST, refusal(() -> queue.put(request)));
        }
        assertEquals(
                ErrorReason.ERROR_REASON_UNKNOWN_TOPIC,
                refusal(() -> queue.put(queue.request(1, "a").setTopic("absent"))));
        assertEquals(
                ErrorReason.ERROR_REASON_UNKNOWN_PARTITION,
                refusal(() -> queue.put(queue.request(1, "a").setPartition(3))));
        assertEquals(
                ErrorReason.ERROR_REASON_RECORD_TOO_LARGE,
                refusal(() -> queue.put(queue.request(1, "a", "b".repeat(2 << 20)))));
        queue.alterTopic(queue.name(), "cleanup.policy", "compact");
        assertEquals(
                ErrorReason.ERROR_REASON_INVALID_RECORD,
                refusal(() -> queue.put(queue.request(MONTH_MILLIS, "no key"))));
    }

    @Test
    void clientsCannotChangeDelayedRecords() {
        var queue = queue("guarded");
        queue.put(queue.request(MONTH_MILLIS, "a"));
        var admin = queue.node().admin();
        var internal = ServerProblems.internalTopic(InternalTopics.DELAYED).getReason();
        for (int step = 0; step < 3; step++) {
            int partition = step;
            assertEquals(internal, refusal(() -> queue.node().append(InternalTopics.DELAYED, partition, "forged")));
        }
        assertEquals(
                internal, refusal(() -> queue.put(queue.request(1, "forged").setTopic(InternalTopics.DELAYED))));
        assertEquals(
                internal, refusal(() -> admin.alterTopic(configRequest(InternalTopics.DELAYED, "retention.ms", "1"))));
        var deletion = DeleteRecordsRequest.newBuilder()
                .addPartitions(DeleteRecordsPartition.newBuilder()
                        .setTopic(InternalTopics.DELAYED)
                        .setOffset(0));
        assertEquals(
                internal,
                admin.deleteRecords(deletion.build()).getResults(0).getProblem().getReason());
    }

    @Test
    void ofRacingWritesWithOneReceiptOnlyOneCommits() {
        var queue = queue("race");
        queue.put(queue.request(0, "job"));
        var jobs = queue.take(1);
        var winners = new ConcurrentLinkedQueue<WriteRequest.Builder>();
        try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            for (int i = 0; i < 4; i++) {
                var request = queue.finishing(jobs, "result");
                var _ = threads.submit(() -> {
                    queue.write(request);
                    winners.add(request);
                });
            }
        }
        assertEquals(1, winners.size());
        assertTrue(queue.write(winners.remove()).getRepeated());
        queue.awaitFigures(figures -> figures.getDone() == 1 && figures.getLeased() == 0);
        assertEquals(ErrorReason.ERROR_REASON_STALE_RECEIPT, refusal(() -> queue.write(queue.finishing(jobs, "late"))));
        queue.awaitValues(queue.results(), "result");
    }

    @Test
    void aWriteThatFailsSettlesNothing() {
        var queue = queue("atomic");
        queue.put(queue.request(0, "a", "b"));
        var jobs = queue.take(2);
        queue.settle(jobs.subList(0, 1), JobOutcome.JOB_OUTCOME_RETRY, "");
        var current = List.of(queue.take(1).getFirst(), jobs.getLast());
        assertEquals(
                ErrorReason.ERROR_REASON_STALE_RECEIPT, refusal(() -> queue.write(queue.finishing(jobs, "stale"))));
        assertEquals(
                ErrorReason.ERROR_REASON_RECORD_TOO_LARGE,
                refusal(() -> queue.write(queue.finishing(current, "x".repeat(2 << 20)))));
        var foreign = queue.finishing(current, "foreign");
        foreign.getReceiptsBuilder().setQueue("another");
        assertEquals(ErrorReason.ERROR_REASON_INVALID_RECEIPT, refusal(() -> queue.write(foreign)));
        var damaged = queue.finishing(current, "damaged");
        damaged.getReceiptsBuilder().addDone(jobs.getFirst().getReceipt().substring(1));
        assertEquals(ErrorReason.ERROR_REASON_INVALID_RECEIPT, refusal(() -> queue.write(damaged)));
        assertEquals(
                ErrorReason.ERROR_REASON_INVALID_REQUEST,
                refusal(() -> queue.write(queue.finishing(List.of(), "none"))));

        queue.awaitFigures(figures -> figures.getLeased() == 2 && figures.getPending() == 0);
        queue.write(queue.finishing(current, "both"));
        queue.awaitFigures(figures -> figures.getDone() == 2);
        queue.awaitValues(queue.results(), "both");
    }

    @Test
    void aDeadLetterKeepsItsOriginThroughKicks() {
        var queue = queue("dead");
        var sent = SomeQueue.record("job")
                .setTimestamp(Timestamps.fromMillis(System.currentTimeMillis() - 5_000))
                .addHeaders(Header.newBuilder().setKey("own"))
                .addHeaders(Header.newBuilder().setKey("weirlog.dead.topic"));
        queue.put(queue.request(0).setPartition(2).addRecords(sent));
        queue.settle(queue.take(1), JobOutcome.JOB_OUTCOME_RETRY, "first");
        queue.settle(queue.take(1), JobOutcome.JOB_OUTCOME_RETRY, "second");
        var origin = "own= topic=%s partition=2 offset=0 timestamp=%d queue=%s"
                .formatted(queue.name(), Timestamps.toMillis(sent.getTimestamp()), queue.name());
        assertEquals(
                origin + " attempts=2 cause=attempts-exhausted reason=second",
                headers(queue.awaitValues(queue.deadTopic(), "job").getLast()));

        queue.awaitFigures(figures -> figures.getDead() == 1 && figures.getDying() == 0);
        assertEquals(1, queue.kick(0));
        queue.settle(queue.take(1), JobOutcome.JOB_OUTCOME_BURY, "hopeless");
        assertEquals(
                origin + " attempts=1 cause=buried reason=hopeless",
                headers(queue.awaitValues(queue.deadTopic(), "job", "job").getLast()));

        queue.awaitFigures(figures -> figures.getDead() == 2 && figures.getDying() == 0);
        assertEquals(1, queue.kick(5));
        queue.settle(queue.take(1), JobOutcome.JOB_OUTCOME_DONE, "");
        assertEquals(0, queue.kick(0));
        queue.awaitValues(queue.name(), "job");
    }

    @Test
    void aLetterThatIsTooLargeHoldsUpNoOther() {
        var queue = queue("large");
        queue.alterTopic(queue.deadTopic(), "max.message.bytes", "2000");
        var incompressible = new BigInteger(40_000, new Random(1)).toString(36);
        var compressible = "z".repeat(8_000);
        queue.put(queue.request(0, incompressible, compressible, "a", "b", "c", "d", "e"));
        queue.settle(queue.take(7), JobOutcome.JOB_OUTCOME_BURY, "");
        queue.awaitValues(queue.deadTopic(), compressible, "a", "b", "c", "d", "e");
        queue.awaitFigures(figures -> figures.getDead() == 6 && figures.getDying() == 1);
        queue.calls().delete();
    }

    @Test
    void eachLeaderAllowsForTheHeadersOfALetterButNotForAClient() {
        var queue = queue("headers");
        queue.alterTopic(queue.deadTopic(), "max.message.bytes", "2000");
        var noise = new byte[2000];
        new Random(1).nextBytes(noise);
        for (int partition = 0; partition < SomeQueue.PARTITIONS; partition++) {
            var put = queue.request(0).setPartition(partition);
            // The job fills a batch exactly.
            put.addRecordsBuilder().setValue(ByteString.copyFrom(noise, 0, 1930));
            queue.put(put);
            put.getRecordsBuilder(0).setValue(ByteString.copyFrom(noise));
            assertEquals(
                    ErrorReason.ERROR_REASON_RECORD_TOO_LARGE,
                    refusal(() -> queue.put(put.setTopic(queue.deadTopic()))));
        }
        queue.settle(queue.take(SomeQueue.PARTITIONS), JobOutcome.JOB_OUTCOME_BURY, "");
        queue.awaitFigures(figures -> figures.getDead() == SomeQueue.PARTITIONS);
    }

    private static String headers(ConsumedRecord letter) {
        return letter.getHeadersList().stream()
                .map(header -> header.getKey().replace("weirlog.dead.", "") + "="
                        + header.getValue().toStringUtf8())
                .collect(Collectors.joining(" "));
    }
}
