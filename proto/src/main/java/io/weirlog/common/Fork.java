package io.weirlog.common;

import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/// The offset from which a partition may have had other records than it has since a recovery or an unclean election
/// (ADR 66). Groups and queues go back to it, because a later position may count those records.
///
/// @param metadataIndex positions that were stored under older metadata are in doubt
/// @param trustedEnds written by version 0.6.0, and kept only so that controllers of both versions have equal states
/// @param nextEpoch a log with this leader epoch or a later one has followed the fork; 0 below feature level 7
/// @param isCut whether the records from the offset on were dropped on purpose, so that each replica must drop them
/// @param keptEpoch a cut also drops the records of later leader epochs, which lie before the offset after a loss
public record Fork(
        long offset,
        long metadataIndex,
        Map<Integer, Long> trustedEnds,
        int nextEpoch,
        boolean isCut,
        Optional<LeaderEpoch> keptEpoch) {
    public Fork {
        Invariant.check(offset >= 0, "a fork at the negative offset %d", offset);
        trustedEnds = Collections.unmodifiableMap(new TreeMap<>(trustedEnds));
    }

    /// A fork from below feature level 7.
    public Fork(long offset, long metadataIndex, Map<Integer, Long> trustedEnds) {
        this(offset, metadataIndex, trustedEnds, 0, false, Optional.empty());
    }

    /// Returns a fork that is not recorded yet.
    public static Fork at(long offset) {
        return new Fork(offset, 0, Map.of());
    }

    public Fork recordedAt(long index) {
        return new Fork(offset, index, trustedEnds, nextEpoch, isCut, keptEpoch);
    }

    public Fork before(LeaderEpoch next) {
        return new Fork(offset, metadataIndex, trustedEnds, next.value(), isCut, keptEpoch);
    }

    /// Whether a log that ends in this leader epoch may still have records that the fork has given up.
    public boolean mayBeMissedBy(int lastEpoch) {
        return nextEpoch == 0 || lastEpoch < nextEpoch;
    }
}
