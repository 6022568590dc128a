package io.weirlog.coordinator.group;

import io.weirlog.coordinator.Timetable;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;

/// Schedules the groups that need a new target assignment. Large groups have a cooldown between assignments, so that
/// one assignment covers a burst of joins.
final class RegroupQueue {
    private final Timetable<GroupId> queue = new Timetable<>();
    /// The end of each group's cooldown.
    private final Map<GroupId, Long> restUntilMillis = new HashMap<>();

    boolean isResting(GroupId group, long nowMillis) {
        return restUntilMillis.getOrDefault(group, nowMillis) > nowMillis;
    }

    boolean contains(GroupId group) {
        return queue.atMillis(group).isPresent();
    }

    /// Queues the group for the end of its cooldown.
    void add(GroupId group, long nowMillis) {
        if (!contains(group)) {
            queue.set(group, Math.max(nowMillis, restUntilMillis.getOrDefault(group, nowMillis)));
        }
    }

    /// The next group whose turn has come.
    Optional<GroupId> poll(long nowMillis) {
        return queue.poll(nowMillis);
    }

    OptionalLong nextMillis() {
        return queue.nextMillis();
    }

    /// Records that the group has a new assignment, and starts its cooldown.
    void done(GroupId group, long nowMillis, long restMillis) {
        queue.remove(group);
        restUntilMillis.remove(group);
        restUntilMillis.values().removeIf(until -> until <= nowMillis);
        if (restMillis > 0) {
            restUntilMillis.put(group, nowMillis + restMillis);
        }
    }
}
