package io.weirlog.replication.partition;

import io.weirlog.common.BrokerId;
import io.weirlog.common.Offset;
import java.nio.file.Path;
import java.util.Optional;

/// A log that a starting broker finds missing, shorter than its saved watermark, or with a damaged end (L3).
///
/// The controller trusts a broker by its directories and its boot id, so it may still count this replica as complete.
/// If the replica led, its followers would truncate committed records. What is left of the log is a valid earlier state
/// of it, as after a power failure, so it is kept and catches up by epochs.
///
/// | The controller counts as complete | The log is used |
/// |---|---|
/// | not this replica | at once; a power failure under `durability=page-cache` ends here |
/// | this replica and others | once this replica has left the set ([IsrRemoval]) |
/// | only this replica, which has no saved watermark | at once: the lost part may never have been committed |
/// | only this replica, and the partition has no other | at once: nobody has more |
/// | only this replica, and the topic allows unclean elections | at once (R12) |
/// | only this replica, otherwise | after an operator has acted: a replica that is not in sync may have more |
///
/// @param end the end offset of the log; empty if its directory is missing
/// @param saved the watermark that an earlier run of the broker saved; empty for a damaged end
public record ShortLog(Path directory, Optional<Offset> end, Optional<Offset> saved) {
    public boolean mayServe(PartitionAssignment assignment, BrokerId self) {
        if (!assignment.isComplete(self)) {
            return true;
        }
        return !assignment.hasCompleteBesides(self)
                && (saved.isEmpty() || assignment.elections().unclean() || isOnlyReplica(assignment, self));
    }

    /// A replica that a reassignment is still adding may have no record at all.
    private static boolean isOnlyReplica(PartitionAssignment assignment, BrokerId self) {
        return assignment.metadata().replicas().stream()
                .allMatch(replica -> replica.equals(self) || assignment.isOnlyAdded(replica));
    }

    /// Returns a description for operators.
    public String describe() {
        return directory
                + end.map(offset -> " ends at offset " + offset).orElse(" is missing")
                + saved.map(offset -> ", but was committed up to offset " + offset)
                        .orElse("");
    }
}
