package io.weirlog.mirror.core;

import io.weirlog.storage.v1.MirroredPartition;
import io.weirlog.v1.Problem;

/// A result of the work on one partition.
public sealed interface LaneEvent extends Event {
    Lane lane();

    /// The copy equals the source up to the copy's end.
    record Equal(Lane lane, MirroredPartition end) implements LaneEvent {}

    /// The target has acknowledged the offsets before `end`.
    ///
    /// @param hasHoles whether compaction may have removed records from them
    record Copied(Lane lane, MirroredPartition end, boolean hasHoles) implements LaneEvent {}

    /// The source has deleted the offsets in `[from, end)`, which the copy lacks. The lane fills the gap only after an
    /// [Effect.Fill], because no later process could tell it from markers. The start of an empty copy is no gap.
    record Missed(Lane lane, long from, long end) implements LaneEvent {}

    /// The copy has no key that the source has deleted.
    record KeysEqual(Lane lane) implements LaneEvent {}

    /// A key check has failed for a cause that waiting does not mend, and the attempt has ended.
    record KeysRefused(Lane lane, Problem problem) implements LaneEvent {}

    /// The copy has records that the source lacks.
    ///
    /// @param reason a clause that names the partition and the offsets
    record Diverged(Lane lane, String reason) implements LaneEvent {}

    /// A call or a stream has failed, and the attempt has ended.
    record Broken(Lane lane, Problem problem) implements LaneEvent {}
}
