package io.weirlog.server.grpc.queue;

import static io.weirlog.fixture.Await.await;
import static io.weirlog.server.fixture.SomeRequests.batchAppend;
import static io.weirlog.server.fixture.TestWorker.credit;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.weirlog.client.JobResult;
import io.weirlog.client.WorkerOptions;
import io.weirlog.record.Compression;
import io.weirlog.record.RecordBatch;
import io.weirlog.server.fixture.Shared;
import io.weirlog.server.fixture.TestNode;
import io.weirlog.server.fixture.TestQueue;
import io.weirlog.server.fixture.TestWorker;
import io.weirlog.v1.AlterQueueRequest;
import io.weirlog.v1.ErrorReason;
import io.weirlog.v1.Job;
import io.weirlog.v1.JobOutcome;
import io.weirlog.v1.QueueSettings;
import io.weirlog.v1.ReceiptRange;
import io.weirlog.v1.RefusedReceipt;
import io.weirlog.v1.WorkRange;
import io.weirlog.v1.WorkResponse;
import io.weirlog.v1.WorkUpdate;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/// Work streams whose clients accept stored batches.
@Timeout(120)
class WorkRangesTest {
    @RegisterExtension
    static final Shared<TestNode> SHARED = Shared.node();

    private static final int BATCH_JOBS = 30;
    private static final int JOBS = 4 * BATCH_JOBS;

    private final TestNode node = SHARED.get();

    private static String value(long offset) {
        return "job %01000d".formatted(offset);
    }

    private TestQueue queue(String name, Compression compression) {
        return queue(node, SHARED.name(name), compression);
    }

    private static TestQueue queue(TestNode node, String topic, Compression compression) {
        node.create(topic, 1);
        for (int from = 0; from < JOBS; from += BATCH_JOBS) {
            var values = IntStream.range(from, from + BATCH_JOBS)
                    .mapToObj(WorkRangesTest::value)
                    .toArray(String[]::new);
            node.producer().append(batchAppend(topic, 0, ByteString.copyFrom(TestNode.batch(compression, values))));
        }
        return new TestQueue(node.channel, topic).create(TestQueue.settings());
    }

    private static WorkResponse delivery(TestWorker worker) throws InterruptedException {
        return worker.responses.next(one -> one.hasJobs() || one.getRangesCount() > 0);
    }

    @Test
    void rangesAreSettledTogetherAndRefusedByJob() throws Exception {
        var queue = queue("ranges", Compression.NONE);
        queue.take(10);
        try (var worker = new TestWorker(queue, credit(70).setMaxRangeBytes(1 << 20))) {
            var ranges = delivery(worker).getRangesList();
            assertEquals(
                    70,
                    ranges.stream()
                            .mapToInt(range -> range.getReceipts().getCount())
                            .sum());
            var first = ranges.getFirst();
            assertEquals(10, first.getBaseOffset());
            assertEquals(
                    0,
                    RecordBatch.parse(first.getBatches().asReadOnlyByteBuffer()).baseOffset());

            var lost = first.getReceipts().getFirst();
            queue.settle(
                    JobOutcome.JOB_OUTCOME_RELEASE,
                    List.of(Job.newBuilder().setReceipt(lost).build()));
            assertEquals(10, queue.takeOne().getRecord().getOffset());
            worker.send(WorkUpdate.newBuilder()
                    .addAllDoneRanges(
                            ranges.stream().map(WorkRange::getReceipts).toList()));
            assertEquals(
                    List.of(lost),
                    worker.settled().getRefusedList().stream()
                            .map(RefusedReceipt::getReceipt)
                            .toList());
            assertEquals(69, queue.figures().getDone());
        }
    }

    @Test
    void aWorkerThatResumesKeepsTheRangesThatItHasReceived() throws InterruptedException {
        var queue = queue("resumed", Compression.NONE);
        try (var first = new TestWorker(queue, credit(70).setMaxRangeBytes(1 << 20))) {
            var received = delivery(first);
            assertTrue(received.getRangesCount() > 0);
            assertEquals(16, received.getResumeToken().size());
            try (var second = new TestWorker(queue, credit(1).setResumeToken(received.getResumeToken()))) {
                assertEquals(70, second.jobs().getFirst().getRecord().getOffset());
            }
        }
    }

    @Test
    void jobsComeSinglyIfBatchesAreUnwantedTooLargeOrCompressed() throws InterruptedException {
        var plain = queue("plain", Compression.NONE);
        try (var released = new TestWorker(plain, credit(60));
                var small = new TestWorker(plain, credit(60).setMaxRangeBytes(40_000));
                var packed = new TestWorker(
                        queue("packed", Compression.GZIP), credit(60).setMaxRangeBytes(1 << 20))) {
            for (var worker : List.of(released, small, packed)) {
                assertEquals(60, delivery(worker).getJobs().getJobsCount());
            }
        }
    }

    @Test
    @Tag("slow")
    void aDamagedBatchIsNotSent(@TempDir Path folder) throws Exception {
        try (var own = TestNode.start(folder)) {
            var queue = queue(own, "damaged", Compression.NONE);
            // The leader offers all four batches before the damage.
            queue.settle(JobOutcome.JOB_OUTCOME_RELEASE, queue.take(JOBS));
            try (var files = Files.walk(folder)) {
                var segment = files.filter(file -> file.toString().matches(".*/damaged-[^/]*/.*\\.log"))
                        .findFirst()
                        .orElseThrow();
                try (var channel = FileChannel.open(segment, StandardOpenOption.WRITE)) {
                    channel.write(ByteBuffer.wrap(new byte[] {'x'}), 45_000);
                }
            }
            try (var worker = new TestWorker(queue, credit(JOBS).setMaxRangeBytes(1 << 20))) {
                assertEquals(BATCH_JOBS, delivery(worker).getJobs().getJobsCount());
            }
        }
    }

    @Test
    @Tag("slow")
    void overlappingUpdatesAreConfirmedInOrder() throws InterruptedException {
        var queue = queue("order", Compression.NONE);
        try (var worker = new TestWorker(queue, credit(60))) {
            long id = 0;
            for (var job : worker.jobs()) {
                worker.send(WorkUpdate.newBuilder()
                        .setUpdateId(++id)
                        .addDone(job.getReceipt())
                        .setCredit(id % 3 == 0 ? 3 : 0));
            }
            for (long confirmed = 0; confirmed < id; ) {
                long next = worker.settled().getUpdateId();
                assertTrue(next > confirmed && queue.figures().getDone() >= next);
                confirmed = next;
            }
            await(() -> queue.figures().getLeased() == 60);
        }
    }

    @Test
    void anInvalidCountEndsTheStream() throws InterruptedException {
        var queue = queue("counts", Compression.NONE);
        for (int count : List.of(0, -1, 5_001, Integer.MAX_VALUE)) {
            try (var worker = new TestWorker(queue, credit(0))) {
                var range = ReceiptRange.newBuilder().setCount(count);
                worker.send(WorkUpdate.newBuilder().addDoneRanges(range).addDoneRanges(range));
                assertEquals(
                        ErrorReason.ERROR_REASON_INVALID_REQUEST,
                        worker.responses.failure().getReason());
            }
        }
    }

    @Test
    void theJavaWorkerSettlesSingleJobsOfARange() {
        var queue = queue("java", Compression.NONE);
        // The copy of a dead job leases it again, which would make the worker's own result stale.
        queue.alter(AlterQueueRequest.newBuilder()
                .setSettings(QueueSettings.newBuilder().setDeadTopic("")));
        var runs = new ConcurrentLinkedQueue<String>();
        try (var worker = node.client()
                .worker(WorkerOptions.builder(queue.name()).prefetch(49).build(), job -> {
                    runs.add(job.text());
                    if (job.record().offset() == 33) {
                        node.client().queues().settle(job, JobResult.bury("at another call"));
                    }
                    return job.record().offset() == 7 && job.attempt() == 1
                            ? JobResult.retry("once")
                            : JobResult.done();
                })) {
            await(() -> worker.settled() == JOBS + 1);
        }
        assertEquals(
                IntStream.concat(IntStream.range(0, JOBS), IntStream.of(7))
                        .sorted()
                        .mapToObj(WorkRangesTest::value)
                        .toList(),
                runs.stream().sorted().toList());
        assertEquals(
                List.of(JOBS - 1L, 1L),
                List.of(queue.figures().getDone(), queue.figures().getDead()));
    }
}
