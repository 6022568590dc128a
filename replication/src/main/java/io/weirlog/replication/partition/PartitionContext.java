package io.weirlog.replication.partition;

import io.weirlog.log.OffsetRange;
import io.weirlog.log.PartitionLog;
import java.io.IOException;
import java.nio.file.Path;

/// The services that the parts of a [PartitionHost] need from it. All but [#name], [#assignment] and [#later] are for
/// the owner thread.
interface PartitionContext {
    /// The partition's, for people.
    String name();

    /// The newest.
    PartitionAssignment assignment();

    /// Hands a task to the owner; false if that has ended.
    boolean later(Runnable task);

    /// Stops serving: whoever waits is told that the outcome is unknown.
    void stop(String message);

    /// A write or sync of the log has failed.
    void storageFailed(IOException failure);

    /// The disk has too little room for the role: the partition is out of service until there is some.
    void outOfRoom(String message, long neededBytes);

    /// The log was synced.
    void synced();

    /// The role may be what the newest assignment says.
    void signalIfSettled();

    /// Runs what waits for the log's disk, off the owner's thread.
    ///
    /// @throws java.util.concurrent.RejectedExecutionException if all is being closed
    void runOnDisk(Path directory, Runnable task);

    /// Closes a damaged log that nobody here uses any more, and has it repaired.
    void closeForRepair(PartitionLog log, OffsetRange suspect);

    /// Opens the log anew after its disk was full. Nobody here uses it any more.
    void reopen(PartitionLog log);
}
