package io.weirlog.memory;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;

/// Shares the heap that the node's state leaves among requests that need much of it for a moment: large batches that
/// are unpacked, and large answers. Thread-safe.
///
/// A request that is alone always runs. Its estimate is an upper bound, so it may well fit where the estimate does not.
public final class WorkMemory {
    /// How long a request waits that has no deadline of its own. Streams must send heartbeats soon after.
    public static final Duration WAIT_MAX = Duration.ofSeconds(5);

    /// Smaller requests are not counted, so they take no lock and never wait.
    private static final long SMALL_BYTES_MAX = 1 << 20;

    private final long bytesMax;
    /// The part of the heap that state and work may fill together. The collector needs the rest.
    private final long usableBytes;
    private final Ledger state;
    private final LongConsumer shrinkCaches;
    /// The waiting threads, which go in order, so that small requests cannot starve a large one.
    private final Queue<Thread> waiting = new ArrayDeque<>();

    private long bytesInUse;

    /// The memory of one request. It must be closed once.
    public interface Lease extends AutoCloseable {
        Lease UNCOUNTED = () -> {};

        @Override
        void close();
    }

    /// A computation that holds its memory only while it runs.
    public interface Task<T, E extends Exception> {
        T run() throws E;
    }

    WorkMemory(long heapBytes, Ledger state, LongConsumer shrinkCaches) {
        this.bytesMax = bytesMax(heapBytes);
        this.usableBytes = heapBytes / 20 * 19;
        this.state = state;
        this.shrinkCaches = shrinkCaches;
    }

    /// Returns the limit of all work together. Some collectors put large arrays into only two thirds of the heap.
    public static long bytesMax(long heapBytes) {
        return (heapBytes / 3 * 2) >> 20 << 20;
    }

    /// Returns empty if there was no room in time. A wait of zero never blocks, and passes the waiting requests.
    public Optional<Lease> take(long bytes, Duration waitMax) {
        if (bytes <= SMALL_BYTES_MAX) {
            return Optional.of(Lease.UNCOUNTED);
        }
        if (!admit(bytes, waitMax)) {
            return Optional.empty();
        }
        shrinkCaches.accept(state.used() + Math.min(bytesInUse(), bytesMax) - usableBytes);
        return Optional.of(() -> release(bytes));
    }

    /// Runs the task within a lease. Returns empty if there was no room in time, or if the heap was too small for it.
    public <T, E extends Exception> Optional<T> run(long bytes, Duration waitMax, Task<T, E> task) throws E {
        var lease = take(bytes, waitMax);
        if (lease.isEmpty()) {
            return Optional.empty();
        }
        try (var _ = lease.get()) {
            return Optional.of(task.run());
        } catch (OutOfMemoryError e) {
            // A few kilobytes may unpack to more than a small heap, and must not end the node.
            return Optional.empty();
        }
    }

    private synchronized boolean admit(long bytes, Duration waitMax) {
        boolean isAdmitted = waitMax.isPositive() ? awaitTurn(bytes, waitMax) : fits(bytes);
        bytesInUse += isAdmitted ? bytes : 0;
        return isAdmitted;
    }

    private boolean awaitTurn(long bytes, Duration waitMax) {
        var self = Thread.currentThread();
        long deadlineNanos = System.nanoTime() + waitMax.toNanos();
        waiting.add(self);
        try {
            while (!self.equals(waiting.peek()) || !fits(bytes)) {
                long leftNanos = deadlineNanos - System.nanoTime();
                if (leftNanos <= 0) {
                    return false;
                }
                TimeUnit.NANOSECONDS.timedWait(this, leftNanos);
            }
            return true;
        } catch (InterruptedException e) {
            self.interrupt();
            return false;
        } finally {
            waiting.remove(self);
            notifyAll();
        }
    }

    private boolean fits(long bytes) {
        return bytesInUse == 0 || bytesInUse + bytes <= Math.min(bytesMax, usableBytes - state.usedWithoutCaches());
    }

    private synchronized void release(long bytes) {
        bytesInUse -= bytes;
        notifyAll();
    }

    public synchronized long bytesInUse() {
        return bytesInUse;
    }
}
