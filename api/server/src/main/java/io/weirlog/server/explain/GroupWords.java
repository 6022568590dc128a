package io.weirlog.server.explain;

import io.weirlog.server.InternalTopics;
import io.weirlog.v1.DescribeGroupResponse;
import io.weirlog.v1.FindingKind;
import io.weirlog.v1.GroupOffset;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/// What is so with groups, in words.
final class GroupWords {
    private GroupWords() {}

    static FindingText of(GroupFinding finding) {
        var group = finding.group();
        var describe = List.of(Commands.weirlog("group describe", group));
        return switch (finding) {
            case GroupFinding.RevocationPending one ->
                new FindingText(
                        FindingKind.FINDING_KIND_REVOCATION_PENDING,
                        "Member " + one.member() + " has not released " + Words.partitions(one.partitions())
                                + (one.waiting().isEmpty()
                                        ? ""
                                        : ": " + Words.names(one.waiting())
                                                + (one.waiting().size() == 1 ? " is" : " are") + " waiting")
                                + ".",
                        "It is still processing records, or hangs. Its last contact was " + Words.time(one.silent())
                                + " ago.",
                        "Wait: the partitions are reassigned in " + Words.time(one.fenced())
                                + " at the latest. If this recurs, check how that member processes its records, or"
                                + " restart it.",
                        describe,
                        Map.of("group_id", group, "member_id", one.member()));
            case GroupFinding.Rebalances one ->
                new FindingText(
                        FindingKind.FINDING_KIND_GROUP_REBALANCES,
                        "Group " + group + " is rebalancing"
                                + (one.awaited().isEmpty() ? "" : ", and is waiting for " + Words.names(one.awaited()))
                                + ".",
                        one.cause(),
                        one.ends()
                                .map(ends -> "Wait: the rebalance continues in " + Words.time(ends) + " at the latest.")
                                .orElse("Wait, and check again if the rebalance does not finish."),
                        describe,
                        Map.of("group_id", group));
            case GroupFinding.WithoutMembers(var _, var _, var unread) ->
                new FindingText(
                        FindingKind.FINDING_KIND_GROUP_WITHOUT_MEMBERS,
                        "Group " + group + " has no members, and a lag of " + Words.count(unread, "record") + ".",
                        "Its consumers have stopped, or cannot log in or reach the brokers.",
                        "Start its consumers. If the group is no longer needed, delete it.",
                        List.of(Commands.weirlog("group delete", group)),
                        Map.of("group_id", group));
            case GroupFinding.Behind behind -> behind(behind, describe);
            case GroupFinding.NoCoordinator(var _, var message) ->
                new FindingText(
                        FindingKind.FINDING_KIND_NO_COORDINATOR,
                        "The coordinator of group " + group + " is not available.",
                        message,
                        "Look at the partitions of __offsets: the leader of one of them coordinates the group.",
                        List.of(Commands.weirlog("explain topic", InternalTopics.OFFSETS)),
                        Map.of("group_id", group));
        };
    }

    static String summary(DescribeGroupResponse group) {
        var unread = group.getOffsetsList().stream()
                .mapToLong(GroupOffset::getLagRecords)
                .sum();
        var state = switch (group.getState()) {
            case GROUP_STATE_EMPTY -> " has no members";
            case GROUP_STATE_STABLE -> " is stable, with " + Words.count(group.getMembersCount(), "member");
            case GROUP_STATE_RECONCILING -> " is rebalancing, with " + Words.count(group.getMembersCount(), "member");
            case GROUP_STATE_UNSPECIFIED, UNRECOGNIZED -> "";
        };
        return "Group " + group.getGroupId() + state + ". Its lag is " + Words.count(unread, "record") + ".";
    }

    private static FindingText behind(GroupFinding.Behind behind, List<String> describe) {
        var first = behind.partitions().getFirst();
        var records = behind.partitions().stream()
                .mapToLong(GroupFinding.PartitionBehind::records)
                .sum();
        var members = behind.partitions().stream()
                .flatMap(partition -> partition.member().stream())
                .distinct()
                .toList();
        String cause;
        String remedy;
        if (members.isEmpty()) {
            cause = "No member is assigned to these partitions.";
            remedy = "Start a consumer that subscribes to their topic.";
        } else if (behind.others() > 0 && members.size() == 1) {
            cause = "Only partitions of member " + members.getFirst()
                    + " are lagging. It is stuck or slow, or one key has most of the records.";
            remedy = "Check how that member processes its records, or restart it.";
        } else {
            cause = "The members consume more slowly than the producers write.";
            remedy = "Start more members, up to the number of partitions, or make them faster.";
        }
        return new FindingText(
                FindingKind.FINDING_KIND_GROUP_BEHIND,
                "Group " + behind.group() + " is " + Words.count(records, "record") + " behind in "
                        + behind.partitions().stream()
                                .limit(3)
                                .map(one -> one.partition().toString())
                                .collect(Collectors.joining(", "))
                        + (behind.partitions().size() > 3 ? ", ..." : "") + "; the oldest unread record has waited for "
                        + Words.time(first.age()) + ".",
                cause,
                remedy,
                describe,
                Map.of("group_id", behind.group()));
    }
}
