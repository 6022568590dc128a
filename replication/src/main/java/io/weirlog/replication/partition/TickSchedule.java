package io.weirlog.replication.partition;

import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;

/// Decides which of a shard's partitions get a tick. A resting partition costs nothing until its deadline. Pure.
final class TickSchedule<M> {
    /// @param sinceMillis the time of the last tick that the partition got
    private record Rest(long sinceMillis, long untilMillis) {}

    private final Set<M> awake = new LinkedHashSet<>();
    private final Map<M, Rest> resting = new HashMap<>();
    private final NavigableMap<Long, Set<M>> byDeadline = new TreeMap<>();
    private long tickedMillis;

    /// Begins a tick, and returns the partitions that get it.
    List<M> due(long nowMillis) {
        tickedMillis = nowMillis;
        while (!byDeadline.isEmpty() && byDeadline.firstKey() <= nowMillis) {
            for (var member : byDeadline.pollFirstEntry().getValue()) {
                resting.remove(member);
                awake.add(member);
            }
        }
        return List.copyOf(awake);
    }

    /// Lets a partition that has just had its tick skip those before `untilMillis`.
    void rest(M member, long untilMillis) {
        if (awake.remove(member)) {
            resting.put(member, new Rest(tickedMillis, untilMillis));
            byDeadline.computeIfAbsent(untilMillis, _ -> new LinkedHashSet<>()).add(member);
        }
    }

    /// Adds a partition or ends its rest. Returns the time of the last tick, if it has skipped that.
    OptionalLong wake(M member) {
        var rest = awake.add(member) ? resting.remove(member) : null;
        if (rest == null) {
            return OptionalLong.empty();
        }
        var others = Objects.requireNonNull(byDeadline.get(rest.untilMillis()));
        others.remove(member);
        if (others.isEmpty()) {
            byDeadline.remove(rest.untilMillis());
        }
        return rest.sinceMillis() == tickedMillis ? OptionalLong.empty() : OptionalLong.of(tickedMillis);
    }

    void remove(M member) {
        wake(member);
        awake.remove(member);
    }
}
