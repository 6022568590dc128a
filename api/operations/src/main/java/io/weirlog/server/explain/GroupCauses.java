package io.weirlog.server.explain;

import io.weirlog.internal.v1.StalledPartition;
import io.weirlog.metadata.access.QuotaKey;
import io.weirlog.server.ProtoTimes;
import io.weirlog.server.explain.finding.Finding;
import io.weirlog.server.explain.finding.GroupFinding;
import io.weirlog.server.explain.finding.PartitionName;
import io.weirlog.server.explain.finding.Since;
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
import java.util.stream.Collectors;

/// Finds out why a group is stuck or lagging, from its coordinator's description.
///
/// A partition counts as stuck if it has an owner, its offset has stayed the same for three measurements, and the
/// record there is a minute old. So a working consumer that commits very rarely looks stuck too.
public final class GroupCauses {
    /// A shorter lag is normal, because an active group always has some unread records.
    private static final Duration BEHIND_MIN = Duration.ofSeconds(10);

    /// The age of an unread record from which its group may count as stuck. Most clients commit more often.
    static final Duration STUCK_MIN = Duration.ofMinutes(1);
    /// The age of an unread record from which the lag is a finding of the cluster.
    private static final Duration FAR_BEHIND_MIN = Duration.ofMinutes(5);

    private GroupCauses() {}

    /// Returns the findings that matter for the whole cluster.
    static List<GroupFinding> serious(DescribeGroupResponse group, List<StalledPartition> stalled, Instant now) {
        return of(group, stalled, now).stream()
                .filter(finding -> switch (finding) {
                    case GroupFinding.Stuck _, GroupFinding.RecordsLost _ -> true;
                    case GroupFinding.Behind behind ->
                        behind.partitions().getFirst().age().compareTo(FAR_BEHIND_MIN) >= 0;
                    case GroupFinding.WithoutMembers _ -> isFarBehind(group);
                    case GroupFinding.Rebalances _, GroupFinding.RevocationPending _, GroupFinding.NoCoordinator _ ->
                        false;
                })
                .toList();
    }

    /// Returns the findings, the most severe first.
    ///
    /// @param stalled the stalled partitions as the coordinator last measured; a partition that has moved since is
    ///     not stuck
    static List<GroupFinding> of(DescribeGroupResponse group, List<StalledPartition> stalled, Instant now) {
        var findings = new ArrayList<GroupFinding>();
        revocations(group, now).forEach(findings::add);
        var revoked = new HashSet<PartitionName>();
        group.getDelaysList().stream()
                .filter(delay -> delay.getKind() == GroupDelayKind.GROUP_DELAY_KIND_REVOKING)
                .forEach(delay -> revoked.addAll(names(delay.getPartitionsList())));
        for (var delay : group.getDelaysList()) {
            rebalance(group.getGroupId(), delay, revoked, now).ifPresent(findings::add);
        }
        lost(group).ifPresent(findings::add);
        if (group.getState() == GroupState.GROUP_STATE_EMPTY) {
            withoutMembers(group).ifPresent(findings::add);
        } else {
            findings.addAll(lagging(group, stalled, now));
        }
        return findings;
    }

    /// Returns the missing ports and the quotas that may hold the members back.
    static List<Finding> obstacles(DescribeGroupResponse group, Snapshot snapshot) {
        var partitions = group.getOffsetsList().stream()
                .flatMap(
                        offset -> snapshot
                                .image()
                                .topic(offset.getTopic())
                                .flatMap(topic -> topic.partition(offset.getPartition()))
                                .stream());
        var clientIds = group.getMembersList().stream()
                .map(member -> member.getSubscription().getClientId())
                .collect(Collectors.toSet());
        var findings = new ArrayList<Finding>(SetupCauses.ofLeaders(snapshot.image(), partitions));
        findings.addAll(QuotaCauses.throttles(snapshot, QuotaKey.BYTES_READ_PER_SECOND, clientIds::contains));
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

    /// @param revoked the partitions being revoked; another finding already names the members that wait for them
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

    /// A gap of one offset is ignored: it is usually the marker after the last transaction that the group read.
    static Optional<GroupFinding> lost(DescribeGroupResponse group) {
        var lost = group.getOffsetsList().stream()
                .filter(offset -> gap(offset) > 1 && !isRestored(offset, group))
                .toList();
        return lost.isEmpty()
                ? Optional.empty()
                : Optional.of(new GroupFinding.RecordsLost(
                        group.getGroupId(),
                        lost.stream()
                                .map(offset -> new PartitionName(offset.getTopic(), offset.getPartition()))
                                .toList(),
                        lost.stream().mapToLong(GroupCauses::gap).sum()));
    }

    /// A restore from the trash copies the lost records to `TOPIC.restored`, and gives the group a position there.
    private static boolean isRestored(GroupOffset lost, DescribeGroupResponse group) {
        return group.getOffsetsList().stream()
                .anyMatch(copy -> copy.getTopic().startsWith(lost.getTopic() + ".restored")
                        && copy.getPartition() == lost.getPartition()
                        && copy.getLogStartOffset() <= lost.getCommitted().getNextOffset()
                        && copy.getHighWatermark() >= lost.getLogStartOffset());
    }

    private static long gap(GroupOffset offset) {
        return offset.hasCommitted() ? next(offset) - offset.getCommitted().getNextOffset() : 0;
    }

    /// Returns the offset of the first unread record that still exists.
    static long next(GroupOffset offset) {
        return Math.max(offset.getCommitted().getNextOffset(), offset.getLogStartOffset());
    }

    static Duration age(GroupOffset offset) {
        return duration(offset.getLagAge());
    }

    static Duration lagAge(DescribeGroupResponse group) {
        return group.getOffsetsList().stream()
                .map(GroupCauses::age)
                .max(Comparator.naturalOrder())
                .orElse(Duration.ZERO);
    }

    public static boolean isBehind(DescribeGroupResponse group) {
        return lagAge(group).compareTo(BEHIND_MIN) >= 0;
    }

    static boolean isFarBehind(DescribeGroupResponse group) {
        return lagAge(group).compareTo(FAR_BEHIND_MIN) >= 0;
    }

    private static List<GroupFinding> lagging(
            DescribeGroupResponse group, List<StalledPartition> stalled, Instant now) {
        var behind = behind(group);
        var stuck = behind.stream()
                .filter(one -> stalledSince(one, stalled).isPresent())
                .toList();
        var slow = behind.stream().filter(one -> !stuck.contains(one)).toList();
        var findings = new ArrayList<GroupFinding>();
        if (!stuck.isEmpty()) {
            findings.add(new GroupFinding.Stuck(group.getGroupId(), stuck, stalledSince(stuck.getFirst(), stalled)));
        }
        if (!slow.isEmpty()) {
            var since = Since.exactly(now.minus(slow.getFirst().age()));
            findings.add(new GroupFinding.Behind(
                    group.getGroupId(), slow, group.getOffsetsCount() - behind.size(), Optional.of(since)));
        }
        return findings;
    }

    private static Optional<Since> stalledSince(GroupFinding.PartitionBehind behind, List<StalledPartition> stalled) {
        return stalled.stream()
                .filter(one -> one.getOffset() == behind.offset()
                        && behind.partition().equals(new PartitionName(one.getTopic(), one.getPartition())))
                .map(one -> new Since(Instant.ofEpochMilli(one.getSinceMillis()), true))
                .findFirst();
    }

    private static List<GroupFinding.PartitionBehind> behind(DescribeGroupResponse group) {
        return group.getOffsetsList().stream()
                .filter(offset -> offset.getLagRecords() > 0 && age(offset).compareTo(BEHIND_MIN) >= 0)
                .map(offset -> new GroupFinding.PartitionBehind(
                        new PartitionName(offset.getTopic(), offset.getPartition()),
                        next(offset),
                        offset.getLagRecords(),
                        age(offset),
                        Optional.of(offset.getMemberId()).filter(member -> !member.isEmpty())))
                .sorted(Comparator.comparing(GroupFinding.PartitionBehind::age).reversed())
                .toList();
    }

    /// Returns when the delay began. A coordinator counts only the time since it took over.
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
