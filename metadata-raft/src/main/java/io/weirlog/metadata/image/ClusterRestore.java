package io.weirlog.metadata.image;

import java.util.UUID;
import org.pcollections.TreePSet;

/// The progress of the restore of a whole backup. Each topic's progress is in its [TopicOrigin].
///
/// @param entries fingerprints of the restored users, tokens, roles, rules, quotas and settings; empty at the end
/// @param deletedTopics the backup's ids of the topics that were restored and later deleted
public record ClusterRestore(
        String backup,
        CheckpointId checkpoint,
        TreePSet<Long> entries,
        boolean hasAllEntries,
        TreePSet<UUID> deletedTopics) {
    public static ClusterRestore begun(String backup, CheckpointId checkpoint) {
        return new ClusterRestore(backup, checkpoint, TreePSet.empty(), false, TreePSet.empty());
    }

    public boolean hasEntry(long fingerprint) {
        return hasAllEntries || entries.contains(fingerprint);
    }
}
