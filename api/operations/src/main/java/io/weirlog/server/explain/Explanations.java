package io.weirlog.server.explain;

import io.weirlog.common.BrokerId;
import io.weirlog.common.TopicPartition;
import io.weirlog.metadata.image.PartitionImage;
import io.weirlog.metadata.image.TopicImage;
import io.weirlog.server.MirrorProblems;
import io.weirlog.server.explain.finding.Finding;
import io.weirlog.server.explain.finding.PartitionFinding;
import io.weirlog.server.explain.finding.PartitionFinding.ReplicaTrouble;
import io.weirlog.server.explain.finding.PartitionName;
import io.weirlog.server.explain.text.FindingTexts;
import io.weirlog.server.explain.text.GroupTexts;
import io.weirlog.server.explain.text.TransactionTexts;
import io.weirlog.server.partition.RestoredTopics;
import io.weirlog.server.status.BrokerReport;
import io.weirlog.v1.DescribeGroupResponse;
import io.weirlog.v1.DescribeTransactionResponse;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/// Assembles the findings about one subject, such as a topic or a broker, into an explanation.
public final class Explanations {
    private static final Duration SLOW_MIN = Duration.ofSeconds(1);
    private static final Duration AT_WORK_MAX = Duration.ofSeconds(10);

    private Explanations() {}

    /// @param troubled the affected partitions that the snapshot covers
    /// @param more how many other partitions are in trouble
    /// @param groups the current state of [Snapshot#laggingGroups]
    public static Explanation cluster(
            Snapshot snapshot,
            Collection<TopicPartition> troubled,
            int more,
            List<DescribeGroupResponse> groups,
            Instant now) {
        var findings = new ArrayList<Finding>();
        var partitions = partitions(
                        snapshot, with(troubled, failed(snapshot.answers().reports())))
                .stream()
                .filter(one -> !isToldByBroker(one))
                .toList();
        RecoveryCauses.of(snapshot).ifPresent(findings::add);
        partitions.stream().filter(PartitionCauses::isUnserved).forEach(findings::add);
        findings.addAll(ClusterCauses.of(snapshot, now));
        findings.addAll(QuotaCauses.of(snapshot));
        findings.addAll(ArchiveCauses.of(snapshot.answers()));
        partitions.stream().filter(one -> !PartitionCauses.isUnserved(one)).forEach(findings::add);
        var image = snapshot.image();
        findings.addAll(HealCauses.of(snapshot, _ -> true));
        findings.addAll(SetupCauses.of(image));
        groups.forEach(group -> findings.addAll(GroupCauses.serious(group, snapshot.stalled(group.getGroupId()), now)));
        return Explanation.traced(
                "The cluster has "
                        + FindingTexts.count(image.brokers().size(), "broker") + " and "
                        + FindingTexts.count(image.partitionCount(), "partition") + ".",
                image,
                findings,
                more);
    }

    /// Returns whether the finding about its broker covers this follower, as it may thousands of others.
    private static boolean isToldByBroker(PartitionFinding finding) {
        return finding instanceof PartitionFinding.OutOfSync(var _, var _, var leads, var _, var trouble)
                && !leads
                && (trouble instanceof ReplicaTrouble.OutOfService
                        || trouble instanceof ReplicaTrouble.Silent
                        || trouble instanceof ReplicaTrouble.Demoted);
    }

    /// Returns the partitions that brokers report as offline or damaged, which the metadata may not show.
    private static List<TopicPartition> failed(Collection<BrokerReport> reports) {
        return reports.stream()
                .flatMap(report -> report.replicas().entrySet().stream())
                .filter(replica -> replica.getValue().outage().isPresent()
                        || !replica.getValue().damage().isEmpty())
                .map(Map.Entry::getKey)
                .toList();
    }

    private static Set<TopicPartition> with(Collection<TopicPartition> some, Collection<TopicPartition> others) {
        var all = new LinkedHashSet<>(some);
        all.addAll(others);
        return all;
    }

    private static List<PartitionFinding> partitions(Snapshot snapshot, Collection<TopicPartition> ids) {
        return ids.stream()
                .flatMap(id -> PartitionCauses.of(snapshot, id).stream())
                .sorted(Comparator.comparingInt(Explanations::rank))
                .toList();
    }

    private static int rank(PartitionFinding finding) {
        return switch (finding) {
            case PartitionFinding.NoLeader _, PartitionFinding.Stopped _ -> 0;
            case PartitionFinding.TooFewInSync _ -> 1;
            case PartitionFinding.AppendsRefused _, PartitionFinding.Damaged _ -> 2;
            case PartitionFinding.ReadersHeldBack _ -> 3;
            case PartitionFinding.OutOfSync replica -> replica.leads() ? 0 : 4;
            case PartitionFinding.AppendTimes _ -> 5;
        };
    }

    /// @param looked the partitions that the snapshot covers
    /// @param more how many other partitions are in trouble
    public static Explanation topic(
            Snapshot snapshot, TopicImage asked, Collection<TopicPartition> looked, int more, Instant now) {
        var topic = snapshot.image().topic(asked.id()).orElse(asked);
        var led = topic.partitions().stream()
                .filter(partition -> partition.leader().isPresent())
                .count();
        var whole = topic.partitions().stream()
                .filter(partition -> partition.leader().isPresent() && !PartitionCauses.isUnderReplicated(partition))
                .count();
        var failed = failed(snapshot.answers().reports()).stream()
                .filter(id -> id.topicId().equals(topic.id()))
                .toList();
        var findings = new ArrayList<Finding>(QuotaCauses.of(snapshot, topic.name()));
        partitions(snapshot, with(looked, failed)).stream()
                .filter(finding -> !isAtWork(finding, now))
                .forEach(findings::add);
        findings.addAll(
                ClusterCauses.failingReads(snapshot, name -> name.topic().equals(topic.name())));
        findings.addAll(LinkCauses.ofPartitions(snapshot, topic.partitions().stream()));
        findings.addAll(SetupCauses.ofLeaders(snapshot.image(), topic.partitions().stream()));
        findings.addAll(
                HealCauses.of(snapshot, replica -> replica.partition().topicId().equals(topic.id())));
        findings.addAll(ArchiveCauses.ofTopic(snapshot, topic));
        findings.addAll(ClusterCauses.awayBehind(snapshot, findings));
        return Explanation.traced(
                "Topic " + topic.name() + " has "
                        + FindingTexts.count(topic.partitions().size(), "partition") + ": " + led + " with a leader, "
                        + whole
                        + " with all replicas in sync." + closure(topic),
                snapshot.image(),
                findings,
                more);
    }

    /// A topic that a mirror has closed is as it should be, so this is a part of the summary and no finding.
    private static String closure(TopicImage topic) {
        return RestoredTopics.closedByMirror(topic)
                .map(state -> " It is closed to writers, because " + MirrorProblems.whyClosed(state) + ".")
                .orElse("");
    }

    /// Returns whether the finding is about a recently active transaction, which a topic's explanation omits. The
    /// producer sets the timestamp, so one far in the future does not count as recent.
    private static boolean isAtWork(PartitionFinding finding, Instant now) {
        return finding instanceof PartitionFinding.ReadersHeldBack held
                && Duration.between(held.appended(), now).abs().compareTo(AT_WORK_MAX) < 0;
    }

    public static Explanation partition(Snapshot snapshot, TopicPartition id) {
        var setup = SetupCauses.ofLeaders(snapshot.image(), snapshot.image().partition(id).stream());
        var unhealed = HealCauses.of(snapshot, replica -> replica.partition().equals(id));
        var links = LinkCauses.ofPartitions(snapshot, snapshot.image().partition(id).stream());
        var reads =
                ClusterCauses.failingReads(snapshot, name -> snapshot.name(id).equals(Optional.of(name)));
        var own = both(partitions(snapshot, List.of(id)), reads);
        return Explanation.of(state(snapshot, id), both(both(own, links), both(unhealed, setup)), 0);
    }

    public static Explanation append(Snapshot snapshot, TopicPartition id) {
        var closure =
                snapshot.image().topic(id.topicId()).map(Explanations::closure).orElse("");
        return Explanation.of(state(snapshot, id) + closure, AppendCauses.of(snapshot, id), 0);
    }

    private static String state(Snapshot snapshot, TopicPartition id) {
        var name = snapshot.name(id).map(PartitionName::toString).orElse("of a deleted topic");
        return snapshot.image()
                .partition(id)
                .map(partition -> "Partition " + name
                        + partition
                                .leader()
                                .map(leader -> " is led by broker " + leader)
                                .orElse(" has no leader")
                        + "; " + inSync(snapshot, partition) + " of "
                        + FindingTexts.count(partition.settledReplicas().size(), "replica") + " in sync"
                        + moving(partition)
                        + ".")
                .orElse("Partition " + name + " no longer exists.");
    }

    /// The last in-sync replica stays in that set while its broker is down, but it does not count here. Nor does a
    /// replica that a move is adding, because the total leaves it out.
    private static long inSync(Snapshot snapshot, PartitionImage partition) {
        return partition.settledReplicas().stream()
                .filter(replica -> partition.inSyncReplicas().contains(replica) && snapshot.isInService(replica))
                .count();
    }

    private static String moving(PartitionImage partition) {
        return partition.reassignment().isEmpty()
                ? ""
                : "; it is being reassigned to "
                        + FindingTexts.brokers(
                                partition.reassignment().orElseThrow().target());
    }

    /// @param asked partitions that need the broker, or lack its replica, for which the snapshot was taken
    /// @param more how many others there are
    public static Explanation broker(
            Snapshot snapshot, BrokerId broker, Collection<TopicPartition> asked, int more, Instant now) {
        var findings = new ArrayList<>(ClusterCauses.ofBroker(snapshot, broker, now));
        if (snapshot.isInService(broker)) {
            var own = failed(snapshot.answers().of(broker).stream().toList());
            outOfSync(snapshot, with(asked, own))
                    .filter(one -> one.replica().equals(broker))
                    .forEach(findings::add);
        }
        PartitionCauses.damaged(snapshot).stream()
                .filter(one -> one.replica().equals(broker))
                .forEach(findings::add);
        findings.addAll(HealCauses.of(snapshot, replica -> replica.broker().equals(broker)));
        findings.addAll(slow(snapshot, broker));
        findings.addAll(ArchiveCauses.ofBroker(snapshot, broker));
        SetupCauses.of(snapshot.image()).stream()
                .filter(one -> one.broker().equals(broker))
                .forEach(findings::add);
        // Add the reasons why other replicas cannot take over.
        var check = snapshot.image().canStop(broker);
        var needing = with(check.unavailable(), check.underMinInSync());
        outOfSync(snapshot, asked.stream().filter(needing::contains).toList())
                .filter(one -> !one.replica().equals(broker))
                .forEach(findings::add);
        return Explanation.traced(
                state(snapshot, broker), snapshot.image(), findings, snapshot.isInService(broker) ? more : 0);
    }

    private static String state(Snapshot snapshot, BrokerId id) {
        var image = snapshot.image();
        var broker = image.broker(id);
        if (broker.isEmpty()) {
            return "Broker " + id + " is no longer registered.";
        }
        if (broker.get().fenced()) {
            return "Broker " + id + " is down (fenced).";
        }
        var led = image.topics().stream()
                .flatMap(topic -> topic.partitions().stream())
                .filter(partition -> partition.leader().equals(Optional.of(id)))
                .count();
        var canStop = image.canStop(id).isSafe()
                && snapshot.voters()
                        .filter(voters -> voters.againstStopOf(id.value()).isEmpty())
                        .isPresent();
        return "Broker " + id + (broker.get().draining() ? " is draining" : " is online") + ", leads "
                + FindingTexts.count(led, "partition")
                + (canStop ? ", and can be stopped now." : ", and should not be stopped now.");
    }

    private static Stream<PartitionFinding.OutOfSync> outOfSync(Snapshot snapshot, Collection<TopicPartition> ids) {
        return partitions(snapshot, ids).stream()
                .filter(PartitionFinding.OutOfSync.class::isInstance)
                .map(PartitionFinding.OutOfSync.class::cast);
    }

    /// Returns the broker's recent appends that took at least `SLOW_MIN`.
    private static List<Finding> slow(Snapshot snapshot, BrokerId broker) {
        var findings = new ArrayList<Finding>();
        snapshot.answers()
                .of(broker)
                .ifPresent(report -> report.replicas()
                        .forEach((id, replica) -> replica.slowest()
                                .filter(slowest -> slowest.total().compareTo(SLOW_MIN) >= 0)
                                .flatMap(slowest -> snapshot.name(id)
                                        .map(name -> new PartitionFinding.AppendTimes(name, broker, slowest)))
                                .ifPresent(findings::add)));
        return findings;
    }

    /// Returns the findings that block writes to these partitions, and so stall groups and transactions.
    public static List<PartitionFinding> blocking(Snapshot snapshot, Collection<TopicPartition> ids) {
        return partitions(snapshot, ids).stream()
                .filter(one -> PartitionCauses.isUnserved(one) || one instanceof PartitionFinding.TooFewInSync)
                .toList();
    }

    /// Explains a group by its coordinator's answer alone.
    public static Explanation group(DescribeGroupResponse group, Instant now) {
        return Explanation.of(GroupTexts.summary(group), GroupCauses.of(group, List.of(), now), 0);
    }

    /// @param unanswered the group's partitions whose leaders did not answer, for which the snapshot was taken
    public static Explanation group(
            DescribeGroupResponse group, Snapshot snapshot, Collection<TopicPartition> unanswered, Instant now) {
        var outside = both(blocking(snapshot, unanswered), GroupCauses.obstacles(group, snapshot));
        var own = GroupCauses.of(group, snapshot.stalled(group.getGroupId()), now);
        return Explanation.of(GroupTexts.summary(group), both(outside, own), 0);
    }

    /// @param blocking the findings that block the transaction's partitions
    public static Explanation transaction(
            DescribeTransactionResponse transaction, List<? extends PartitionFinding> blocking) {
        return Explanation.of(
                TransactionTexts.summary(transaction), both(blocking, TransactionCauses.of(transaction)), 0);
    }

    /// @param finding the finding that the coordinator is unavailable
    /// @param blocking the findings that block the coordinator's partition
    public static Explanation noCoordinator(Finding finding, List<? extends PartitionFinding> blocking) {
        return Explanation.of(FindingTexts.of(finding).what(), both(blocking, List.of(finding)), 0);
    }

    private static List<Finding> both(List<? extends Finding> first, List<? extends Finding> second) {
        return Stream.concat(first.stream(), second.stream())
                .<Finding>map(one -> one)
                .toList();
    }
}
