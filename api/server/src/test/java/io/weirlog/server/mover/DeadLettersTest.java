package io.weirlog.server.mover;

import static io.weirlog.fixture.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.grpc.StatusRuntimeException;
import io.weirlog.client.Finding;
import io.weirlog.client.PartitionRef;
import io.weirlog.server.fixture.Shared;
import io.weirlog.server.fixture.TestNode;
import io.weirlog.server.fixture.TestQueue;
import io.weirlog.v1.AlterQueueRequest;
import io.weirlog.v1.ControlQueueRequest;
import io.weirlog.v1.ErrorReason;
import io.weirlog.v1.Header;
import io.weirlog.v1.Job;
import io.weirlog.v1.JobOutcome;
import io.weirlog.v1.LetterObstacle;
import io.weirlog.v1.PutRequest;
import io.weirlog.v1.QueueSettings;
import io.weirlog.wire.Problems;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/// Kicks and copies of dead letters when the dead topic is trimmed, replaced, full or too strict.
@Timeout(60)
class DeadLettersTest {
    @RegisterExtension
    static final Shared<TestNode> SHARED = Shared.node();

    private static SomeQueue queue(String name) {
        return SomeQueue.create(SHARED.get(), SHARED.name(name));
    }

    private static void bury(SomeQueue queue, List<Job> jobs) {
        long dead = queue.calls().figures().getDead();
        queue.settle(jobs, JobOutcome.JOB_OUTCOME_BURY, "");
        queue.awaitFigures(figures -> figures.getDead() == dead + jobs.size());
    }

    private static void putAndBury(SomeQueue queue, int partition, String... values) {
        queue.put(queue.request(0, values).setPartition(partition));
        bury(queue, queue.take(values.length));
    }

    private static void deleteLetters(SomeQueue queue, long before) {
        queue.node().client().admin().deleteRecords(Map.of(new PartitionRef(queue.deadTopic(), 0), before));
    }

    private static List<Finding> findings(SomeQueue queue) {
        return queue.node().client().admin().explain().queue(queue.name()).findings();
    }

    private static void awaitCause(SomeQueue queue, String part) {
        await(
                () -> findings(queue).toString(),
                () -> findings(queue).stream().anyMatch(one -> one.cause().contains(part)));
    }

    private static PutRequest.Builder noise(SomeQueue queue, int size) {
        var bytes = new byte[size];
        new Random(size).nextBytes(bytes);
        var request = queue.request(0).setPartition(0);
        request.addRecordsBuilder().setValue(ByteString.copyFrom(bytes));
        return request;
    }

    @Test
    void aKickLeavesOutDeletedLetters() {
        var queue = queue("trimmed");
        putAndBury(queue, 0, "a", "b", "c");
        deleteLetters(queue, 2);
        assertEquals(1, queue.kick(0));
        assertEquals(List.of("c"), TestQueue.texts(queue.take(1)));
        awaitCause(queue, "removed them from the dead topic");
        assertEquals(2, queue.node().client().queues().status(queue.name()).deletedLetters());
    }

    @Test
    @Tag("slow")
    void aJobThatDiesAgainWaitsForTheNextKick() {
        var queue = queue("again");
        putAndBury(queue, 0, "bad");
        putAndBury(queue, 1, "a", "b", "c", "d");
        assertEquals(5, queue.kick(0));
        var ran = new ArrayList<String>();
        while (ran.size() < 5) {
            var job = queue.take(1);
            ran.addAll(TestQueue.texts(job));
            bury(queue, job);
        }
        assertEquals(List.of("a", "b", "bad", "c", "d"), ran.stream().sorted().toList());
        assertEquals(0, queue.calls().figures().getReady());
    }

    @Test
    void lettersOutlastTheUnsettingOfTheirTopic() {
        var queue = queue("unset");
        putAndBury(queue, 0, "a", "b", "c");
        assertEquals(1, queue.kick(1));
        queue.settle(queue.take(1), JobOutcome.JOB_OUTCOME_DONE, "");
        for (var topic : List.of("", queue.deadTopic())) {
            queue.calls()
                    .alter(AlterQueueRequest.newBuilder()
                            .setSettings(QueueSettings.newBuilder().setDeadTopic(topic)));
        }
        assertEquals(2, queue.kick(0));
        assertEquals(List.of("b", "c"), TestQueue.texts(queue.take(2)));
    }

    @Test
    void aRedriveReturnsJobsAsTheyWerePutAndOnlyToTheQueuesTopics() {
        var queue = queue("redrive");
        var own = Header.newBuilder().setKey("own").build();
        queue.put(queue.request(0)
                .setPartition(2)
                .addRecords(SomeQueue.record("job").addHeaders(own)));
        bury(queue, queue.take(1));
        var foreign = SomeQueue.record("foreign");
        Map.of("queue", queue.name(), "topic", queue.results())
                .forEach((name, value) -> foreign.addHeadersBuilder()
                        .setKey("weirlog.dead." + name)
                        .setValue(ByteString.copyFromUtf8(value)));
        queue.put(queue.request(0).setTopic(queue.deadTopic()).addRecords(foreign));

        var redrive = ControlQueueRequest.newBuilder()
                .setQueue(queue.name())
                .setRedrive(ControlQueueRequest.Redrive.getDefaultInstance());
        assertEquals(2, queue.calls().stub().controlQueue(redrive.build()).getJobs());
        var job = queue.take(1).getFirst();
        assertEquals(
                List.of(queue.name(), 2, List.of(own)),
                List.of(job.getTopic(), job.getPartition(), job.getRecord().getHeadersList()));
        awaitCause(queue, "no topic of the queue");
        assertEquals(List.of(), queue.committed(queue.results()));
        queue.calls().delete();
    }

    @Test
    void theLargestJobFitsItsLetter() {
        var queue = queue("largest");
        queue.put(noise(queue, 1_048_400));
        bury(queue, queue.take(1));
        assertEquals(1, queue.kick(0));
        assertEquals(1_048_400, queue.take(1).getFirst().getRecord().getValue().size());
    }

    @Test
    void explainNamesWhyJobsStayDyingAndAdvisesNoKick() {
        var queue = queue("strict");
        queue.alterTopic(queue.deadTopic(), "max.message.bytes", "2000");
        queue.put(noise(queue, 9000));
        queue.settle(queue.take(1), JobOutcome.JOB_OUTCOME_BURY, "");
        assertTrue(findings(queue).stream().noneMatch(one -> one.kind().equals("QUEUE_DEAD_JOBS")));
        awaitCause(queue, "max.message.bytes");

        queue.node().client().admin().deleteTopic(queue.deadTopic());
        queue.put(queue.request(0, "a", "b"));
        queue.settle(queue.take(1), JobOutcome.JOB_OUTCOME_BURY, "");
        awaitCause(queue, "does not exist");
        assertEquals(List.of("b"), TestQueue.texts(queue.take(1)));
        assertEquals(2, queue.calls().figures().getDying());
        queue.calls().delete();
    }

    @Test
    @Tag("slow")
    void aLetterPassesAFullQuotaThatOnlyItsQueueCanFree() {
        var queue = queue("quota");
        queue.alterTopic(queue.name(), "retention.queue", queue.name());
        queue.put(queue.request(0, "first").setPartition(0));
        fillQuota(queue);
        bury(queue, queue.take(1));
        queue.awaitValues(queue.deadTopic(), "first");
        queue.settle(queue.take(1), JobOutcome.JOB_OUTCOME_DONE, "");
        await(() -> !isFull(queue));
    }

    @Test
    @Tag("slow")
    void lettersFromOutsideAQuotaWaitAtTwiceItsSize() {
        var queue = queue("outside");
        queue.alterTopic(queue.name(), "retention.queue", queue.name());
        queue.put(noise(queue, 900_000).setTopic(queue.deadTopic()));
        limit(queue, queue.name() + ".");
        queue.put(queue.request(0, "job"));
        queue.settle(queue.take(1), JobOutcome.JOB_OUTCOME_BURY, "");
        assertEquals(LetterObstacle.Kind.KIND_FULL, obstacle(queue));
        queue.calls().delete();
    }

    @Test
    @Tag("slow")
    void aJobWithoutAKeyWaitsWhileTheDeadTopicIsCompacted() {
        var queue = queue("compacted");
        queue.alterTopic(queue.deadTopic(), "cleanup.policy", "compact");
        queue.put(queue.request(0, "job"));
        queue.settle(queue.take(1), JobOutcome.JOB_OUTCOME_BURY, "");
        assertEquals(LetterObstacle.Kind.KIND_KEY_REQUIRED, obstacle(queue));
        awaitCause(queue, "has no key");
        queue.alterTopic(queue.deadTopic(), "cleanup.policy", "delete");
        queue.awaitFigures(figures -> figures.getDead() == 1);
        assertEquals(List.of(), queue.calls().describe().getLetterObstaclesList());
    }

    private static LetterObstacle.Kind obstacle(SomeQueue queue) {
        queue.awaitFigures(
                figures -> figures.getDead() > 0 || queue.calls().describe().getLetterObstaclesCount() > 0);
        assertEquals(1, queue.calls().figures().getDying());
        return queue.calls().describe().getLetterObstacles(0).getKind();
    }

    @Test
    @Tag("slow")
    void otherLettersWaitAtTwiceTheQuota() {
        var queue = SomeQueue.create(
                SHARED.get(), SHARED.name("overfull"), TestQueue.settings().setHold(false));
        fillQuota(queue);
        queue.settle(queue.take(1), JobOutcome.JOB_OUTCOME_BURY, "");
        awaitCause(queue, "quota");
        assertEquals(1, queue.calls().figures().getDying());
        queue.calls().delete();
    }

    private static void fillQuota(SomeQueue queue) {
        queue.put(noise(queue, 900_000));
        limit(queue, queue.name());
    }

    private static void limit(SomeQueue queue, String prefix) {
        queue.node().limitStoredBytes(prefix, 100_000);
        await(() -> isFull(queue));
    }

    private static boolean isFull(SomeQueue queue) {
        try {
            queue.put(queue.request(0, "probe").setTopic(queue.results()));
            return false;
        } catch (StatusRuntimeException e) {
            assertEquals(
                    ErrorReason.ERROR_REASON_QUOTA_FULL,
                    Problems.fromThrowable(e).getReason());
            return true;
        }
    }
}
