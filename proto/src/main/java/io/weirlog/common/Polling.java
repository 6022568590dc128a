package io.weirlog.common;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/// Paces a caller that asks again and again. Its time runs from its creation. Not thread-safe.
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
        return slowingTo(pauseMax, Duration.ofMillis(Long.MAX_VALUE));
    }

    public static Polling slowingTo(Duration pauseMax, Duration timeout) {
        return new Polling(new Backoff(FIRST_PAUSE_MILLIS, pauseMax.toMillis()), timeout);
    }

    public long elapsedMillis() {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - beginNanos);
    }

    private long leftMillis() {
        return Math.max(0, TimeUnit.MILLISECONDS.convert(timeout) - elapsedMillis());
    }

    /// Waits for an answer until the timeout, but at least as long as the next pause.
    public <T> T await(CompletableFuture<T> answer, T none) {
        long millis = Math.max(leftMillis(), backoff.millis(pauses));
        return answer.completeOnTimeout(none, millis, TimeUnit.MILLISECONDS).join();
    }

    public boolean isOver() {
        return timeout.compareTo(Duration.ofNanos(System.nanoTime() - beginNanos)) <= 0;
    }

    /// Sleeps, at most until the timeout. Returns whether time is left, and the thread is not interrupted.
    public boolean pause() {
        LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(Math.min(backoff.millis(pauses++), leftMillis())));
        return leftMillis() > 0 && !Thread.currentThread().isInterrupted();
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
