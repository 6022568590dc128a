package io.weirlog.metadata.controller;

import io.weirlog.common.Fork;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/// Finds the offset to which readers must go back if a partition continues with one log (ADR 66).
///
/// @param kept that log
/// @param start the first offset that clients can read in it, which a tiered log has in the archive
record LogForks(LogEnd kept, long start) {
    /// Returns the first offset at which `other` may have had other records. Empty if none of those can be read.
    ///
    /// @param differs whether the logs have different records in one epoch, so that their epochs prove nothing
    Optional<Long> from(LogEnd other, boolean differs) {
        long fork = Math.max(start, differs ? 0 : kept.commonEnd(other));
        return Optional.of(fork).filter(_ -> fork < other.endOffset());
    }

    /// Returns a fork that concerns all readers.
    static Fork strict(long offset) {
        return new Fork(offset, 0, Map.of());
    }

    /// Returns a fork that spares the readers whose last record is in the kept log.
    ///
    /// @param isGrowing whether the log has a leader, so that its last epoch has no end yet
    Fork lenient(long offset, boolean isGrowing) {
        var ends = new TreeMap<Integer, Long>();
        kept.epochs().stream()
                .filter(epoch -> epoch.endOffset() > offset)
                .forEach(epoch -> ends.put(epoch.epoch(), epoch.endOffset()));
        if (isGrowing && !kept.epochs().isEmpty()) {
            ends.put(kept.lastEpoch(), Long.MAX_VALUE);
        }
        return new Fork(offset, 0, ends);
    }
}
