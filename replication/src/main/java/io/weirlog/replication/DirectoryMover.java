package io.weirlog.replication;

import io.weirlog.log.LogCopy;
import io.weirlog.replication.directory.StorageFailures;
import io.weirlog.replication.execution.Execution;
import io.weirlog.replication.execution.ReplicationClock;
import io.weirlog.replication.partition.PartitionHost;
import io.weirlog.scheduler.Scheduler;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Runs a broker's [DirectoryMoves] one at a time, at the permitted rate. Its thread starts with the first move.
final class DirectoryMover {
    private static final Logger LOG = LoggerFactory.getLogger(DirectoryMover.class);
    private static final long LOOK_MILLIS = 200;
    private static final long REFUSED_PAUSE_MILLIS = 20;
    private static final int STEPS_PER_SECOND = 10;
    private static final int STEP_BYTES_MIN = 1024;
    private static final long CLOSE_MILLIS_MAX = 10_000;

    private final Demand wanted;
    private final DirectoryMove.Services services;
    private final ReplicationClock clock;
    private final Supplier<OptionalLong> bytesPerSecond;
    private final AtomicBoolean scheduled = new AtomicBoolean();
    /// Guarded by this object.
    private Execution.@Nullable Timer timer;

    private volatile boolean closing;
    private volatile @Nullable Running running;
    private volatile long copiedBytes;

    /// Decides which replica moves where.
    interface Demand {
        /// Whether no move can become due before the next [DirectoryMover#wake].
        boolean isIdle();

        /// Drops obsolete moves, and returns a replica whose move is due.
        Optional<PartitionHost> next();

        /// @throws IOException if no directory can take the replica
        Path chooseTarget(PartitionHost host, long sizeBytes) throws IOException;

        boolean isWanted(PartitionHost host, Path target);

        /// Returns whether this is the first failure of a move that is still wanted.
        boolean failed(PartitionHost host, String problem);
    }

    private record Running(PartitionHost host, Path source, Path target, DirectoryMove move) {}

    DirectoryMover(
            Demand wanted,
            DirectoryMove.Services services,
            ReplicationClock clock,
            Supplier<OptionalLong> bytesPerSecond) {
        this.wanted = wanted;
        this.services = services;
        this.clock = clock;
        this.bytesPerSecond = bytesPerSecond;
    }

    Optional<MoveStatus> running() {
        return Optional.ofNullable(running)
                .map(now -> new MoveStatus(
                        now.host().assignment(),
                        now.source(),
                        Optional.of(now.target()),
                        copiedBytes,
                        Optional.empty()));
    }

    void wake() {
        if (scheduled.compareAndSet(false, true)) {
            schedule(0);
        }
    }

    private synchronized void schedule(long delayMillis) {
        if (!closing) {
            timer = timer == null ? services.execution().timer() : timer;
            timer.schedule(Scheduler.step("directory-moves", this::step, () -> schedule(LOOK_MILLIS)), delayMillis);
        }
    }

    private void step() {
        var now = running;
        var host = now == null ? wanted.next() : Optional.of(now.host());
        if (host.isEmpty() || closing) {
            scheduled.set(false);
            if (!wanted.isIdle() && scheduled.compareAndSet(false, true)) {
                schedule(LOOK_MILLIS);
            }
            return;
        }
        long pauseMillis = 0;
        try {
            pauseMillis = advance(now == null ? begin(host.get()) : now);
        } catch (IOException | ExecutionException | RuntimeException | OutOfMemoryError e) {
            if (wanted.failed(host.get(), Objects.requireNonNullElse(e.getMessage(), e.toString()))) {
                LOG.warn(
                        "{} cannot move to another data directory, and tries again: {}",
                        host.get().name(),
                        e.toString());
            }
            end();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        schedule(pauseMillis);
    }

    private Running begin(PartitionHost host) throws IOException, InterruptedException, ExecutionException {
        var log = DirectoryMove.movableLog(host);
        var target = wanted.chooseTarget(host, log.sizeBytes());
        var begun = new Running(
                host,
                StorageFailures.folderOf(log.directory()),
                target,
                new DirectoryMove(services, host, log, target));
        copiedBytes = 0;
        running = begun;
        return begun;
    }

    /// Advances the move, and returns the pause that the rate limit requires, in milliseconds.
    private long advance(Running now) throws IOException, InterruptedException, ExecutionException {
        if (!wanted.isWanted(now.host(), now.target())) {
            end();
            return 0;
        }
        long rate = bytesPerSecond.get().orElse(Long.MAX_VALUE);
        long beginNanos = clock.nanoTime();
        long bytes = now.move().advance(Math.clamp(rate / STEPS_PER_SECOND, STEP_BYTES_MIN, LogCopy.CHUNK_BYTES_MAX));
        copiedBytes = now.move().copiedBytes();
        if (now.move().isDone()) {
            end();
        }
        return Math.max(
                now.move().wasRefused() ? REFUSED_PAUSE_MILLIS : 0,
                TimeUnit.SECONDS.toMillis(bytes) / rate - TimeUnit.NANOSECONDS.toMillis(clock.nanoTime() - beginNanos));
    }

    private void end() {
        var ended = running;
        if (ended != null) {
            ended.move().discard();
            running = null;
        }
    }

    /// Waits for the step in flight, which needs the owners' threads. The next start deletes an unfinished copy.
    ///
    /// @return false if the step did not end, and may have left a log unclosed
    boolean close() {
        Execution.Timer started;
        synchronized (this) {
            closing = true;
            started = timer;
        }
        if (started == null) {
            return true;
        }
        var ended = new CompletableFuture<Boolean>();
        started.schedule(() -> ended.complete(true), 0);
        try {
            return services.execution().await(ended, CLOSE_MILLIS_MAX);
        } catch (ExecutionException e) {
            throw new IllegalStateException("the signal never fails", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        } finally {
            started.stop();
        }
    }
}
