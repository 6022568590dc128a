package io.weirlog.server.grpc.plan;

import static io.weirlog.fixture.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.Message;
import io.grpc.StatusRuntimeException;
import io.weirlog.server.ProtoTimes;
import io.weirlog.server.fixture.Shared;
import io.weirlog.server.fixture.TestNode;
import io.weirlog.server.fixture.TestPlan;
import io.weirlog.server.fixture.TestQueue;
import io.weirlog.v1.AlterQueueRequest;
import io.weirlog.v1.CommittedOffset;
import io.weirlog.v1.ControlQueueRequest;
import io.weirlog.v1.CreateQueueRequest;
import io.weirlog.v1.DeleteGroupRequest;
import io.weirlog.v1.DeleteQueueRequest;
import io.weirlog.v1.FetchOffsetsRequest;
import io.weirlog.v1.JobOutcome;
import io.weirlog.v1.KickQueueRequest;
import io.weirlog.v1.OffsetResetResult;
import io.weirlog.v1.QueuePosition;
import io.weirlog.v1.SeekQueueRequest;
import io.weirlog.v1.SetOffsetsRequest;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/// The cluster changes between each plan for a group or a queue and its confirmation.
@Timeout(120)
class GroupPlansTest {
    @RegisterExtension
    static final Shared<TestNode> SHARED = Shared.node();

    private final TestNode node = SHARED.get();

    private TestPlan plan(Message.Builder request) {
        return TestPlan.of(node.channel, request);
    }

    private void assertRefused(String why, Message.Builder request) {
        var message =
                assertThrows(StatusRuntimeException.class, () -> plan(request)).getMessage();
        assertTrue(String.valueOf(message).contains(why), message);
    }

    /// The group has its topic's name.
    private static SetOffsetsRequest.Builder seek(String name, long offset) {
        var request = SetOffsetsRequest.newBuilder().setGroupId(name);
        request.addOffsetsBuilder().setTopic(name).getPositionBuilder().setOffset(offset);
        return request;
    }

    private String topic(String name, int partitions) {
        var topic = SHARED.name(name);
        node.create(topic, partitions);
        node.append(topic, 0, "a", "b", "c", "d", "e");
        return topic;
    }

    private List<Long> offsets(String group) {
        var request = FetchOffsetsRequest.newBuilder().setGroupId(group).build();
        return node.groups().fetchOffsets(request).getOffsetsList().stream()
                .map(CommittedOffset::getNextOffset)
                .toList();
    }

    @Test
    void aSeekMovesToTheOffsetsThatItHasShown() {
        var name = topic("seek", 2);
        node.groups().setOffsets(seek(name, 0).build());
        var toEnd = seek(name, 0);
        toEnd.getOffsetsBuilder(0).getPositionBuilder().getLatestBuilder();
        var plan = plan(toEnd).says("skips 5 records", name + "-0 | 0 | 5");
        node.append(name, 0, "later");
        node.append(name, 1, "later");
        assertEquals("2 partitions moved.", plan.confirm().getReport());
        assertEquals(List.of(5L, 0L), offsets(name));

        var back = plan(seek(name, 0)).says("reads 5 records again");
        node.groups().setOffsets(seek(name, 1).build());
        back.stale().says("reads 2 records again");
        assertEquals(List.of(1L, 1L), offsets(name));
    }

    @Test
    void aSeekMovesAllPartitionsOrNone() {
        var name = topic("whole", 2);
        node.groups().setOffsets(seek(name, 0).build());
        assertRefused(name + "-1: offset 3 is outside", seek(name, 3));
        var results = node.groups().setOffsets(seek(name, 3).build()).getResultsList();
        assertTrue(results.stream().allMatch(OffsetResetResult::hasProblem), results::toString);
        assertEquals(List.of(0L, 0L), offsets(name));
    }

    @Test
    void aGroupIsCreatedOnlyOnceAndDeletedAsShown() {
        var name = topic("new", 1);
        var creation = plan(seek(name, 0).setOnlyNewGroup(true)).says("no offset yet");
        node.groups().setOffsets(seek(name, 2).build());
        assertThrows(StatusRuntimeException.class, creation::confirm);
        assertRefused("already exists", seek(name, 0).setOnlyNewGroup(true));
        assertEquals(List.of(2L), offsets(name));

        var deletion = plan(DeleteGroupRequest.newBuilder().setGroupId(name)).says("3 unread records");
        node.groups().setOffsets(seek(name, 4).build());
        deletion.stale().says(name + "-0 | 4").confirm();
        assertEquals(List.of(), offsets(name));
    }

    @Test
    void aQueueIsCreatedAsShown() {
        var queue = new TestQueue(node.channel, SHARED.name("created"));
        var request = CreateQueueRequest.newBuilder().setQueue(queue.name());
        request.getSettingsBuilder().setMaxAttempts(7);
        var tooLong = request.clone();
        tooLong.getSettingsBuilder().setLease(ProtoTimes.duration(13 * 3_600_000));
        assertRefused("the lease must be from 1ms to 12h, not 13h", tooLong);
        var plan = plan(request).says(queue.name() + ".dead is created", "1s to 1m", "7 attempts or 5 crashes");
        assertThrows(StatusRuntimeException.class, () -> node.describe(queue.name() + ".dead"));

        topic("created", 1);
        var second = plan.stale().says("has 5 records", "becomes a job at once");
        assertThrows(StatusRuntimeException.class, queue::describe);
        second.confirm();
        assertEquals(5, queue.describe().getSettings().getMaxCrashes());
        assertRefused("already exists", request);
    }

    private TestQueue queue(String name) {
        return new TestQueue(node.channel, topic(name, 1))
                .create(TestQueue.settings().setBackoff(ProtoTimes.duration(3_600_000)));
    }

    @Test
    void aQueueLosesNoMoreJobsThanWereShown() {
        var queue = queue("loss");
        var name = queue.name();
        var toEnd = SeekQueueRequest.newBuilder().setQueue(name);
        toEnd.addSeeksBuilder().getPositionBuilder().getLatestBuilder();
        var seek = plan(toEnd).says("up to 5 unfinished jobs");
        node.append(name, 0, "later");
        seek.confirm();
        assertEquals(List.of("later"), TestQueue.texts(queue.take(1)));

        var alter = AlterQueueRequest.newBuilder().setQueue(name);
        assertRefused(
                "no job is open", alter.clone().setSettings(TestQueue.settings().setOrderByKey(true)));
        var removal = plan(alter.addRemoveTopics(name)).says("of topic " + name + ": 1.");
        var deletion = plan(DeleteQueueRequest.newBuilder().setQueue(name)).says("1 unfinished job");
        node.append(name, 0, "last");
        removal.stale().says("of topic " + name + ": 2.");
        assertEquals(1, queue.describe().getSummary().getTopicsCount());
        deletion.stale().says("2 unfinished jobs").confirm();
        assertThrows(StatusRuntimeException.class, queue::describe);
    }

    private static ControlQueueRequest.Builder control(TestQueue queue) {
        return ControlQueueRequest.newBuilder().setQueue(queue.name());
    }

    private static QueuePosition.Builder job(String topic, long offset) {
        return QueuePosition.newBuilder().setTopic(topic).setOffset(offset);
    }

    /// Confirms one of two equal plans. The other then has nothing to do.
    private void assertDoneOnce(Message.Builder request, String planned, String afterwards) {
        var late = plan(request).says(planned);
        var own = plan(request);
        assertEquals(own.confirm().getResponse(), own.confirm().getResponse(), "as after a lost answer");
        assertFalse(late.stale().says(afterwards).plan().hasTerms());
    }

    @Test
    void anActionThatAnotherOperatorHasTakenIsNotRepeated() {
        var queue = queue("controls");
        var name = queue.name();
        var running = queue.take(2);
        var pause = control(queue).setPause(ControlQueueRequest.Pause.getDefaultInstance());
        assertDoneOnce(pause, "get no more", "paused already");
        assertDoneOnce(control(queue).setDropJob(job(name, 3)), "counts as gone", "no unfinished job");
        assertEquals(
                List.of(2L, 1L),
                List.of(queue.figures().getReady(), queue.figures().getGone()));
        var resume = control(queue).setResume(ControlQueueRequest.Resume.getDefaultInstance());
        assertDoneOnce(resume, "2 ready jobs", "not paused");

        queue.settle(JobOutcome.JOB_OUTCOME_RETRY, running.subList(0, 1));
        var retry = plan(control(queue).setRetryAll(ControlQueueRequest.RetryAll.getDefaultInstance()));
        queue.settle(JobOutcome.JOB_OUTCOME_RETRY, running.subList(1, 2));
        var both = retry.says("1 job").stale().says("2 jobs");
        assertDoneOnce(control(queue).setRetryJob(job(name, 0)), "becomes ready", "does not wait");
        assertEquals("1 job made ready.", both.confirm().getReport());
    }

    private static void bury(TestQueue queue, int jobs, long letters) {
        queue.settle(JobOutcome.JOB_OUTCOME_BURY, queue.take(jobs));
        await(() -> queue.figures().getDeadLetters() == letters);
    }

    @Test
    void aKickTakesOnlyTheJobsThatWereShown() {
        var queue = queue("kick");
        bury(queue, 3, 3);
        var first = control(queue).setKickJob(job(queue.name() + ".dead", 1));
        var all = plan(KickQueueRequest.newBuilder().setQueue(queue.name())).says("3 dead jobs");
        var redrive = plan(control(queue).setRedrive(ControlQueueRequest.Redrive.getDefaultInstance()));
        var last = queue.take(2);
        assertDoneOnce(first, ".dead-0@1 again", "kicked already");
        assertEquals(List.of("b"), TestQueue.texts(queue.take(1)));
        var rest = all.stale().says("2 dead jobs");
        redrive.says("3 dead jobs").stale().says("2 dead jobs");

        queue.settle(JobOutcome.JOB_OUTCOME_BURY, last);
        await(() -> queue.figures().getDeadLetters() == 4);
        assertEquals("2 jobs kicked.", rest.confirm().getReport());
        assertEquals(2, queue.figures().getDeadLetters());
    }
}
