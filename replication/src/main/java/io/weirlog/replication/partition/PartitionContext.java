package io.weirlog.replication.partition;

import io.weirlog.log.OffsetRange;
import io.weirlog.log.PartitionLog;
import java.io.IOException;
import java.nio.file.Path;

/// The services that the parts of a [PartitionHost] need from it. All but [#name], [#assignment] and [#later] are for
/// the owner thread.
interface PartitionContext {
    /// Returns the partition's display name.
    String name();

    /// Returns the newest assignment that the owner has applied.
    PartitionAssignment assignment();

    /// Submits a task to the owner. Returns false if its shard is closing.
    boolean later(Runnable task);

    /// Takes the partition out of service. Appends that await an acknowledgement get an unknown outcome.
    void stop(String message);

    /// Does the same for a cause on which others act.
    void stop(PartitionView.Failed.Cause cause, String message);

    /// A write or sync of the log has failed.
    void storageFailed(IOException failure);

    /// Takes the partition out of service until its disk has enough free space.
    void outOfRoom(String message, long neededBytes);

    void synced();

    /// Wakes the callers that wait for the newest assignment, if it has taken effect.
    void signalIfSettled();

    /// Runs a task that blocks on the log's disk, off the owner thread.
    ///
    /// @throws java.util.concurrent.RejectedExecutionException if the broker is shutting down
    void runOnDisk(Path directory, Runnable task);

    /// Closes a damaged log and starts its repair. The caller must no longer use the log.
    void closeForRepair(PartitionLog log, OffsetRange suspect);

    /// Reopens the log after its disk was full. The caller must no longer use the old instance.
    void reopen(PartitionLog log);
}
