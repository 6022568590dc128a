package io.weirlog.mirror.core;

import java.util.OptionalLong;

/// The state of a mirror's process, for its metrics and its line of progress.
///
/// @param isCopying false while the process waits for a role, or behind another process
/// @param isStandby whether the process has seen the target demoted, as a standby, or closed without its state
/// @param problem why it waits, or why the recovery point does not advance; empty if neither is the case
/// @param recoveryMillis the recovery point, in milliseconds since 1970; empty before the first checkpoint
/// @param stoppedSubjects the subjects of the schema registry that have a conflict
public record Progress(
        boolean isCopying,
        boolean isStandby,
        String problem,
        OptionalLong recoveryMillis,
        Topics topics,
        Offsets offsets,
        int stoppedSubjects,
        boolean rightsDiffer) {

    public record Topics(int following, int stopped, int orphaned) {}

    /// Sums over the topics that follow.
    ///
    /// @param total the offsets that the source has
    /// @param lag those that the copy lacks
    /// @param missed those that the source has deleted before they were copied
    public record Offsets(long total, long lag, long missed) {}

    public static Progress waiting(String reason, boolean isStandby, OptionalLong recoveryMillis) {
        return new Progress(
                false, isStandby, reason, recoveryMillis, new Topics(0, 0, 0), new Offsets(0, 0, 0), 0, false);
    }
}
