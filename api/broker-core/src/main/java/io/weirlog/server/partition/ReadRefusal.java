package io.weirlog.server.partition;

import io.weirlog.common.LeaderEpoch;
import io.weirlog.common.Offset;

/// The reason why this broker refuses a read or an offset lookup.
public sealed interface ReadRefusal {
    /// The download continues, so a retry may succeed.
    ReadRefusal SLOW_ARCHIVE = new StorageFailed("the archive's store does not answer in time");

    /// This broker does not lead the partition, or not any more; nor may it serve the read as a follower. The metadata
    /// say who leads.
    record NotLeader() implements ReadRefusal {}

    /// This broker is still opening the log, or has just become the leader and does not know the high watermark yet.
    record Loading() implements ReadRefusal {}

    /// The log has the offsets from `start` up to, not including, `end`; a reader may also begin at `end`.
    record OutOfRange(Offset start, Offset end) implements ReadRefusal {}

    /// The reader has read records that were since truncated. Only those before `endOffset` remain in the log.
    ///
    /// @param epoch the log's latest epoch that is not after the reader's
    record Truncated(LeaderEpoch epoch, Offset endOffset) implements ReadRefusal {}

    /// The reader names a leader epoch that the partition has not had yet.
    ///
    /// @param current the partition's current leader epoch
    record UnknownEpoch(LeaderEpoch current) implements ReadRefusal {}

    /// The log's files could not be read.
    sealed interface Unreadable extends ReadRefusal {}

    /// A bound of the broker is reached: `limit` names it.
    record Overloaded(String limit) implements Unreadable {}

    /// The partition's data are corrupt. The broker logs the position.
    record Corrupt() implements Unreadable {}

    /// The partition's data cannot be read. The broker logs the cause.
    record StorageFailed(String message) implements Unreadable {}
}
