package io.weirlog.metadata.image;

import io.weirlog.common.TopicPartition;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.pcollections.TreePMap;

/// The data directory of each replica of one broker, as far as the broker has reported it (KIP-858).
///
/// @param version counts the broker's accepted reports
public record ReplicaDirectories(long version, TreePMap<TopicPartition, UUID> byPartition) {
    public static final ReplicaDirectories NONE = new ReplicaDirectories(0, TreePMap.empty());

    public Optional<UUID> of(TopicPartition partition) {
        return Optional.ofNullable(byPartition.get(partition));
    }

    /// @param changes an empty value makes a replica's directory unknown
    public ReplicaDirectories with(long nextVersion, Map<TopicPartition, Optional<UUID>> changes) {
        var changed = byPartition;
        for (var change : changes.entrySet()) {
            var directory = change.getValue();
            changed = directory.isPresent()
                    ? changed.plus(change.getKey(), directory.get())
                    : changed.minus(change.getKey());
        }
        return new ReplicaDirectories(nextVersion, changed);
    }

    public ReplicaDirectories without(Collection<TopicPartition> partitions) {
        return new ReplicaDirectories(version, byPartition.minusAll(partitions));
    }
}
