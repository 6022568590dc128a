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
                        "member " + one.member() + " has not let go of " + Words.partitions(one.partitions())
                                + (one.waiting().isEmpty()
                                        ? ""
                                        : ": " + Words.names(one.waiting())
                                                + (one.waiting().size() == 1 ? " waits" : " wait") + " for that"),
                        "it still works on their records, or hangs: it was heard of " + Words.time(one.silent())
                                + " ago",
                        "Wait: others get the partitions in " + Words.time(one.fenced())
                                + " at the latest. If it happens again and again, look at what that member does with"
                                + " its records, or restart it.",
                        describe,
                        Map.of("group_id", group, "member_id", one.member()));
            case GroupFinding.Rebalances one ->
                new FindingText(
                        FindingKind.FINDING_KIND_GROUP_REBALANCES,
                        "group " + group + " shares out its partitions anew"
                                + (one.awaited().isEmpty() ? "" : ", and waits for " + Words.names(one.awaited())),
                        one.cause(),
                        one.ends()
                                .map(ends -> "Wait: it goes on in " + Words.time(ends) + " at the latest.")
                                .orElse("Wait, and ask again if it does not end."),
                        describe,
                        Map.of("group_id", group));
            case GroupFinding.WithoutMembers(var _, var _, var unread) ->
                new FindingText(
                        FindingKind.FINDING_KIND_GROUP_WITHOUT_MEMBERS,
                        "group " + group + " has no members, and " + Words.count(unread, "record") + " to read",
                        "its consumers have stopped, or cannot log in or reach the brokers",
                        "Start its consumers. If nobody needs the group any more, delete it.",
                        List.of(Commands.weirlog("group delete", group)),
                        Map.of("group_id", group));
            case GroupFinding.Behind behind -> behind(behind, describe);
            case GroupFinding.NoCoordinator(var _, var message) ->
                new FindingText(
                        FindingKind.FINDING_KIND_NO_COORDINATOR,
                        "nobody can answer for group " + group + " now",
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
            case GROUP_STATE_RECONCILING ->
                " shares out its partitions among " + Words.count(group.getMembersCount(), "member");
            case GROUP_STATE_UNSPECIFIED, UNRECOGNIZED -> "";
        };
        return "group " + group.getGroupId() + state + ", and has " + Words.count(unread, "record") + " to read";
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
            cause = "nobody reads these partitions";
            remedy = "Start a consumer that subscribes to their topic.";
        } else if (behind.others() > 0 && members.size() == 1) {
            cause = "only partitions of member " + members.getFirst() + " are behind: it is stuck or slow, or a key"
                    + " has most of the records";
            remedy = "Look at what that member does with its records, or restart it.";
        } else {
            cause = "the members read more slowly than others write";
            remedy = "Start more members, up to the number of partitions, or make them faster.";
        }
        return new FindingText(
                FindingKind.FINDING_KIND_GROUP_BEHIND,
                "group " + behind.group() + " is " + Words.count(records, "record") + " behind in "
                        + behind.partitions().stream()
                                .limit(3)
                                .map(one -> one.partition().toString())
                                .collect(Collectors.joining(", "))
                        + (behind.partitions().size() > 3 ? ", ..." : "") + "; the first of them has waited for "
                        + Words.time(first.age()),
                cause,
                remedy,
                describe,
                Map.of("group_id", behind.group()));
    }
}
