package io.weirlog.client;

import java.util.Map;
import java.util.Optional;

/// Selects the entry that [Trash#restore] restores, and says how.
///
/// @param topic a topic's name or id
/// @param newName absent for the old name if that is free, and otherwise `NAME.restored`
/// @param offsets whether the positions of groups and queues are restored
/// @param configs replace those of the original in the new topic
/// @param acceptLoss whether records that are evicted, damaged or only on an absent broker are given up
/// @param keepSourceConfigs whether a topic that still exists keeps the configs that have deleted its records
public record TrashRestore(
        String topic,
        Optional<String> newName,
        boolean offsets,
        Map<String, String> configs,
        boolean acceptLoss,
        boolean keepSourceConfigs) {
    public TrashRestore {
        if (topic.isEmpty() || newName.equals(Optional.of(""))) {
            throw new IllegalArgumentException(
                    "the name of a topic cannot be empty, but " + (topic.isEmpty() ? "topic" : "newName") + " is");
        }
        configs = Map.copyOf(configs);
    }

    public static TrashRestore of(String topic) {
        return new TrashRestore(topic, Optional.empty(), true, Map.of(), false, false);
    }

    public TrashRestore as(String name) {
        return new TrashRestore(topic, Optional.of(name), offsets, configs, acceptLoss, keepSourceConfigs);
    }

    public TrashRestore withoutOffsets() {
        return new TrashRestore(topic, newName, false, configs, acceptLoss, keepSourceConfigs);
    }

    public TrashRestore withConfigs(Map<String, String> replaced) {
        return new TrashRestore(topic, newName, offsets, replaced, acceptLoss, keepSourceConfigs);
    }

    public TrashRestore acceptingLoss() {
        return new TrashRestore(topic, newName, offsets, configs, true, keepSourceConfigs);
    }

    public TrashRestore keepingSourceConfigs() {
        return new TrashRestore(topic, newName, offsets, configs, acceptLoss, true);
    }
}
