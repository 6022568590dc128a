package io.weirlog.cli.queue;

import io.weirlog.cli.support.CommandFailed;
import io.weirlog.client.JobResult;
import io.weirlog.client.Queues;
import java.time.Duration;
import java.util.Optional;

/// Asks a queue whether it has a job for an idle worker. Silence does not prove that, because a broker may be slow.
///
/// The queue's figures say when to stop the worker. They are not the last word: ready jobs may be out of the worker's
/// reach, and leased ones may be on their way to it. So a take decides, once the worker has stopped.
final class EmptyQueue {
    /// How often the figures may show jobs that do not arrive, before a take decides.
    private static final int DOUBTS_MAX_AT_FIRST = 20;

    private static final Duration UNREADABLE_MAX = Duration.ofSeconds(30);

    private final Queues queues;
    private final String queue;
    private long jobsBegun;
    private long doubts;
    private long doubtsMax = DOUBTS_MAX_AT_FIRST;
    private Optional<Long> unreadableSinceNanos = Optional.empty();

    EmptyQueue(Queues queues, String queue) {
        this.queues = queues;
        this.queue = queue;
    }

    /// Returns whether the idle worker should stop, so that [#isCertain] can decide.
    ///
    /// @param begun how many jobs the worker has begun so far
    /// @throws CommandFailed if a partition stays unreadable, so that nobody knows whether it has jobs
    boolean isLikely(long begun) throws CommandFailed {
        if (begun != jobsBegun) {
            jobsBegun = begun;
            doubts = 0;
            doubtsMax = DOUBTS_MAX_AT_FIRST;
            unreadableSinceNanos = Optional.empty();
        }
        var described = queues.describe(queue);
        for (var partition : described.partitions()) {
            // The dead topic has jobs only after a kick, which the figures show.
            var mayHaveJobs = described.figures().ready() > 0
                    || !described
                            .settings()
                            .deadTopic()
                            .equals(Optional.of(partition.partition().topic()));
            if (mayHaveJobs && partition.problem().isPresent()) {
                long sinceNanos = unreadableSinceNanos.orElseGet(System::nanoTime);
                if (System.nanoTime() - sinceNanos > UNREADABLE_MAX.toNanos()) {
                    throw new CommandFailed(partition.partition() + " may have more jobs, but cannot be read: "
                            + partition.problem().get().getMessage());
                }
                unreadableSinceNanos = Optional.of(sinceNanos);
                return false;
            }
        }
        unreadableSinceNanos = Optional.empty();
        return described.figures().ready() + described.figures().leased() == 0 || ++doubts > doubtsMax;
    }

    /// Returns whether the queue answers a take without a job. A job goes back at once, and keeps its attempt.
    boolean isCertain() {
        var jobs = queues.take(queue, 1, Duration.ZERO);
        queues.settle(jobs, JobResult.release());
        // The next worker waits longer, or one whose jobs take long to arrive would be stopped for ever.
        doubtsMax += doubts;
        doubts = 0;
        return jobs.isEmpty();
    }
}
