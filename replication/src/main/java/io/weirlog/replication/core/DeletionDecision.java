package io.weirlog.replication.core;

import io.weirlog.common.Offset;
import java.util.Optional;

/// A leader's decision on a request to delete the records before an offset.
public sealed interface DeletionDecision {
    /// The records may be deleted. The host durably moves the log start to `start`, then reports
    /// [LeaderEvent.LogStartMoved], which notifies the followers.
    record Delete(Offset start) implements DeletionDecision {}

    /// The records are already deleted: the log begins at `start`.
    record AlreadyGone(Offset start) implements DeletionDecision {}

    /// The offset is beyond the high watermark. Records there may still be truncated, so they cannot be deleted.
    record BeyondHighWatermark(Offset start, Offset highWatermark) implements DeletionDecision {}

    /// The leader is new, and does not know yet how far the previous leader's high watermark had advanced.
    record EndUnknown() implements DeletionDecision {}

    /// @param epochStart the first offset of the leader's epoch; all records that earlier leaders acknowledged lie
    ///     before it
    /// @param before the requested log start; empty means the high watermark
    static DeletionDecision of(LogOutline log, Offset epochStart, Offset highWatermark, Optional<Offset> before) {
        var current = log.partitionStart();
        var start = before.orElse(highWatermark);
        if (before.isPresent() && !start.isAfter(current)) {
            return new AlreadyGone(current);
        }
        boolean knowsItsEnd = !highWatermark.isBefore(epochStart);
        if (!knowsItsEnd && (before.isEmpty() || start.isAfter(highWatermark))) {
            return new EndUnknown();
        }
        if (start.isAfter(highWatermark)) {
            return new BeyondHighWatermark(current, highWatermark);
        }
        return start.isAfter(current) ? new Delete(start) : new AlreadyGone(current);
    }
}
