package io.weirlog.client;

import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;

/// Guards an object that only one thread may use at a time. A second thread gets an exception instead of corrupting the
/// state. Any thread may close the guard.
final class SingleUser {
    private final String what;
    private final ReentrantLock lock = new ReentrantLock();
    private volatile boolean ended;

    SingleUser(String what) {
        this.what = what;
    }

    /// @throws IllegalStateException if another thread holds the guard, or the guard is closed
    <T> T alone(Supplier<T> action) {
        if (!lock.isHeldByCurrentThread()) {
            checkOpen();
        }
        if (!lock.tryLock()) {
            throw new IllegalStateException("another thread is using this " + what);
        }
        try {
            return action.get();
        } finally {
            lock.unlock();
        }
    }

    /// Acquires the guard until [#release].
    ///
    /// @throws IllegalStateException if the guard is closed or held, even by this thread
    void take() {
        checkOpen();
        if (lock.isHeldByCurrentThread()) {
            throw new IllegalStateException("this " + what + " cannot be used from within itself");
        }
        if (!lock.tryLock()) {
            throw new IllegalStateException("another thread is using this " + what);
        }
        if (ended) {
            // Another thread closed this object after the first check, and the cleanup may already have run.
            lock.unlock();
            checkOpen();
        }
    }

    void release() {
        lock.unlock();
    }

    /// @throws IllegalStateException if the guard is closed
    void checkOpen() {
        if (ended) {
            throw new IllegalStateException("the " + what + " is closed");
        }
    }

    void end() {
        ended = true;
    }

    /// Runs the cleanup action once the guard is free, and skips it if that takes longer than `timeout`. The action may
    /// still use the closed object.
    void afterwards(Runnable action, Duration timeout) {
        try {
            if (lock.tryLock(timeout.toNanos(), TimeUnit.NANOSECONDS)) {
                try {
                    action.run();
                } finally {
                    lock.unlock();
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
