package io.weirlog.common;

import java.util.Collections;
import java.util.Map;
import java.util.OptionalInt;
import java.util.TreeMap;

/// The offset from which a recovery has given up other records than those of a partition's log (ADR 66). Groups and
/// queues go back to it, because a later position may count those records.
///
/// @param metadataIndex positions that were stored under older metadata are in doubt
/// @param trustedEnds the end offsets of the leader epochs whose readers are known to have read this log
public record Fork(long offset, long metadataIndex, Map<Integer, Long> trustedEnds) {
    public Fork {
        Invariant.check(offset >= 0, "a fork at the negative offset %d", offset);
        trustedEnds = Collections.unmodifiableMap(new TreeMap<>(trustedEnds));
    }

    public Fork recordedAt(long index) {
        return new Fork(offset, index, trustedEnds);
    }

    /// Whether a reader has reached `position` in this log.
    ///
    /// @param lastEpoch the leader epoch of the last record that it has read
    public boolean trusts(long position, OptionalInt lastEpoch) {
        return lastEpoch.isPresent() && position <= trustedEnds.getOrDefault(lastEpoch.getAsInt(), -1L);
    }
}
