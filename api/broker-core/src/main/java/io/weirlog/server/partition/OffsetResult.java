package io.weirlog.server.partition;

import io.weirlog.common.LeaderEpoch;
import io.weirlog.common.Offset;
import java.util.Optional;
import java.util.OptionalLong;

/// The result of an offset lookup.
public sealed interface OffsetResult {
    /// @param timestampMillis the record's timestamp, for a lookup by time
    /// @param epoch the epoch that was found for [OffsetQuery.EndOfEpoch]; else that of the record or the leader.
    ///     Empty if only the archive's store has it
    record Found(Offset offset, OptionalLong timestampMillis, Optional<LeaderEpoch> epoch) implements OffsetResult {
        public Found(Offset offset, OptionalLong timestampMillis, LeaderEpoch epoch) {
            this(offset, timestampMillis, Optional.of(epoch));
        }
    }

    /// No record has a timestamp at or after the requested time.
    ///
    /// @param end one past the last record that was looked at
    record TooLate(Offset end, LeaderEpoch epoch) implements OffsetResult {}

    record Refused(ReadRefusal refusal) implements OffsetResult {}
}
