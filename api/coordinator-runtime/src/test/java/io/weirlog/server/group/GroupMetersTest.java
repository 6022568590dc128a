package io.weirlog.server.group;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.Duration;
import io.micrometer.core.instrument.Tags;
import io.weirlog.v1.GroupOffset;
import io.weirlog.v1.GroupState;
import io.weirlog.v1.GroupSummary;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class GroupMetersTest {
    private final GroupMeters.Rows rows = new GroupMeters.Rows();

    private void add(String group, long records, long seconds) {
        rows.add(
                Tags.of("group", group),
                GroupOffset.newBuilder()
                        .setLagRecords(records)
                        .setLagAge(Duration.newBuilder().setSeconds(seconds).setNanos(500_000_000))
                        .build());
    }

    @Test
    void aRowHasTheSumOfTheRecordsAndTheLongestTime() {
        add("a", 3, 10);
        add("a", 4, 20);
        add("a", 5, 5);
        rows.add(
                Tags.of("group", "a"), GroupOffset.newBuilder().setLagRecords(1).build());
        assertEquals(Map.of(Tags.of("group", "a"), 13.0), rows.records);
        assertEquals(Map.of(Tags.of("group", "a"), 20.5), rows.seconds);
    }

    @Test
    void whatNobodyKnowsTheTimeOfHasRecordsOnly() {
        rows.add(
                Tags.of("group", "a"), GroupOffset.newBuilder().setLagRecords(7).build());
        assertEquals(Map.of(Tags.of("group", "a"), 7.0), rows.records);
        assertEquals(Map.of(), rows.seconds);
    }

    @Test
    void theRowsOfTheLongestLagStay() {
        rows.add(
                Tags.of("group", "timeless"),
                GroupOffset.newBuilder().setLagRecords(7).build());
        add("a", 1, 10);
        add("b", 1, 30);
        add("c", 9, 20);
        rows.keepLongest(2, Set.of());
        assertEquals(Map.of(Tags.of("group", "b"), 1.0, Tags.of("group", "c"), 9.0), rows.records);
        assertEquals(rows.records.keySet(), rows.seconds.keySet());
    }

    @Test
    void abandonedGroupsLeaveHalfOfTheRowsToGroupsWithMembers() {
        add("abandoned", 1, 900);
        add("down", 1, 800);
        add("slow", 1, 20);
        add("fast", 1, 1);
        rows.keepLongest(2, Set.of("slow", "fast"));
        assertEquals(Set.of("abandoned", "slow"), rows.secondsByGroup().keySet());
    }

    @Test
    void abandonedGroupsHideNeitherAGroupWithMembersNorALag() {
        var all = IntStream.range(0, 5_000)
                .mapToObj(i -> GroupSummary.newBuilder()
                        .setGroupId("g" + i)
                        .setState(i == 4_500 ? GroupState.GROUP_STATE_STABLE : GroupState.GROUP_STATE_EMPTY)
                        .build())
                .toList();
        var turns = new GroupTurns();
        var measured = new HashSet<GroupSummary>();
        for (int round = 0; round < 4; round++) {
            var chosen = turns.next(all, Map.of("g4999", 60.0));
            assertEquals(2 * GroupTurns.WATCHED_MAX, chosen.size());
            assertEquals(List.of(all.get(4_500), all.get(4_999)), chosen.subList(0, 2));
            measured.addAll(chosen);
        }
        assertEquals(all.size(), measured.size());
    }

    @Test
    void onlyGroupsThatWaitForTheirTurnKeepTheirRows() {
        add("waits", 1, 10);
        add("deleted", 1, 30);
        rows.keepGroups(Set.of("waits"));
        assertEquals(Map.of("waits", 10.5), rows.secondsByGroup());
        assertEquals(rows.records.keySet(), rows.seconds.keySet());
    }
}
