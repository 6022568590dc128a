package io.weirlog.server.partition;

import io.weirlog.common.LeaderEpoch;

/// The kinds of offset lookup in a partition.
public sealed interface OffsetQuery {
    /// The first readable offset.
    record Earliest() implements OffsetQuery {}

    /// The first offset on the leader's own disk.
    record EarliestLocal() implements OffsetQuery {}

    /// The last offset in the archive (KIP-1005); [OffsetResult.TooLate] if the archive has no records.
    record LatestArchived() implements OffsetQuery {}

    /// The first offset that is not archived yet (KIP-1023); [OffsetResult.TooLate] if the topic has no archive.
    record EarliestPendingUpload() implements OffsetQuery {}

    /// The offset after the last readable record.
    record Latest() implements OffsetQuery {}

    /// The given offset, if a reader can begin there. It is unvalidated client input, and is refused if out of range.
    record At(long offset) implements OffsetQuery {}

    /// The offset of the first record whose timestamp is at or after the given time.
    record AtTime(long timestampMillis) implements OffsetQuery {}

    /// The offset of the first record with the largest timestamp (KIP-734).
    record LatestTime() implements OffsetQuery {}

    /// The end of the latest epoch that is not after this one (KIP-279).
    record EndOfEpoch(LeaderEpoch epoch) implements OffsetQuery {}
}
