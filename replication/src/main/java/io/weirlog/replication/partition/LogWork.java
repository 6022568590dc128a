package io.weirlog.replication.partition;

import io.weirlog.log.LogClosedException;
import io.weirlog.log.PartitionLog;
import io.weirlog.log.storage.SystemLimitException;
import java.io.IOException;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Lends a partition's log to a thread that waits for the disk, for one change that needs several syncs.
///
/// After an election a thousand partitions may begin an epoch or truncate at once. On the owner's thread they would
/// wait one after the other, and all its other partitions with them. Elsewhere they share their syncs (`GroupedSyncs`).
/// Nobody else may change the log meanwhile.
///
/// Only the owner thread may call it.
final class LogWork {
    private static final Logger LOG = LoggerFactory.getLogger(LogWork.class);

    /// A change of the log.
    @FunctionalInterface
    interface Step {
        /// Runs off the owner's thread, and returns a continuation for the owner thread.
        Runnable run() throws IOException;
    }

    private final PartitionContext host;
    private final Consumer<SystemLimitException> limitReached;
    private boolean inFlight;

    /// @param limitReached called if a step hits the limit on open files
    LogWork(PartitionContext host, Consumer<SystemLimitException> limitReached) {
        this.host = host;
        this.limitReached = limitReached;
    }

    boolean isInFlight() {
        return inFlight;
    }

    /// @param what a verb phrase for messages, which completes "it cannot"
    /// @param release frees the step's memory; runs in any case, on any thread
    void begin(PartitionLog log, String what, Step step, Runnable release) {
        inFlight = true;
        try {
            host.runOnDisk(log.directory(), () -> {
                Runnable outcome;
                try {
                    // The monitor keeps LogDisposal from closing the log in the middle of the change.
                    synchronized (log) {
                        outcome = outcomeOf(what, step);
                    }
                } finally {
                    release.run();
                }
                host.later(() -> {
                    inFlight = false;
                    outcome.run();
                    host.signalIfSettled();
                });
            });
        } catch (RejectedExecutionException e) {
            release.run();
            LOG.debug("{} does not {}: the broker stops", host.name(), what);
        }
    }

    private Runnable outcomeOf(String what, Step step) {
        try {
            return step.run();
        } catch (SystemLimitException e) {
            return () -> limitReached.accept(e);
        } catch (IOException e) {
            return () -> host.storageFailed(e);
        } catch (LogClosedException e) {
            return () -> LOG.debug("{} does not {}: its log was closed", host.name(), what);
        } catch (RuntimeException | VirtualMachineError e) {
            // Without this, the owner would never see the failure, and the partition would wait for ever.
            LOG.error("{} cannot {}", host.name(), what, e);
            return () -> host.stop("it cannot " + what);
        }
    }
}
