package io.weirlog.replication;

import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// Tracks the opening and recovery of the partitions that the broker had at startup.
///
/// The remaining time is estimated from bytes, because a few large logs dominate a long recovery. The total size is
/// measured only after [#REPORT_NANOS], since a clean start opens thousands of logs in that time.
final class RecoveryProgress {
    /// The delay before the first progress report, and the minimum interval between reports.
    static final long REPORT_NANOS = 1_000_000_000;

    private final LongSupplier nanoTime;
    private int partitions;
    private int recovered;
    private long recoveredBytes;
    private OptionalLong totalBytes = OptionalLong.empty();
    private @Nullable Long begunNanos;
    private long endedNanos;
    private long reportedNanos;
    private boolean over;
    private boolean totalAsked;

    RecoveryProgress(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
    }

    /// Registers another log to be opened.
    ///
    /// @return a callback for the log's size in bytes once it is open, or 0 if it cannot be opened. It may be
    ///     called after [#end], because the partition's owner may get the log first
    synchronized LongConsumer add() {
        if (over) {
            return bytes -> {};
        }
        if (begunNanos == null) {
            begunNanos = nanoTime.getAsLong();
            reportedNanos = begunNanos;
        }
        partitions++;
        return this::opened;
    }

    private synchronized void opened(long bytes) {
        recovered++;
        recoveredBytes += bytes;
        endedNanos = nanoTime.getAsLong();
    }

    /// Marks the end of startup. Logs that are added later are not counted.
    synchronized void end() {
        over = true;
    }

    synchronized RecoveryState state() {
        var begun = begunNanos;
        if (begun == null) {
            return new RecoveryState(0, 0, 0, Duration.ZERO, Optional.empty());
        }
        var until = recovered == partitions ? endedNanos : nanoTime.getAsLong();
        var elapsed = Duration.ofNanos(until - begun);
        return new RecoveryState(partitions, recovered, recoveredBytes, elapsed, left(elapsed));
    }

    private Optional<Duration> left(Duration elapsed) {
        if (totalBytes.isEmpty() || recoveredBytes == 0 || recovered == partitions) {
            return Optional.empty();
        }
        var restBytes = Math.max(0, totalBytes.getAsLong() - recoveredBytes);
        var nanos = elapsed.toNanos() * ((double) restBytes / recoveredBytes);
        return Optional.of(Duration.ofNanos((long) nanos));
    }

    /// Returns true once, when it is time to measure the total size.
    synchronized boolean wantsTotal() {
        if (totalAsked || !isUnderWay() || state().elapsed().toNanos() < REPORT_NANOS) {
            return false;
        }
        totalAsked = true;
        return true;
    }

    /// @param bytes the size of all logs, opened or not
    synchronized void total(long bytes) {
        totalBytes = OptionalLong.of(bytes);
    }

    private boolean isUnderWay() {
        return !over && recovered < partitions;
    }

    /// Returns the progress to log; empty if no recovery is running or the next report is not due.
    synchronized Optional<RecoveryState> report() {
        var now = nanoTime.getAsLong();
        if (!isUnderWay() || now - reportedNanos < REPORT_NANOS) {
            return Optional.empty();
        }
        reportedNanos = now;
        return Optional.of(state());
    }
}
