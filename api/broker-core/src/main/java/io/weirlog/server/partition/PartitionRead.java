package io.weirlog.server.partition;

import io.weirlog.common.LeaderEpoch;
import io.weirlog.common.Offset;
import io.weirlog.common.TopicPartition;
import java.util.Optional;
import java.util.OptionalLong;

/// A client's request to read one partition.
///
/// @param from the client's offset, not yet validated; it is refused if out of range
/// @param lastEpoch the leader epoch of the record before `from`, as the reader knows it (KIP-320); empty: a truncation
///     is not noticed
/// @param maxBytes the size limit; a larger first batch is still returned whole
/// @param fromFollower whether an in-sync follower may serve the read (KIP-392)
/// @param exactEpoch whether a leader that lacks `lastEpoch` reports a truncation even if its preceding epoch reaches
///     `from`. The reader must then locate the divergence in its own epochs (Q3). A consumer's epoch is not exact:
///     tools commit the current epoch with any offset, and the log forgets an epoch without records.
/// @param epochReadFrom the first offset that the reader itself has read in `lastEpoch`. That epoch had records, so a
///     leader that lacks it has lost them.
/// @param loadedBytesMax a slice up to this size is brought into the page cache, so that a network thread can send it
public record PartitionRead(
        TopicPartition id,
        long from,
        Optional<LeaderEpoch> lastEpoch,
        int maxBytes,
        IsolationLevel isolation,
        boolean fromFollower,
        boolean exactEpoch,
        OptionalLong epochReadFrom,
        int loadedBytesMax) {
    public PartitionRead(
            TopicPartition id,
            long from,
            Optional<LeaderEpoch> lastEpoch,
            int maxBytes,
            IsolationLevel isolation,
            boolean fromFollower) {
        this(id, from, lastEpoch, maxBytes, isolation, fromFollower, false, OptionalLong.empty(), Integer.MAX_VALUE);
    }

    public PartitionRead withExactEpoch() {
        return new PartitionRead(
                id, from, lastEpoch, maxBytes, isolation, fromFollower, true, epochReadFrom, loadedBytesMax);
    }

    public PartitionRead withEpochReadFrom(OptionalLong offset) {
        return new PartitionRead(
                id, from, lastEpoch, maxBytes, isolation, fromFollower, exactEpoch, offset, loadedBytesMax);
    }

    /// Returns the read that follows this one, whose epoch was validated already.
    public PartitionRead continuedAt(Offset next) {
        return new PartitionRead(id, next.value(), Optional.empty(), maxBytes, isolation, fromFollower)
                .loadingAtMost(loadedBytesMax);
    }

    /// Returns this read for a reader that will drop a larger slice, or look at only a part of it.
    public PartitionRead loadingAtMost(int bytes) {
        return new PartitionRead(
                id, from, lastEpoch, maxBytes, isolation, fromFollower, exactEpoch, epochReadFrom, bytes);
    }
}
