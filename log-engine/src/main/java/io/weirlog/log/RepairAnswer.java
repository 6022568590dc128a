package io.weirlog.log;

import io.weirlog.common.Offset;
import java.nio.ByteBuffer;

/// A replica's answer for the first offset of a [RepairRequest].
public sealed interface RepairAnswer {
    /// Validated batches: all that the replica has from that offset up to `next`. Compaction may have left none.
    ///
    /// @param droppedDeletesEnd see [DroppedDeletes#end]
    record Batches(ByteBuffer bytes, Offset next, Offset droppedDeletesEnd) implements RepairAnswer {}

    /// The replica's copy is damaged too, up to `end`.
    record Damaged(Offset end) implements RepairAnswer {}

    /// The replica's log does not reach that offset in that epoch: it is behind, or the two logs have diverged.
    record Absent() implements RepairAnswer {}

    /// The replica's log begins later.
    record Deleted(Offset start) implements RepairAnswer {}

    /// The replica cannot be reached, or cannot answer now.
    record Unavailable() implements RepairAnswer {}

    /// The replica's version does not serve repairs, or an open transaction keeps it from leaving aborted records out.
    record Declined() implements RepairAnswer {}
}
