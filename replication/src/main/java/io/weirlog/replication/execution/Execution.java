package io.weirlog.replication.execution;

import io.weirlog.log.CleanerConfig;
import io.weirlog.log.DelayedTasks;
import io.weirlog.log.LogCleaner;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.random.RandomGenerator;

/// Runs the work of a broker's partitions: on threads in production ([ThreadedExecution]), as events of a simulated
/// clock in the simulator.
///
/// Replication starts threads, sleeps and draws random numbers only through this interface.
public interface Execution {
    /// The purpose of a pool.
    enum Job {
        /// The streams to and from other brokers.
        STREAM,
        /// Brings logs to stable storage.
        SYNC,
        /// Syncs a disk's journal, on one thread. That thread also runs short turns of the disk's owners.
        JOURNAL,
        /// Opens and recovers existing logs.
        RECOVERY,
        /// Waits for the disk several times for each log: creating, promoting and deleting them.
        DISK_WAIT
    }

    /// Returns the execution for the owners and the syncs of one data directory.
    default Execution onDisk(Path folder) {
        return this;
    }

    /// Runs the turns of one owner of partitions, never two at a time.
    Owner owner(int number, Turns turns);

    Pool pool(Job job, int threads);

    Timer timer();

    LogCleaner cleaner(CleanerConfig config, ReplicationClock clock);

    /// Waits until the signal has completed.
    ///
    /// @return false if `millisMax` was not enough
    boolean await(CompletableFuture<?> signal, long millisMax) throws InterruptedException, ExecutionException;

    /// Returns the source of jitter for backoffs.
    RandomGenerator random();

    /// Returns the maximum size of the heap.
    long heapBytes();

    /// The work of an owner.
    interface Turns {
        /// Processes the work that has arrived since the last turn. Returns false if there was none.
        boolean turn();

        boolean isEmpty();

        /// Whether a turn is needed after [#TICK_MILLIS] even if no work arrives.
        boolean hasDeadlines();

        /// Reports that a turn has failed with an error. No more turns follow.
        void died(Throwable cause);

        long TICK_MILLIS = 50;
    }

    interface Owner {
        /// Signals that work has arrived. Any thread may call it, and it is cheap while the owner is busy.
        void wake();

        /// As [#wake], but the turn never runs on the calling thread. Use it for long work.
        void wakeOwnThread();

        /// Waits for a task that was handed to this owner. The owner itself must not call it.
        void await(CompletableFuture<?> task) throws InterruptedException, ExecutionException;

        /// Lets the owner finish its queued work, and waits for it to end.
        void close();
    }

    /// Runs tasks in parallel. After [#shutdown] it throws [java.util.concurrent.RejectedExecutionException].
    interface Pool extends Executor {
        /// Runs a non-blocking task, possibly on the caller's thread after its current work.
        void executeSoon(Runnable task);

        /// Takes no more tasks.
        void shutdown();

        /// Waits for the accepted tasks to finish. Returns false after `millisMax`.
        boolean awaitEnd(long millisMax) throws InterruptedException;
    }

    /// Runs tasks later, one at a time.
    interface Timer extends DelayedTasks {
        /// Runs the task again and again, with a pause of `millis` before each run, even after a failure.
        ///
        /// @param name identifies the task in the log and the metrics
        void every(long millis, String name, Runnable task);

        /// Starts no more tasks, and interrupts the one that is running.
        void stop();
    }
}
