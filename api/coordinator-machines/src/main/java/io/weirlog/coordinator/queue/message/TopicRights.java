package io.weirlog.coordinator.queue.message;

import java.util.Set;

/// The rights of a take's user to the topics of its queue, the dead topic included.
public record TopicRights(Set<String> readable, Set<String> refused) {
    public TopicRights {
        readable = Set.copyOf(readable);
        refused = Set.copyOf(refused);
    }
}
