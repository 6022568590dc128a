package io.weirlog.server.explain;

import io.weirlog.internal.v1.LaggingGroup;
import io.weirlog.server.group.GroupMeters;
import io.weirlog.v1.DescribeGroupResponse;
import io.weirlog.v1.GroupOffset;
import io.weirlog.v1.GroupState;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// Finds the groups that are stuck or far behind, by comparing periodic measurements. The time of the last commit
/// would not do: many clients commit the same offset again and again.
///
/// One thread at a time measures. Any thread may call [#worst].
public final class LaggingGroups implements GroupMeters.Listener {
    static final int GROUPS_MAX = 20;
    static final Comparator<LaggingGroup> WORST_FIRST = Comparator.comparing(
                    (LaggingGroup group) -> group.getStalledCount() > 0)
            .thenComparing(LaggingGroup::getHasMembers)
            .thenComparingLong(LaggingGroup::getLagMillis)
            .reversed();

    /// A partition is stalled once that many measurements have found an owner, unread records and the same offset.
    private static final int ROUNDS_MIN = 3;
    /// Only this many partitions of each group are watched: those with the oldest unread records.
    private static final int PARTITIONS_MAX = 16;

    private record Position(String group, String topic, int partition, long offset) {}

    private record Seen(long sinceMillis, int rounds) {}

    private Map<Position, Seen> previous = Map.of();
    private Map<Position, Seen> current = new HashMap<>();
    private final Map<String, LaggingGroup> found = new LinkedHashMap<>();
    private volatile List<LaggingGroup> worst = List.of();

    /// Adds a group to the current round.
    @Override
    public void measured(DescribeGroupResponse group, long nowMillis) {
        var lagging = LaggingGroup.newBuilder()
                .setGroupId(group.getGroupId())
                .setHasMembers(group.getState() != GroupState.GROUP_STATE_EMPTY)
                .setLagMillis(GroupCauses.lagAge(group).toMillis());
        group.getOffsetsList().stream()
                .filter(offset -> offset.getLagRecords() > 0)
                .sorted(Comparator.comparing(
                                (GroupOffset offset) -> !offset.getMemberId().isEmpty())
                        .thenComparing(GroupCauses::age)
                        .reversed())
                .limit(PARTITIONS_MAX)
                .forEach(offset -> watch(lagging, offset, nowMillis));
        if (lagging.getStalledCount() > 0
                || GroupCauses.isFarBehind(group)
                || GroupCauses.lost(group).isPresent()) {
            found.put(group.getGroupId(), lagging.build());
        }
    }

    private void watch(LaggingGroup.Builder group, GroupOffset offset, long nowMillis) {
        var position =
                new Position(group.getGroupId(), offset.getTopic(), offset.getPartition(), GroupCauses.next(offset));
        var before = previous.getOrDefault(position, new Seen(nowMillis, 0));
        // A crashing consumer often leaves its partition unowned. Such a round neither counts nor ends the stall.
        var seen = offset.getMemberId().isEmpty() ? before : new Seen(before.sinceMillis(), before.rounds() + 1);
        if (seen.rounds() > 0) {
            current.put(position, seen);
        }
        if (seen.rounds() >= ROUNDS_MIN && GroupCauses.age(offset).compareTo(GroupCauses.STUCK_MIN) >= 0) {
            group.addStalledBuilder()
                    .setTopic(position.topic())
                    .setPartition(position.partition())
                    .setOffset(position.offset())
                    .setSinceMillis(seen.sinceMillis());
        }
    }

    /// Publishes the round's result, and forgets the groups that were not in it.
    @Override
    public void endRound() {
        worst = found.values().stream().sorted(WORST_FIRST).limit(GROUPS_MAX).toList();
        found.clear();
        previous = current;
        current = new HashMap<>();
    }

    /// Returns the result of the last round, the worst first.
    public List<LaggingGroup> worst() {
        return worst;
    }
}
