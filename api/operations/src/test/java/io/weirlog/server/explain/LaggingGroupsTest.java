package io.weirlog.server.explain;

import static io.weirlog.server.explain.Scene.LATER;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.weirlog.server.ProtoTimes;
import io.weirlog.server.explain.text.FindingTexts;
import io.weirlog.v1.CommittedOffset;
import io.weirlog.v1.DescribeGroupResponse;
import io.weirlog.v1.GroupOffset;
import io.weirlog.v1.GroupState;
import java.util.List;
import org.junit.jupiter.api.Test;

/// The groups that become findings of the cluster.
class LaggingGroupsTest {
    private final LaggingGroups lagging = new LaggingGroups();

    private static DescribeGroupResponse.Builder group(long committed, long lagSeconds, String member) {
        return DescribeGroupResponse.newBuilder()
                .setGroupId("billing")
                .setState(member.isEmpty() ? GroupState.GROUP_STATE_EMPTY : GroupState.GROUP_STATE_STABLE)
                .addOffsets(GroupOffset.newBuilder()
                        .setTopic("orders")
                        .setCommitted(CommittedOffset.newBuilder().setNextOffset(committed))
                        .setLagRecords(5)
                        .setLagAge(ProtoTimes.duration(lagSeconds * 1_000))
                        .setMemberId(member));
    }

    private List<String> round(DescribeGroupResponse.Builder group) {
        lagging.measured(group.build(), LATER.toEpochMilli());
        lagging.endRound();
        return findings(group);
    }

    private List<String> findings(DescribeGroupResponse.Builder group) {
        return lagging.worst().stream()
                .flatMap(one -> GroupCauses.serious(group.build(), one.getStalledList(), LATER).stream())
                .map(finding -> FindingTexts.of(finding).what())
                .toList();
    }

    @Test
    void aGroupIsStuckAfterThreeRoundsWithAnOwnerAndUntilItMoves() {
        for (var member : List.of("", "", "a", "a", "")) {
            assertEquals(List.of(), round(group(7, 60, member)));
        }
        assertEquals(List.of("Group billing is stuck at offset 7 of orders-0."), round(group(7, 60, "b")));
        assertEquals(List.of(), findings(group(8, 60, "b")));
    }

    @Test
    void aGroupThatCommitsOnceAMinuteIsNotStuck() {
        for (int seconds = 0; seconds < 60; seconds++) {
            assertEquals(List.of(), round(group(7, seconds, "a")));
        }
    }

    @Test
    void aGroupThatMovesIsReportedFromFiveMinutesOfLag() {
        for (int offset = 0; offset < 5; offset++) {
            assertEquals(List.of(), round(group(offset, 299, "a")));
        }
        assertEquals(List.of("Group billing is 5 records behind in orders-0."), round(group(5, 300, "a")));
        assertEquals(List.of("Group billing has no members, and a lag of 5 records."), round(group(5, 300, "")));
    }

    @Test
    void deletedRecordsAreLostButALastMarkerIsNot() {
        var group = group(10, 0, "a");
        group.getOffsetsBuilder(0).setLogStartOffset(11);
        assertEquals(List.of(), round(group));
        group.getOffsetsBuilder(0).setLogStartOffset(150);
        assertEquals(List.of("Group billing has lost up to 140 unread records of orders-0."), round(group));
        var restored = group.clone();
        var copy = restored.addOffsetsBuilder().setTopic("orders.restored").setHighWatermark(150);
        copy.getCommittedBuilder().setNextOffset(10);
        assertEquals(List.of(), round(restored));
        group.getOffsetsBuilder(0).clearCommitted();
        assertEquals(List.of(), round(group));
    }

    @Test
    void abandonedGroupsDoNotHideAnActiveOne() {
        for (int i = 0; i < 100; i++) {
            lagging.measured(group(0, 86_400, "").setGroupId("old-" + i).build(), 0);
        }
        round(group(0, 300, "a"));
        assertEquals(LaggingGroups.GROUPS_MAX, lagging.worst().size());
        assertEquals("billing", lagging.worst().getFirst().getGroupId());
        lagging.endRound();
        assertEquals(List.of(), lagging.worst());
    }
}
