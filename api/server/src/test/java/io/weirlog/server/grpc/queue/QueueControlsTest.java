package io.weirlog.server.grpc.queue;

import static io.weirlog.fixture.Await.await;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.file.StandardOpenOption.WRITE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.TextFormat;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.weirlog.server.ProtoTimes;
import io.weirlog.server.fixture.Shared;
import io.weirlog.server.fixture.TestNode;
import io.weirlog.server.fixture.TestQueue;
import io.weirlog.v1.AlterQueueRequest;
import io.weirlog.v1.CheckHealthRequest;
import io.weirlog.v1.ClusterServiceGrpc;
import io.weirlog.v1.ControlQueueRequest;
import io.weirlog.v1.CreateQueueRequest;
import io.weirlog.v1.JobOutcome;
import io.weirlog.v1.QueuePosition;
import io.weirlog.v1.QueueSettings;
import io.weirlog.v1.SeekQueueRequest;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// An operator's actions, the defaults and the books, over gRPC on one node.
@Timeout(120)
class QueueControlsTest {
    @RegisterExtension
    static final Shared<TestNode> SHARED = Shared.node();

    private final TestNode node = SHARED.get();

    private TestQueue withFourJobs(String name) {
        return TestQueue.withJobs(node, SHARED.name(name), "a", "b", "c", "d");
    }

    private TestQueue withThreeWaiting(String name) {
        var queue = withFourJobs(name).create(TestQueue.settings().setBackoff(ProtoTimes.duration(3_600_000)));
        queue.settle(JobOutcome.JOB_OUTCOME_RETRY, queue.take(3));
        return queue;
    }

    private static long control(TestQueue queue, Consumer<ControlQueueRequest.Builder> action) {
        var request = ControlQueueRequest.newBuilder().setQueue(queue.name());
        action.accept(request);
        return queue.stub().controlQueue(request.build()).getJobs();
    }

    private static QueuePosition.Builder job(TestQueue queue, long offset) {
        return QueuePosition.newBuilder().setTopic(queue.name()).setOffset(offset);
    }

    /// A report names no queue if their listing takes more than two seconds.
    private boolean healthNames(String what, TestQueue queue) {
        return ClusterServiceGrpc.newBlockingStub(node.channel)
                .checkHealth(CheckHealthRequest.getDefaultInstance())
                .getNoticesList()
                .stream()
                .anyMatch(notice -> notice.contains(what) && notice.contains(queue.name()));
    }

    @Test
    void aPauseStopsLeasesButNoSettlements() {
        var queue = withFourJobs("pause").create(TestQueue.settings());
        var running = queue.takeOne();
        control(queue, request -> request.setPause(ControlQueueRequest.Pause.getDefaultInstance()));
        queue.alter(
                AlterQueueRequest.newBuilder().setSettings(TestQueue.settings().setMaxAttempts(9)));
        assertEquals(List.of(), queue.poll());
        assertEquals(List.of(), queue.done(running));
        await(() -> healthNames("paused", queue));
        var waiting = CompletableFuture.supplyAsync(() -> queue.take(3), Thread::startVirtualThread);
        queue.awaitIdleWorkers(1);
        control(queue, request -> request.setResume(ControlQueueRequest.Resume.getDefaultInstance()));
        assertEquals(List.of("b", "c", "d"), TestQueue.texts(waiting.join()));
    }

    @Test
    void jobsAreDroppedAndRetriedByOffset() {
        var queue = withThreeWaiting("single");
        assertEquals(1, control(queue, request -> request.setDropJob(job(queue, 3))));
        assertEquals(1, control(queue, request -> request.setRetryJob(job(queue, 1))));
        assertEquals(List.of("b"), TestQueue.texts(queue.poll()));
        assertEquals(
                2, control(queue, request -> request.setRetryAll(ControlQueueRequest.RetryAll.getDefaultInstance())));
        assertEquals(List.of("a", "c"), TestQueue.texts(queue.poll()));
        assertEquals(1, queue.figures().getGoneBy().getOperator());
        for (var wrong : List.of(
                job(queue, -1),
                job(queue, 4),
                job(queue, 0).setPartition(1),
                job(queue, 0).clearTopic())) {
            var refusal = assertThrows(
                    StatusRuntimeException.class, () -> control(queue, request -> request.setDropJob(wrong)));
            assertEquals(Status.Code.INVALID_ARGUMENT, refusal.getStatus().getCode());
        }
    }

    /// An ordered queue needs the keys, so a damaged batch is not even offered.
    @Test
    @Tag("slow")
    void theJobsOfADamagedBatchCanBeDropped(@TempDir Path folder) throws Exception {
        try (var own = TestNode.start(folder)) {
            own.create("mail", 1);
            own.append("mail", 0, "fragile", "neighbour");
            own.append("mail", 0, "sound");
            try (var files = Files.find(folder, 9, (file, _) -> file.toString().endsWith(".log"))) {
                for (var file : files.toList()) {
                    var text = Files.readString(file, ISO_8859_1);
                    if (text.contains("fragile")) {
                        Files.writeString(file, text.replace("fragile", "damaged"), ISO_8859_1, WRITE);
                    }
                }
            }
            var queue = new TestQueue(own.channel, "mail")
                    .create(TestQueue.settings().setOrderByKey(true));
            await(() -> queue.describe().getPartitions(0).hasProblem());
            assertEquals(1, control(queue, request -> request.setDropJob(job(queue, 1))));
            assertEquals(1, control(queue, request -> request.setDropJob(job(queue, 0))));
            assertEquals(List.of("sound"), TestQueue.texts(queue.take(1)));
            assertEquals(2, queue.figures().getGoneBy().getOperator());
        }
    }

    @Test
    void aSeekShowsAndCountsWhatItDrops() {
        var queue = withThreeWaiting("seek");
        var seek = SeekQueueRequest.newBuilder().setQueue(queue.name()).setValidateOnly(true);
        seek.addSeeksBuilder().getPositionBuilder().setOffset(4);
        assertEquals(4, queue.stub().seekQueue(seek.build()).getDroppedJobs());
        assertEquals(0, queue.figures().getGone());
        queue.stub().seekQueue(seek.setValidateOnly(false).build());
        node.append(queue.name(), 0, "e");
        var jobs = queue.figures();
        assertEquals(
                List.of(5L, 1L, 4L, 4L),
                List.of(
                        jobs.getPut(),
                        jobs.getReady(),
                        jobs.getGone(),
                        jobs.getGoneBy().getSeek()));
    }

    @Test
    void aQueueThatDropsItsDeadJobsIsNamed() {
        // A notice names the first queues in alphabetical order, and other tests share the node.
        var topic = withFourJobs("plain").name();
        var queue = new TestQueue(node.channel, "0-" + topic);
        var request = CreateQueueRequest.newBuilder().setQueue(queue.name());
        request.addTopicsBuilder().setTopic(topic);
        request.getSettingsBuilder().setDeadTopic("");
        assertTrue(queue.stub().createQueue(request.build()).getWarnings(0).contains("no dead topic"));
        await(() -> healthNames("without a dead topic", queue));
        queue.alter(AlterQueueRequest.newBuilder()
                .setSettings(QueueSettings.newBuilder()
                        .setDeadTopic(withFourJobs("letters").name())));
        assertFalse(healthNames("without a dead topic", queue));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            ''                           | 300 attempts, 5 crashes, up to 60 s, jitter true
            backoff {seconds: 2}         | 300 attempts, 5 crashes, up to 60 s, jitter true
            backoff {seconds: 3600}      | 300 attempts, 5 crashes, up to 3600 s, jitter true
            max_backoff {seconds: 9}     | 300 attempts, 5 crashes, up to 9 s, jitter true
            max_attempts: 7              | 7 attempts, 5 crashes, up to 60 s, jitter true
            max_crashes: 0 jitter: false | 300 attempts, 0 crashes, up to 60 s, jitter false
            """)
    void aSettingChangesNoOtherDefault(String text, String expected) throws Exception {
        var given = TextFormat.parse(text, QueueSettings.class);
        assertEquals(expected, retries(withFourJobs("created" + text.hashCode()).create(given.toBuilder())));
        var altered = withFourJobs("altered" + text.hashCode()).create(QueueSettings.newBuilder());
        altered.alter(AlterQueueRequest.newBuilder().setSettings(given));
        assertEquals(expected, retries(altered));
    }

    private static String retries(TestQueue queue) {
        var settings = queue.describe().getSettings();
        return "%d attempts, %d crashes, up to %d s, jitter %b"
                .formatted(
                        settings.getMaxAttempts(),
                        settings.getMaxCrashes(),
                        settings.getMaxBackoff().getSeconds(),
                        settings.getJitter());
    }
}
