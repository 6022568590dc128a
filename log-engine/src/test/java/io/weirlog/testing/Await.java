package io.weirlog.testing;

import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;

/// Waits for what other threads or processes bring about. A test fails if it does not come about within [#MAX], which
/// is long: a busy machine is no fault.
public final class Await {
    private static final Duration MAX = Duration.ofSeconds(60);
    private static final Duration SILENCE_MAX = Duration.ofSeconds(20);
    private static final Duration LOOK_AGAIN = Duration.ofMillis(20);

    private Await() {}

    @FunctionalInterface
    public interface Condition<E extends Exception> {
        boolean holds() throws E;
    }

    /// Takes the next element that another thread adds.
    public static <T> T next(BlockingQueue<T> queue) throws InterruptedException {
        var element = queue.poll(SILENCE_MAX.toSeconds(), TimeUnit.SECONDS);
        if (element == null) {
            throw new AssertionError("nothing came for " + SILENCE_MAX.toSeconds() + " s", new TimeoutException());
        }
        return element;
    }

    /// Where the line that waits says enough.
    public static <E extends Exception> void await(Condition<E> condition) throws E {
        await("it has not come about", condition);
    }

    /// @param what the condition in words, for the failure
    public static <E extends Exception> void await(String what, Condition<E> condition) throws E {
        await(() -> what, condition);
    }

    /// @param what asked for when it has not come about
    public static <E extends Exception> void await(Supplier<String> what, Condition<E> condition) throws E {
        await(what, MAX, condition);
    }

    public static <E extends Exception> void await(Supplier<String> what, Duration max, Condition<E> condition)
            throws E {
        long deadlineNanos = System.nanoTime() + max.toNanos();
        while (!condition.holds()) {
            if (System.nanoTime() - deadlineNanos > 0) {
                // The cause distinguishes this from a failed assertion, which is never repeated.
                throw new AssertionError("not within " + max.toSeconds() + " s: " + what.get(), new TimeoutException());
            }
            if (Thread.currentThread().isInterrupted()) {
                throw new AssertionError("interrupted while waiting: " + what.get(), new TimeoutException());
            }
            LockSupport.parkNanos(LOOK_AGAIN.toNanos());
        }
    }

    /// Waits for a latch in a callback that cannot throw checked exceptions. An interrupt ends the wait.
    public static void awaitQuietly(CountDownLatch latch) {
        try {
            if (!latch.await(SILENCE_MAX.toSeconds(), TimeUnit.SECONDS)) {
                throw new AssertionError(
                        "a latch stayed closed for " + SILENCE_MAX.toSeconds() + " s", new TimeoutException());
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
