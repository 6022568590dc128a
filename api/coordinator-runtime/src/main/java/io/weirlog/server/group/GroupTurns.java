package io.weirlog.server.group;

import io.weirlog.v1.GroupState;
import io.weirlog.v1.GroupSummary;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;

/// Chooses the groups that a round measures, so that a round stays short and every group gets its turn.
final class GroupTurns {
    /// So many groups are measured in every round, and as many of the others in turn.
    static final int WATCHED_MAX = 1_000;

    private String lastInTurn = "";

    /// Groups with members are watched first, because finding a stalled one takes consecutive rounds.
    ///
    /// @param lagSeconds the last known lag of each group that has one
    List<GroupSummary> next(List<GroupSummary> all, Map<String, Double> lagSeconds) {
        var ranked = all.stream()
                .sorted(Comparator.comparing((GroupSummary group) -> group.getState() == GroupState.GROUP_STATE_EMPTY)
                        .thenComparingDouble(group -> -lagSeconds.getOrDefault(group.getGroupId(), 0.0)))
                .toList();
        var chosen = new ArrayList<>(ranked.subList(0, Math.min(WATCHED_MAX, ranked.size())));
        var inTurn = ranked.stream()
                .skip(WATCHED_MAX)
                .sorted(Comparator.comparing(
                                (GroupSummary group) -> group.getGroupId().compareTo(lastInTurn) <= 0)
                        .thenComparing(GroupSummary::getGroupId))
                .limit(WATCHED_MAX)
                .toList();
        if (!inTurn.isEmpty()) {
            lastInTurn = inTurn.getLast().getGroupId();
        }
        chosen.addAll(inTurn);
        return chosen;
    }
}
