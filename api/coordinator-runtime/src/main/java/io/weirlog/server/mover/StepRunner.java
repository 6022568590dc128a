package io.weirlog.server.mover;

import io.weirlog.common.Backoff;
import io.weirlog.common.Futures;
import io.weirlog.common.Offset;
import io.weirlog.coordinator.delay.Move;
import io.weirlog.coordinator.delay.StepMover;
import io.weirlog.replication.ReplicaManager;
import io.weirlog.server.LogRateLimiter;
import io.weirlog.server.coordinator.Leadership;
import io.weirlog.server.delay.DelayedCounts;
import io.weirlog.server.delay.LocalStepLog;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Carries out the decisions of one [StepMover], on a virtual thread, until its leader epoch ends.
final class StepRunner implements Runnable {
    private static final Logger LOG = LoggerFactory.getLogger(StepRunner.class);
    private static final Backoff BACKOFF = new Backoff(20, 1_000);
    /// Warnings begin only at this many failures, because every leader change causes a few.
    private static final int FAILURES_QUIET = 10;
    /// Records that arrive within this time are read together.
    private static final long GATHER_MILLIS = 10;
    /// Moved records are deleted only this often, because each deletion costs a sync on all replicas.
    private static final long DELETION_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final Leadership step;
    private final Dependencies shared;
    private final LocalStepLog log;
    private final StepMover mover;
    private final LogRateLimiter warnings = new LogRateLimiter(1, Duration.ofMinutes(1));
    // The thread is never interrupted, because that would close the file that it reads.
    private final CountDownLatch stopped = new CountDownLatch(1);
    private final Semaphore wakeups = new Semaphore(0);
    private volatile CompletableFuture<?> inFlight = CompletableFuture.completedFuture(null);
    private long deletedNanos = System.nanoTime() - DELETION_INTERVAL_NANOS;

    /// @param turns bounds how many partitions of `__delayed` have records in memory
    record Dependencies(
            ReplicaManager partitions, Targets targets, MoverWrites writes, DelayedCounts counts, Semaphore turns) {}

    StepRunner(Leadership step, Dependencies shared) {
        this.step = step;
        this.shared = shared;
        this.log = new LocalStepLog(shared.partitions(), step.partition(), step.epoch());
        this.mover = new StepMover(step.partition().partition(), log, shared.targets()::of);
    }

    /// Returns the move in flight. It should end before the node stops, or its transaction stays open.
    CompletableFuture<?> stop() {
        stopped.countDown();
        wakeups.release();
        return inFlight;
    }

    private boolean isStopped() {
        return stopped.getCount() == 0;
    }

    @Override
    public void run() {
        try {
            shared.counts().report(step, mover, log);
            int failures = 0;
            while (!isStopped()) {
                try {
                    round();
                    failures = 0;
                } catch (ExecutionException | RuntimeException | OutOfMemoryError e) {
                    if (++failures >= FAILURES_QUIET
                            && warnings.take(System.nanoTime()).isPresent()) {
                        LOG.warn(
                                "delayed records cannot leave partition {} of __delayed: {}",
                                step.partition().partition(),
                                Futures.cause(e).toString());
                    }
                    pause(BACKOFF.millis(failures));
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            shared.counts().remove(step);
        }
    }

    private void round() throws InterruptedException, ExecutionException {
        StepMover.Action action;
        shared.turns().acquire();
        try {
            action = mover.next(shared.partitions().clock().wallMillis());
            if (action instanceof StepMover.Action.Write(var move) && !isStopped()) {
                write(move);
            }
        } finally {
            shared.turns().release();
            shared.counts().report(step, mover, log);
        }
        deleteMoved();
        if (action instanceof StepMover.Action.Wait(var offset, var millis) && offset >= log.stableOffset()) {
            await(offset, millis);
        }
    }

    private void write(Move move) throws InterruptedException, ExecutionException {
        var source = step.partition();
        var parts = DelayedBatches.parts(move, source, shared.targets());
        parts.forEach(part -> shared.targets().requireAvailable(part.id()));
        inFlight = shared.writes()
                .write(parts, Optional.empty(), (id, epoch) -> !id.equals(source) || mover.mayCommit(epoch));
        // The write has a deadline of its own. Giving up before it ends would let two moves of the same parcels commit.
        inFlight.get();
        long dropped = move.checkpoint().droppedRecords() - mover.checkpoint().droppedRecords();
        mover.committed();
        if (dropped > 0 && warnings.take(System.nanoTime()).isPresent()) {
            LOG.warn("{} delayed records were dropped because their topic is deleted", dropped);
        }
    }

    /// A deletion that fails is repeated in a later round.
    private void deleteMoved() {
        long cursor = mover.checkpoint().cursor();
        if (cursor > log.startOffset() && System.nanoTime() - deletedNanos >= DELETION_INTERVAL_NANOS) {
            deletedNanos = System.nanoTime();
            var _ = shared.partitions().deleteRecords(step.partition(), Optional.of(new Offset(cursor)));
        }
    }

    private void await(long offset, long millis) throws InterruptedException {
        wakeups.drainPermits();
        pause(Math.min(millis, GATHER_MILLIS));
        if (millis > GATHER_MILLIS && !isStopped()) {
            try (var _ = shared.partitions().watchStable(step.partition(), new Offset(offset), wakeups::release)) {
                var _ = wakeups.tryAcquire(millis - GATHER_MILLIS, TimeUnit.MILLISECONDS);
            }
        }
    }

    private void pause(long millis) throws InterruptedException {
        var _ = stopped.await(millis, TimeUnit.MILLISECONDS);
    }
}
