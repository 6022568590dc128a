package io.weirlog.cli.support;

import io.weirlog.common.Backoff;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/// Paces a command that asks the cluster again and again. Its time runs from its creation. Not thread-safe.
public final class Polling {
    private static final long FIRST_PAUSE_MILLIS = 20;

    private final Backoff backoff;
    private final Duration timeout;
    private final long beginNanos = System.nanoTime();
    private long reportedNanos = beginNanos;
    private int pauses;

    private Polling(Backoff backoff, Duration timeout) {
        this.backoff = backoff;
        this.timeout = timeout;
    }

    public static Polling every(Duration pause, Duration timeout) {
        return new Polling(new Backoff(pause.toMillis(), pause.toMillis()), timeout);
    }

    /// Doubles its pauses and has no timeout. It suits work that may take a moment or hours.
    public static Polling slowingTo(Duration pauseMax) {
        return new Polling(new Backoff(FIRST_PAUSE_MILLIS, pauseMax.toMillis()), ChronoUnit.FOREVER.getDuration());
    }

    public boolean isOver() {
        return timeout.compareTo(Duration.ofNanos(System.nanoTime() - beginNanos)) <= 0;
    }

    public void pause() {
        LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(backoff.millis(pauses++)));
    }

    /// Whether the pauses have stopped growing.
    public boolean isSlowest() {
        return backoff.millis(pauses) == backoff.millisMax();
    }

    /// Returns true at most once in each `interval`, and not before the first one has passed.
    public boolean isTimeToReport(Duration interval) {
        long nowNanos = System.nanoTime();
        if (nowNanos - reportedNanos < interval.toNanos()) {
            return false;
        }
        reportedNanos = nowNanos;
        return true;
    }
}
