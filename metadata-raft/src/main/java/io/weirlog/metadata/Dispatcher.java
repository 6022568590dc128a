package io.weirlog.metadata;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Calls listeners on a dedicated thread, so that no listener can delay the thread that publishes changes.
///
/// Its lock guards the owner's state. Listeners are called without it.
public final class Dispatcher implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Dispatcher.class);
    private static final Duration CLOSE_WAIT_MAX = Duration.ofSeconds(5);

    private final ReentrantLock lock = new ReentrantLock();
    private final Condition changed = lock.newCondition();
    private final Thread thread;
    private boolean closed;

    /// @param takeDue returns the calls that are due, and marks them as made; runs under the lock
    public Dispatcher(String threadName, Supplier<List<Runnable>> takeDue) {
        thread = Thread.ofPlatform().daemon().name(threadName).unstarted(() -> dispatch(takeDue));
    }

    public void start() {
        thread.start();
    }

    /// Changes the owner's state under the lock, and wakes the thread.
    public void update(Runnable change) {
        lock.lock();
        try {
            change.run();
            changed.signalAll();
        } finally {
            lock.unlock();
        }
    }

    private void dispatch(Supplier<List<Runnable>> takeDue) {
        for (var calls = awaitDue(takeDue); !calls.isEmpty(); calls = awaitDue(takeDue)) {
            calls.forEach(Runnable::run);
        }
    }

    /// Blocks until calls are due and returns them. Returns an empty list once the dispatcher is closed.
    private List<Runnable> awaitDue(Supplier<List<Runnable>> takeDue) {
        lock.lock();
        try {
            while (!closed) {
                var calls = takeDue.get();
                if (!calls.isEmpty()) {
                    return calls;
                }
                changed.awaitUninterruptibly();
            }
            return List.of();
        } finally {
            lock.unlock();
        }
    }

    /// Waits until a condition on the owner's state holds. Returns false on timeout.
    public boolean await(BooleanSupplier condition, Duration timeout) throws InterruptedException {
        lock.lock();
        try {
            for (var nanosLeft = timeout.toNanos(); !condition.getAsBoolean(); ) {
                if (nanosLeft <= 0) {
                    return false;
                }
                nanosLeft = changed.awaitNanos(nanosLeft);
            }
            return true;
        } finally {
            lock.unlock();
        }
    }

    @Override
    public void close() {
        update(() -> closed = true);
        if (Thread.currentThread().equals(thread)) {
            return;
        }
        try {
            if (!thread.join(CLOSE_WAIT_MAX)) {
                LOG.warn("a listener has been blocking {} for {}", thread.getName(), CLOSE_WAIT_MAX);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
