package io.weirlog.deploy.chaos;

import static io.weirlog.deploy.chaos.Patience.ensure;
import static io.weirlog.deploy.chaos.Patience.until;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.weirlog.client.JobResult;
import io.weirlog.client.ProducerRecord;
import io.weirlog.client.QueueSettings;
import io.weirlog.client.Queues;
import io.weirlog.v1.ErrorReason;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;

/// The ways in which an operator gets rid of troublesome jobs, on a new queue.
final class QueueOperations {
    private static final int BATCH_BYTES_MAX = 4096;
    /// Such a job fits a batch, but not together with the headers of its dead letter.
    private static final int LARGEST_JOB_BYTES = BATCH_BYTES_MAX - 150;

    private static final int SKIPPED_JOBS = 10;
    private static final Duration TAKE_WAIT = Duration.ofSeconds(2);

    private final Queues queues;
    private final SplittableRandom random;
    private final String queue;
    private final OwnTopic jobs;
    private final OwnTopic dead;

    QueueOperations(Stage stage, SplittableRandom random) {
        this.queues = stage.operator().queues();
        this.random = random;
        this.queue = "tended-" + random.nextInt(1_000_000);
        this.jobs = new OwnTopic(stage, queue);
        this.dead = new OwnTopic(stage, queue + ".dead");
    }

    /// The pause comes last, because a repeated request may arrive after a later one.
    void tend() throws Exception {
        var configs = Map.of("min.insync.replicas", "2", "max.message.bytes", Integer.toString(BATCH_BYTES_MAX));
        jobs.create(configs);
        dead.create(configs);
        // No job may die of takes whose answers are lost.
        var settings = QueueSettings.builder()
                .lease(Duration.ofSeconds(10))
                .maxAttempts(1000)
                .maxCrashes(0)
                .maxBackoff(Duration.ofSeconds(1))
                .deadTopic(dead.name);
        ensure(
                "the queue exists",
                () -> queues.create(queue, Map.of(queue, 0), settings.build()),
                ErrorReason.ERROR_REASON_QUEUE_EXISTS);
        buryLargestJob();
        seekPastWaitingJobs();
        pause();
        ensure("the queue is deleted", () -> queues.delete(queue), ErrorReason.ERROR_REASON_UNKNOWN_QUEUE);
        jobs.delete();
        dead.delete();
    }

    private void buryLargestJob() throws Exception {
        var incompressible = new byte[LARGEST_JOB_BYTES];
        random.nextBytes(incompressible);
        jobs.write(List.of(ProducerRecord.of(queue, incompressible)));
        until("the buried job is dead", () -> {
            settleReadyJobs(JobResult.bury("as planned"));
            var status = queues.status(queue);
            for (var obstacle : status.obstacles()) {
                assertFalse(obstacle.contains("max.message.bytes"), "a buried job stays dying: " + obstacle);
            }
            return status.description().figures().dead() == 1;
        });
    }

    private void seekPastWaitingJobs() throws Exception {
        jobs.write(Collections.nCopies(SKIPPED_JOBS, ProducerRecord.of(queue, "skipped")));
        until("the jobs wait for a retry", () -> {
            settleReadyJobs(JobResult.retry("as planned", Duration.ofHours(1)));
            return queues.describe(queue).figures().waiting() == SKIPPED_JOBS;
        });
        ensure("the queue has sought", () -> queues.seek(queue, Map.of(jobs.partition, 1L + SKIPPED_JOBS)));
        until("the queue has dropped the jobs", () -> {
            var figures = queues.describe(queue).figures();
            if (figures.unfinished() > 0) {
                return false;
            }
            assertEquals(SKIPPED_JOBS, figures.gone(), "the jobs that count as gone after a seek");
            return true;
        });
    }

    private void pause() throws Exception {
        ensure("the queue is paused", () -> queues.pause(queue));
        jobs.write(List.of(ProducerRecord.of(queue, "held back")));
        ensure(
                "a take is answered",
                () -> assertEquals(List.of(), queues.take(queue, 1, TAKE_WAIT), "the jobs of a paused queue"));
    }

    private void settleReadyJobs(JobResult result) {
        queues.settle(queues.take(queue, SKIPPED_JOBS, TAKE_WAIT), result);
    }
}
