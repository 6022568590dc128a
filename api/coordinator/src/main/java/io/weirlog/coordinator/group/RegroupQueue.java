package io.weirlog.coordinator.group;

import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeSet;

/// Schedules the groups that need a new target assignment. Large groups have a cooldown between assignments, so that
/// one assignment covers a burst of joins.
final class RegroupQueue {
    private final NavigableSet<Due> queue = new TreeSet<>();
    private final Map<GroupId, Due> queued = new HashMap<>();
    /// The end of each group's cooldown.
    private final Map<GroupId, Long> restUntilMillis = new HashMap<>();

    private record Due(long atMillis, GroupId group) implements Comparable<Due> {
        private static final Comparator<Due> ORDER =
                Comparator.comparingLong(Due::atMillis).thenComparing(Due::group);

        @Override
        public int compareTo(Due that) {
            return ORDER.compare(this, that);
        }
    }

    boolean isResting(GroupId group, long nowMillis) {
        return restUntilMillis.getOrDefault(group, nowMillis) > nowMillis;
    }

    boolean contains(GroupId group) {
        return queued.containsKey(group);
    }

    /// Queues the group for the end of its cooldown.
    void add(GroupId group, long nowMillis) {
        if (!contains(group)) {
            var due = new Due(Math.max(nowMillis, restUntilMillis.getOrDefault(group, nowMillis)), group);
            queued.put(group, due);
            queue.add(due);
        }
    }

    /// The next group whose turn has come.
    Optional<GroupId> poll(long nowMillis) {
        if (queue.isEmpty() || queue.first().atMillis() > nowMillis) {
            return Optional.empty();
        }
        var group = queue.first().group();
        remove(group);
        return Optional.of(group);
    }

    OptionalLong nextMillis() {
        return queue.isEmpty()
                ? OptionalLong.empty()
                : OptionalLong.of(queue.first().atMillis());
    }

    /// Records that the group has a new assignment, and starts its cooldown.
    void done(GroupId group, long nowMillis, long restMillis) {
        remove(group);
        restUntilMillis.remove(group);
        restUntilMillis.values().removeIf(until -> until <= nowMillis);
        if (restMillis > 0) {
            restUntilMillis.put(group, nowMillis + restMillis);
        }
    }

    private void remove(GroupId group) {
        var due = queued.remove(group);
        if (due != null) {
            queue.remove(due);
        }
    }
}
