package io.weirlog.server.explain.text;

import io.weirlog.common.ShellCommand;
import io.weirlog.server.InternalTopics;
import io.weirlog.server.explain.finding.GroupFinding;
import io.weirlog.v1.DescribeGroupResponse;
import io.weirlog.v1.FindingKind;
import io.weirlog.v1.GroupOffset;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The texts of findings about groups.
public final class GroupTexts {
    private GroupTexts() {}

    static FindingText of(GroupFinding finding) {
        var group = finding.group();
        var describe = List.of(ShellCommand.format("weirlog group describe %s", group));
        return switch (finding) {
            case GroupFinding.RevocationPending one ->
                new FindingText(
                        FindingKind.FINDING_KIND_REVOCATION_PENDING,
                        "Member " + one.member() + " has not released " + FindingTexts.partitions(one.partitions())
                                + (one.waiting().isEmpty()
                                        ? ""
                                        : ": " + FindingTexts.names(one.waiting())
                                                + (one.waiting().size() == 1 ? " is" : " are") + " waiting")
                                + ".",
                        "It is still processing records, or hangs. Its last contact was "
                                + FindingTexts.time(one.silent()) + " ago.",
                        "Wait: the partitions are reassigned in " + FindingTexts.time(one.fenced())
                                + " at the latest. If this recurs, check how that member processes its records, or"
                                + " restart it.",
                        describe,
                        Map.of("group_id", group, "member_id", one.member()));
            case GroupFinding.Rebalances one ->
                new FindingText(
                        FindingKind.FINDING_KIND_GROUP_REBALANCES,
                        "Group " + group + " is rebalancing"
                                + (one.awaited().isEmpty()
                                        ? ""
                                        : ", and is waiting for " + FindingTexts.names(one.awaited()))
                                + ".",
                        one.cause(),
                        one.ends()
                                .map(ends -> "Wait: the rebalance continues in " + FindingTexts.time(ends)
                                        + " at the latest.")
                                .orElse("Wait, and check again if the rebalance does not finish."),
                        describe,
                        Map.of("group_id", group));
            case GroupFinding.WithoutMembers(var _, var _, var unread) ->
                new FindingText(
                                FindingKind.FINDING_KIND_GROUP_WITHOUT_MEMBERS,
                                "Group " + group + " has no members, and a lag of "
                                        + FindingTexts.count(unread, "record") + ".",
                                "Its consumers have stopped, or cannot log in or reach the brokers.",
                                "Start its consumers. If the group is no longer needed, delete it.",
                                describe,
                                Map.of("group_id", group))
                        .withDestructive(
                                ShellCommand.format("weirlog group delete %s", group),
                                "This deletes the committed offsets: consumers then repeat or skip records.");
            case GroupFinding.Stuck stuck -> stuck(stuck);
            case GroupFinding.RecordsLost lost -> lost(lost, describe);
            case GroupFinding.Behind behind -> behind(behind, describe);
            case GroupFinding.NoCoordinator(var _, var message) ->
                new FindingText(
                        FindingKind.FINDING_KIND_NO_COORDINATOR,
                        "The coordinator of group " + group + " is not available.",
                        message,
                        "Look at the partitions of __offsets: the leader of one of them coordinates the group.",
                        List.of(ShellCommand.format("weirlog explain topic %s", InternalTopics.OFFSETS)),
                        Map.of("group_id", group));
        };
    }

    public static String summary(DescribeGroupResponse group) {
        var unread = group.getOffsetsList().stream()
                .mapToLong(GroupOffset::getLagRecords)
                .sum();
        var state = switch (group.getState()) {
            case GROUP_STATE_EMPTY -> " has no members";
            case GROUP_STATE_STABLE -> " is stable, with " + FindingTexts.count(group.getMembersCount(), "member");
            case GROUP_STATE_RECONCILING ->
                " is rebalancing, with " + FindingTexts.count(group.getMembersCount(), "member");
            case GROUP_STATE_UNSPECIFIED, UNRECOGNIZED -> "";
        };
        return "Group " + group.getGroupId() + state + ". Its lag is " + FindingTexts.count(unread, "record") + ".";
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
                "Group " + behind.group() + " is " + FindingTexts.count(records, "record") + " behind in "
                        + behind.partitions().stream()
                                .limit(3)
                                .map(one -> one.partition().toString())
                                .collect(Collectors.joining(", "))
                        + (behind.partitions().size() > 3 ? ", ..." : "") + ".",
                cause,
                remedy,
                describe,
                about(behind.group(), first));
    }

    private static FindingText stuck(GroupFinding.Stuck stuck) {
        var first = stuck.partitions().getFirst();
        var partition = first.partition();
        int others = stuck.partitions().size() - 1;
        return new FindingText(
                FindingKind.FINDING_KIND_GROUP_STUCK,
                "Group " + stuck.group() + " is stuck at offset " + first.offset() + " of " + partition
                        + (others == 0 ? "" : ", and in " + FindingTexts.count(others, "other partition")) + ".",
                first.member().map(member -> "Member " + member).orElse("Its consumer")
                        + " does not advance, with a lag of "
                        + FindingTexts.count(first.records(), "record")
                        + ". It fails on a record, hangs, waits for an open transaction, or does not commit.",
                "Look at the record and at the consumer's log. To skip the record, stop the consumers and use"
                        + " `weirlog group seek`.",
                List.of(
                        ShellCommand.format(
                                "weirlog consume %s --partition %s --from %s --max-records 1",
                                partition.topic(), partition.partition(), first.offset()),
                        ShellCommand.format("weirlog group describe %s", stuck.group())),
                about(stuck.group(), first));
    }

    private static FindingText lost(GroupFinding.RecordsLost lost, List<String> describe) {
        var trash = ShellCommand.format(
                "weirlog trash list %s", lost.partitions().getFirst().topic());
        return new FindingText(
                FindingKind.FINDING_KIND_GROUP_RECORDS_LOST,
                "Group " + lost.group() + " has lost up to " + FindingTexts.count(lost.offsets(), "unread record")
                        + " of " + FindingTexts.names(lost.partitions()) + ".",
                "Retention or an operator deleted them before the group committed them.",
                "Its consumers continue as their reset policy says. The trash may still have the records, and can"
                        + " restore them. To prevent more losses, keep the consumers running, or raise retention.ms and"
                        + " retention.bytes.",
                Stream.concat(describe.stream(), Stream.of(trash)).toList(),
                Map.of(
                        "group_id",
                        lost.group(),
                        "topic",
                        lost.partitions().getFirst().topic()));
    }

    private static Map<String, String> about(String group, GroupFinding.PartitionBehind first) {
        return Map.of(
                "group_id", group,
                "topic", first.partition().topic(),
                "partition", Integer.toString(first.partition().partition()),
                "offset", Long.toString(first.offset()));
    }
}
