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
/// For the same reason no request counts as more than three quarters of the room. While the room [is tight][#isTight],
/// callers that know a request's real need keep it within [#requestBytesMax].
///
/// Requests wait in order. One may pass the first if both fit together with all others that have passed. So the first
/// waits only for earlier requests, and a queue of large reads does not hold up scrapes and metadata.
public final class WorkMemory {
    /// How long a request waits that has no deadline of its own. Streams must send heartbeats soon after.
    public static final Duration WAIT_MAX = Duration.ofSeconds(5);

    /// Smaller requests are not counted, so they take no lock and never wait.
    private static final long SMALL_BYTES_MAX = 1 << 20;

    /// With less room, a few requests of the default maximum size can exhaust the heap.
    private static final long TIGHT_BYTES = 64 << 20;
    /// G1 gives each large array whole regions of at least 1 MiB, so a small heap needs more than a 20th for it.
    private static final long COLLECTOR_BYTES = 12 << 20;

    private final long bytesMax;
    /// The part of the heap that state and work may fill together. The collector needs the rest.
    private final long usableBytes;
    private final Ledger state;
    private final LongConsumer shrinkCaches;
    private final Queue<Claim> waiting = new ArrayDeque<>();

    private long bytesInUse;
    /// The part of `bytesInUse` whose requests have passed a waiting one.
    private long passingBytes;

    private final class Claim implements Lease {
        private final long bytes;
        private boolean hasPassed;

        Claim(long bytes) {
            this.bytes = bytes;
        }

        @Override
        public void close() {
            release(this);
        }
    }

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
        this.usableBytes = heapBytes - Math.clamp(COLLECTOR_BYTES, heapBytes / 20, heapBytes / 10);
        this.state = state;
        this.shrinkCaches = shrinkCaches;
    }

    /// Returns the limit of all work together. Some collectors put large arrays into only two thirds of the heap.
    public static long bytesMax(long heapBytes) {
        return (heapBytes / 3 * 2) >> 20 << 20;
    }

    /// Returns empty if there was no room in time. A wait of zero never blocks.
    public Optional<Lease> take(long bytes, Duration waitMax) {
        if (bytes <= SMALL_BYTES_MAX) {
            return Optional.of(Lease.UNCOUNTED);
        }
        var claim = new Claim(Math.min(bytes, roomBytes() / 4 * 3));
        var lease = Optional.<Lease>of(claim);
        if (!admit(claim, waitMax)) {
            return Optional.empty();
        }
        try {
            shrinkCaches.accept(state.used() + Math.min(bytesInUse() - claim.bytes + bytes, bytesMax) - usableBytes);
        } catch (RuntimeException | Error e) {
            claim.close();
            throw e;
        }
        return lease;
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
            // A few kilobytes may unpack to more than a small heap.
            return Optional.empty();
        }
    }

    private synchronized boolean admit(Claim claim, Duration waitMax) {
        long deadlineNanos = System.nanoTime() + waitMax.toNanos();
        waiting.add(claim);
        try {
            while (!mayRun(claim)) {
                long leftNanos = deadlineNanos - System.nanoTime();
                if (leftNanos <= 0) {
                    return false;
                }
                TimeUnit.NANOSECONDS.timedWait(this, leftNanos);
            }
            claim.hasPassed = !claim.equals(waiting.element());
            passingBytes += claim.hasPassed ? claim.bytes : 0;
            bytesInUse += claim.bytes;
            return true;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        } finally {
            waiting.remove(claim);
            notifyAll();
        }
    }

    private boolean mayRun(Claim claim) {
        var first = waiting.element();
        long leftBytes = roomBytes() - claim.bytes;
        return claim.equals(first)
                ? bytesInUse == 0 || bytesInUse <= leftBytes
                : bytesInUse <= leftBytes && passingBytes + first.bytes <= leftBytes;
    }

    /// Whether the state leaves so little heap that requests of a few megabytes must be counted, and may not fit.
    public boolean isTight() {
        return roomBytes() < Math.min(bytesMax, TIGHT_BYTES);
    }

    /// Returns the heap that one request may really fill. Only a tight room sets a limit.
    public long requestBytesMax() {
        return isTight() ? roomBytes() / 4 * 3 : Long.MAX_VALUE;
    }

    /// Returns the heap that the state leaves to requests. An overdrawn account leaves a little too, so that its
    /// requests still count.
    public long roomBytes() {
        return Math.clamp(usableBytes - state.usedWithoutCaches(), bytesMax / 16, bytesMax);
    }

    /// Names the largest holder of the state, and the actions that give room.
    public String advice() {
        return state.advice();
    }

    private synchronized void release(Claim claim) {
        bytesInUse -= claim.bytes;
        passingBytes -= claim.hasPassed ? claim.bytes : 0;
        notifyAll();
    }

    public synchronized long bytesInUse() {
        return bytesInUse;
    }
}
