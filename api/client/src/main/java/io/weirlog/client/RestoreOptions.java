package io.weirlog.client;

import java.util.List;
import java.util.Optional;

/// Selects the data that [Backups#restore] restores.
///
/// @param backup a backup's name or its cluster's id; absent for a topic of this cluster
/// @param topic a name, or the id of a deleted topic; absent for the whole cluster
/// @param newName a new name for the topic; no offsets are restored for a renamed topic
/// @param offsets whether the positions of groups and queues are restored
public record RestoreOptions(
        Optional<String> backup, Optional<String> topic, Optional<String> newName, boolean offsets) {
    public RestoreOptions {
        // Reject empty names, because the protocol reads an empty topic as the whole cluster.
        var empty = List.of(backup, topic, newName).indexOf(Optional.of(""));
        if (empty >= 0) {
            throw new IllegalArgumentException("the name of a backup or a topic cannot be empty, but "
                    + List.of("backup", "topic", "newName").get(empty) + " is");
        }
    }

    public static RestoreOptions deletedTopic(String topic) {
        return new RestoreOptions(Optional.empty(), Optional.of(topic), Optional.empty(), true);
    }

    /// Names a topic of this cluster, which [RestoreSettings#at] restores beside the original.
    public static RestoreOptions copyOf(String topic, String newName) {
        return deletedTopic(topic).as(newName);
    }

    public static RestoreOptions cluster(String backup) {
        return new RestoreOptions(Optional.of(backup), Optional.empty(), Optional.empty(), true);
    }

    public RestoreOptions as(String name) {
        return new RestoreOptions(backup, topic, Optional.of(name), offsets);
    }

    public RestoreOptions withoutOffsets() {
        return new RestoreOptions(backup, topic, newName, false);
    }
}
