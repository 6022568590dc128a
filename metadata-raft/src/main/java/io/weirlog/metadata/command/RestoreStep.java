package io.weirlog.metadata.command;

import io.weirlog.common.TopicId;
import java.util.List;

/// A step of a restore that a repetition must not take again.
public sealed interface RestoreStep {
    /// Chooses the checkpoint for the restore of a whole backup. Another checkpoint brings deleted topics back, but no
    /// deleted entries.
    record Begun(String backup, long checkpointMillis) implements RestoreStep {}

    /// @param fingerprints the fingerprints of users, tokens, roles, rules, quotas or settings
    /// @param last whether all entries of the backup are back now
    record Entries(String backup, List<Long> fingerprints, boolean last) implements RestoreStep {
        public Entries {
            fingerprints = List.copyOf(fingerprints);
        }
    }

    /// Finishes a topic that keeps `importing=true`. The removal of that config finishes all others.
    record TopicFinished(TopicId topic) implements RestoreStep {}
}
