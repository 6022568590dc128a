package io.weirlog.replication.directory;

import io.weirlog.replication.core.DiskHealth;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/// Tracks the operations in flight on one disk, and how long the oldest has been waiting.
///
/// Its time is the sum of the pauses between calls of [#look], each counted with at most two ticks. So a process that
/// is stopped or starved does not take its own delay for that of the disk.
public final class DiskWatch {
    /// How often [#look] is to be called.
    public static final long TICK_MILLIS = 100;

    private final DiskHealth health;
    private final Set<Operation> inFlight = ConcurrentHashMap.newKeySet();
    private long lookedMillis;
    private volatile long runningMillis;
    private volatile DiskHealth.Result verdict = DiskHealth.Result.PROMPT;

    /// A disk operation in flight. It is timed until it is closed.
    public final class Operation implements AutoCloseable {
        private final long countsFromMillis;

        private Operation(long countsFromMillis) {
            this.countsFromMillis = countsFromMillis;
        }

        @Override
        public void close() {
            inFlight.remove(this);
        }
    }

    public DiskWatch(long timeoutMillis, long nowMillis) {
        this.health = new DiskHealth(timeoutMillis);
        this.lookedMillis = nowMillis;
    }

    /// Starts timing a disk operation. Thread-safe.
    ///
    /// @param allowanceMillis the time that a healthy disk may need; only the wait beyond that counts
    public Operation begin(long allowanceMillis) {
        var operation = new Operation(runningMillis + allowanceMillis);
        inFlight.add(operation);
        return operation;
    }

    /// Evaluates the disk's health. Only one thread may call it, which must not wait for any disk.
    ///
    /// @param otherWaitMillis the wait of an operation that is timed elsewhere; 0 if there is none
    public DiskHealth.Result look(long nowMillis, long otherWaitMillis) {
        long running = runningMillis + Math.min(nowMillis - lookedMillis, 2 * TICK_MILLIS);
        runningMillis = running;
        lookedMillis = nowMillis;
        long waitMillis = otherWaitMillis;
        for (var operation : inFlight) {
            waitMillis = Math.max(waitMillis, running - operation.countsFromMillis);
        }
        verdict = health.step(running, waitMillis);
        return verdict;
    }

    /// Returns the result of the last `look`. Thread-safe.
    public DiskHealth.Result verdict() {
        return verdict;
    }
}
