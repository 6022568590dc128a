package io.weirlog.server.grpc.queue;

import static io.weirlog.fixture.Await.await;
import static io.weirlog.server.fixture.TestQueue.texts;
import static io.weirlog.server.fixture.TestWorker.credit;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.server.ProtoTimes;
import io.weirlog.server.fixture.Shared;
import io.weirlog.server.fixture.TestNode;
import io.weirlog.server.fixture.TestQueue;
import io.weirlog.server.fixture.TestWorker;
import io.weirlog.v1.AlterQueueRequest;
import io.weirlog.v1.Job;
import io.weirlog.v1.JobOutcome;
import io.weirlog.v1.SettleRequest;
import io.weirlog.v1.Settlement;
import io.weirlog.v1.WorkUpdate;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/// Suspects and hung jobs. The raw Work streams use only the messages that the clients of 0.3.0 send.
@Timeout(120)
@Tag("slow")
class CrashingWorkersTest {
    @RegisterExtension
    static final Shared<TestNode> SHARED = Shared.node();

    private final TestNode node = SHARED.get();

    private TestQueue queue(String name, String... values) {
        return TestQueue.withJobs(node, SHARED.name(name), values)
                .create(TestQueue.settings().setMaxAttempts(2));
    }

    /// Lets the leases of the jobs expire, as their worker's death does.
    private static void crash(TestQueue queue, List<Job> jobs) {
        long expected = queue.figures().getExpired() + jobs.size();
        var request = SettleRequest.newBuilder().setQueue(queue.name());
        jobs.forEach(job -> request.addSettlements(extension(job).setDuration(ProtoTimes.duration(1))));
        queue.stub().settle(request.build());
        await(() -> queue.figures().getExpired() == expected);
    }

    private static Settlement.Builder extension(Job job) {
        return Settlement.newBuilder().setReceipt(job.getReceipt()).setOutcome(JobOutcome.JOB_OUTCOME_EXTEND);
    }

    private static void finish(TestWorker worker, List<Job> jobs) {
        worker.send(WorkUpdate.newBuilder()
                .setCredit(jobs.size())
                .addAllDone(jobs.stream().map(Job::getReceipt).toList()));
    }

    /// Any take that the stream has begun reaches the coordinator during these round trips.
    private static void assertNoJobComes(TestWorker worker, Job held) throws InterruptedException {
        for (int id = 1; id <= 3; id++) {
            worker.send(WorkUpdate.newBuilder().setUpdateId(id).addSettlements(extension(held)));
            var answer = worker.responses.next(
                    one -> one.hasJobs() || one.getSettled().getUpdateId() > 0);
            assertEquals(List.of(), texts(answer.getJobs().getJobsList()));
        }
    }

    @Test
    void nothingFollowsASuspectEvenAfterATakeover() throws InterruptedException {
        var queue = queue("after", "suspect", "a", "b");
        crash(queue, queue.take(1));
        Job suspect;
        try (var worker = new TestWorker(queue, credit(17))) {
            suspect = worker.jobs().getFirst();
            assertNoJobComes(worker, suspect);
            assertEquals(1, queue.figures().getLeased());
            assertTrue(suspect.getSuspect());
        }
        try (var worker = new TestWorker(queue, credit(0))) {
            worker.send(WorkUpdate.newBuilder().setCredit(16).addSettlements(extension(suspect)));
            assertNoJobComes(worker, suspect);
            await(() -> queue.figures().getLeased() == 1);
            finish(worker, List.of(suspect));
            var others = worker.jobs();
            assertEquals(List.of("a", "b"), texts(others));
            assertEquals(1, others.getFirst().getAttempt());
        }
    }

    @Test
    void aSuspectWaitsForASlowJobWithoutStoppingTheOthers() throws InterruptedException {
        var queue = queue("before", "suspect", "slow");
        var lost = queue.take(1);
        try (var worker = new TestWorker(queue, credit(17))) {
            var slow = worker.jobs();
            crash(queue, lost);
            node.append(queue.name(), 0, "later");
            var later = worker.jobs();
            assertEquals(List.of("later"), texts(later));
            finish(worker, later);
            finish(worker, slow);
            var suspect = worker.jobs();
            assertEquals(List.of("suspect"), texts(suspect));
            assertEquals(2, suspect.getFirst().getAttempt());
        }
    }

    @Test
    void suspectsAndOtherJobsTakeTurns() throws InterruptedException {
        var queue = queue("turns", "s1", "s2", "a", "b");
        crash(queue, queue.take(2));
        try (var worker = new TestWorker(queue, credit(17))) {
            for (var expected : List.of(List.of("s1"), List.of("a", "b"), List.of("s2"))) {
                var jobs = worker.jobs();
                assertEquals(expected, texts(jobs));
                finish(worker, jobs);
            }
        }
    }

    @Test
    void aSuspectThatWasNotDeliveredIsGivenBackWhenItsStreamEnds() throws InterruptedException {
        var queue = queue("ends", "suspect", "slow");
        var lost = queue.take(1);
        try (var worker = new TestWorker(queue, credit(2))) {
            worker.jobs();
            crash(queue, lost);
            await(() -> queue.figures().getLeased() == 2);
        }
        var suspect = queue.takeOne();
        assertTrue(suspect.getSuspect());
        assertEquals(2, suspect.getAttempt());
    }

    @Test
    void jobsThatWaitedInADeadWorkerLoseNothingAndAreNotLeasedAheadAgain() throws InterruptedException {
        var queue = queue("ahead", "running", "a", "b", "new");
        try (var worker = new TestWorker(queue, credit(3).setPrefetch(2))) {
            crash(queue, worker.jobs());
        }
        try (var worker = new TestWorker(queue, credit(3).setPrefetch(2))) {
            for (var expected : List.of("running 2 true", "a 1 false", "b 1 false")) {
                var jobs = worker.jobs();
                var job = jobs.getFirst();
                assertEquals(expected, TestQueue.value(job) + " " + job.getAttempt() + " " + job.getSuspect());
                assertEquals(1, jobs.size());
                finish(worker, jobs);
            }
        }
    }

    @Test
    void aTakeMarksASuspectOrSkipsIt() {
        var queue = queue("skips", "suspect", "other");
        crash(queue, queue.take(1));
        assertEquals(List.of("other"), texts(queue.take(queue.request().setSkipSuspects(true))));
        assertTrue(node.client()
                .queues()
                .take(queue.name(), 1, Duration.ofSeconds(30))
                .getFirst()
                .suspect());
    }

    @Test
    void anErrorThatEndsAJavaWorkerCountsAsACrash() {
        var queue = queue("error", "poison");
        queue.alter(AlterQueueRequest.newBuilder()
                .setSettings(TestQueue.settings().setMaxAttempts(300).setMaxCrashes(2)));
        for (int crashes = 0; crashes < 2; crashes++) {
            try (var worker = node.client().worker(queue.name(), _ -> {
                throw new StackOverflowError();
            })) {
                assertThrows(ExecutionException.class, worker.ended()::get);
            }
        }
        await(() -> queue.figures().getDead() == 1);
    }

    @Test
    void takeoversDoNotRestartTheHoldTime() throws InterruptedException {
        var queue = queue("hung", "hung");
        var hung = queue.takeOne();
        long deadlineNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(3);
        for (var refused = false; !refused; ) {
            var isLastTry = System.nanoTime() - deadlineNanos > 0;
            try (var worker = new TestWorker(queue, credit(0).setMaxHold(ProtoTimes.duration(200)))) {
                worker.send(WorkUpdate.newBuilder().addSettlements(extension(hung)));
                refused = worker.settled().getRefusedCount() > 0;
            }
            assertTrue(refused || !isLastTry, "each new stream extends the lease");
        }
        assertEquals(List.of(), queue.done(hung));
    }
}
