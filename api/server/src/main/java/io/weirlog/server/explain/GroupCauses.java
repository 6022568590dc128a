package io.weirlog.server.explain;

import io.weirlog.server.ProtoTimes;
import io.weirlog.v1.DescribeGroupResponse;
import io.weirlog.v1.GroupDelay;
import io.weirlog.v1.GroupDelayKind;
import io.weirlog.v1.GroupOffset;
import io.weirlog.v1.GroupState;
import io.weirlog.v1.TopicPartitions;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/// Finds out why a group does not move, or is behind, from what its coordinator says of it.
public final class GroupCauses {
    /// Of a group at work the latest records are always unread.
    private static final Duration BEHIND_MIN = Duration.ofSeconds(10);

    private GroupCauses() {}

    /// The worst first.
    public static List<GroupFinding> of(DescribeGroupResponse group, Instant now) {
        var findings = new ArrayList<GroupFinding>();
        revocations(group, now).forEach(findings::add);
        var revoked = new HashSet<PartitionName>();
        group.getDelaysList().stream()
                .filter(delay -> delay.getKind() == GroupDelayKind.GROUP_DELAY_KIND_REVOKING)
                .forEach(delay -> revoked.addAll(names(delay.getPartitionsList())));
        for (var delay : group.getDelaysList()) {
            rebalance(group.getGroupId(), delay, revoked, now).ifPresent(findings::add);
        }
        if (group.getState() == GroupState.GROUP_STATE_EMPTY) {
            withoutMembers(group).ifPresent(findings::add);
        } else {
            behind(group, now).ifPresent(findings::add);
        }
        return findings;
    }

    private static List<GroupFinding> revocations(DescribeGroupResponse group, Instant now) {
        return group.getDelaysList().stream()
                .filter(delay -> delay.getKind() == GroupDelayKind.GROUP_DELAY_KIND_REVOKING)
                .<GroupFinding>map(delay -> new GroupFinding.RevocationPending(
                        group.getGroupId(),
                        delay.getMemberId(),
                        names(delay.getPartitionsList()),
                        lasting(delay, now),
                        duration(delay.getSilentFor()),
                        duration(delay.getEndsWithin()),
                        waitingFor(group, delay.getMemberId())))
                .toList();
    }

    private static List<String> waitingFor(DescribeGroupResponse group, String holder) {
        return group.getDelaysList().stream()
                .filter(delay -> delay.getKind() == GroupDelayKind.GROUP_DELAY_KIND_WAITING
                        && delay.getAwaitedMemberIdsList().contains(holder))
                .map(GroupDelay::getMemberId)
                .toList();
    }

    /// @param revoked what is being let go of: who waits for that has been named
    private static Optional<GroupFinding> rebalance(
            String group, GroupDelay delay, Set<PartitionName> revoked, Instant now) {
        return switch (delay.getKind()) {
            case GROUP_DELAY_KIND_REGROUPING ->
                Optional.of(new GroupFinding.Rebalances(
                        group, "Members or topics have changed.", List.of(), Optional.empty(), Optional.empty()));
            case GROUP_DELAY_KIND_WAITING ->
                revoked.containsAll(names(delay.getPartitionsList()))
                        ? Optional.empty()
                        : Optional.of(new GroupFinding.Rebalances(
                                group,
                                "Member " + delay.getMemberId() + " is assigned partitions that others still own.",
                                delay.getAwaitedMemberIdsList(),
                                Optional.empty(),
                                Optional.empty()));
            case GROUP_DELAY_KIND_JOINING, GROUP_DELAY_KIND_ASSIGNING ->
                Optional.of(new GroupFinding.Rebalances(
                        group,
                        delay.getCause(),
                        delay.getAwaitedMemberIdsList(),
                        lasting(delay, now),
                        delay.hasEndsWithin() ? Optional.of(duration(delay.getEndsWithin())) : Optional.empty()));
            case GROUP_DELAY_KIND_REVOKING, GROUP_DELAY_KIND_UNSPECIFIED, UNRECOGNIZED -> Optional.empty();
        };
    }

    private static Optional<GroupFinding> withoutMembers(DescribeGroupResponse group) {
        var unread = group.getOffsetsList().stream()
                .mapToLong(GroupOffset::getLagRecords)
                .sum();
        return unread == 0
                ? Optional.empty()
                : Optional.of(new GroupFinding.WithoutMembers(
                        group.getGroupId(),
                        group.hasEmptySince()
                                ? Optional.of(Since.exactly(ProtoTimes.instant(group.getEmptySince())))
                                : Optional.empty(),
                        unread));
    }

    private static Optional<GroupFinding> behind(DescribeGroupResponse group, Instant now) {
        var behind = group.getOffsetsList().stream()
                .filter(offset -> offset.getLagRecords() > 0
                        && duration(offset.getLagAge()).compareTo(BEHIND_MIN) >= 0)
                .map(offset -> new GroupFinding.PartitionBehind(
                        new PartitionName(offset.getTopic(), offset.getPartition()),
                        offset.getLagRecords(),
                        duration(offset.getLagAge()),
                        Optional.of(offset.getMemberId()).filter(member -> !member.isEmpty())))
                .sorted(Comparator.comparing(GroupFinding.PartitionBehind::age).reversed())
                .toList();
        return behind.isEmpty()
                ? Optional.empty()
                : Optional.of(new GroupFinding.Behind(
                        group.getGroupId(),
                        behind,
                        group.getOffsetsCount() - behind.size(),
                        Optional.of(Since.exactly(now.minus(behind.getFirst().age())))));
    }

    /// A coordinator counts from when it began to be one.
    private static Optional<Since> lasting(GroupDelay delay, Instant now) {
        return delay.hasLastsFor()
                ? Optional.of(Since.exactly(now.minus(duration(delay.getLastsFor()))))
                : Optional.empty();
    }

    static List<PartitionName> names(List<TopicPartitions> topics) {
        return topics.stream()
                .flatMap(topic -> topic.getPartitionsList().stream()
                        .map(partition -> new PartitionName(topic.getTopic(), partition)))
                .toList();
    }

    static Duration duration(com.google.protobuf.Duration duration) {
        return Duration.ofSeconds(duration.getSeconds(), duration.getNanos());
    }
}
