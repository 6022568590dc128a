package io.weirlog.coordinator;

import io.weirlog.common.TopicId;
import java.util.Map;
import java.util.Set;

/// What the coordinators know of the trash.
///
/// @param deleted the deleted topics that can be restored
/// @param restoring the topics that a restore from the trash still fills
public record TrashedTopics(Map<TopicId, Deleted> deleted, Set<TopicId> restoring) {
    public static final TrashedTopics NONE = new TrashedTopics(Map.of(), Set.of());

    public record Deleted(String name, long metadataIndex) {}

    public TrashedTopics {
        deleted = Map.copyOf(deleted);
        restoring = Set.copyOf(restoring);
    }
}
