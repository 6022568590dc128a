package io.weirlog.coordinator.group;

import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.UUID;

/// Where a group reads on in one partition.
///
/// @param nextOffset negative only from Kafka clients: [#LATEST], [#EARLIEST], or else no position at all
/// @param leaderEpoch of the last record read
/// @param metadataIndex of the metadata that the topic was found in: only newer ones can tell that it is gone
/// @param request that stored it, if that has an id
/// @param previous the offset before, of one that was set and not committed
public record CommittedOffset(
        long nextOffset,
        OptionalInt leaderEpoch,
        String note,
        long commitMillis,
        long metadataIndex,
        Optional<UUID> request,
        OptionalLong previous) {
    /// Kafka clients commit it to continue at the end of the partition.
    public static final long LATEST = -1;
    /// Kafka clients commit it to continue at the start of the partition.
    public static final long EARLIEST = -2;

    /// The same, committed at another time.
    CommittedOffset at(long otherCommitMillis) {
        return new CommittedOffset(nextOffset, leaderEpoch, note, otherCommitMillis, metadataIndex, request, previous);
    }
}
