package io.weirlog.metadata.command;

import io.weirlog.common.TopicId;
import io.weirlog.metadata.image.CheckpointId;
import java.util.List;

/// A step of a restore. It is recorded so that a repeated restore skips it.
public sealed interface RestoreStep {
    /// Chooses the checkpoint for the restore of a whole backup. Choosing another checkpoint restores topics that
    /// were deleted meanwhile, but not deleted users, tokens, roles, rules, quotas or settings.
    record Begun(String backup, CheckpointId checkpoint) implements RestoreStep {}

    /// @param fingerprints the fingerprints of users, tokens, roles, rules, quotas or settings
    /// @param last whether all entries of the backup are now restored
    record Entries(String backup, List<Long> fingerprints, boolean last) implements RestoreStep {
        public Entries {
            fingerprints = List.copyOf(fingerprints);
        }
    }

    /// Marks a topic that keeps `importing=true` as restored. For other topics, removing that config does so.
    record TopicFinished(TopicId topic) implements RestoreStep {}
}
