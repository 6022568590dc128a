package io.weirlog.server.explain;

import io.weirlog.common.BrokerId;
import io.weirlog.common.TopicPartition;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.metadata.image.PartitionImage;
import io.weirlog.metadata.image.TopicImage;
import io.weirlog.server.explain.finding.PartitionFinding;
import io.weirlog.server.explain.finding.PartitionFinding.ReplicaTrouble;
import io.weirlog.server.explain.finding.PartitionName;
import io.weirlog.server.explain.finding.Since;
import io.weirlog.server.peer.Contact;
import io.weirlog.server.status.ReplicaReport.End;
import io.weirlog.server.status.ReplicaReport.Outage;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.BiPredicate;
import java.util.stream.Stream;

/// Diagnoses the problems of partitions.
public final class PartitionCauses {
    private PartitionCauses() {}

    /// Returns whether a replica is out of sync, ignoring replicas that a reassignment is still adding.
    public static boolean isUnderReplicated(PartitionImage partition) {
        return !partition.inSyncReplicas().containsAll(partition.settledReplicas());
    }

    /// Returns a topic's leaderless partitions, followed by its under-replicated ones.
    public static List<TopicPartition> inTrouble(TopicImage topic) {
        return leaderlessFirst(Stream.of(topic), (_, partition) -> isUnderReplicated(partition));
    }

    /// Returns the partitions that are leaderless, are below `min.insync.replicas`, or have an out-of-sync replica on
    /// an unfenced broker. A fenced broker's own finding covers the rest, which may be thousands.
    public static List<TopicPartition> inTrouble(MetadataImage image) {
        return leaderlessFirst(
                image.topics().stream(),
                (topic, partition) -> isUnderReplicated(partition)
                        && (partition.inSyncReplicas().size() < image.minInSync(topic, partition)
                                || partition.settledReplicas().stream()
                                        .filter(replica ->
                                                !partition.inSyncReplicas().contains(replica))
                                        .anyMatch(replica -> image.broker(replica)
                                                .filter(broker -> !broker.fenced())
                                                .isPresent())));
    }

    private static List<TopicPartition> leaderlessFirst(
            Stream<TopicImage> topics, BiPredicate<TopicImage, PartitionImage> troubled) {
        record Found(TopicPartition id, boolean isLed) {}
        return topics.flatMap(topic -> topic.partitions().stream()
                        .filter(partition -> partition.leader().isEmpty() || troubled.test(topic, partition))
                        .map(partition -> new Found(
                                new TopicPartition(topic.id(), partition.partition()),
                                partition.leader().isPresent())))
                .sorted(Comparator.comparing(Found::isLed))
                .map(Found::id)
                .toList();
    }

    /// The partitions that have a replica on the broker which is not in sync.
    public static Stream<TopicPartition> lacking(MetadataImage image, BrokerId broker) {
        return image.topics().stream()
                .flatMap(topic -> topic.partitions().stream()
                        .filter(partition -> partition.settledReplicas().contains(broker)
                                && !partition.inSyncReplicas().contains(broker))
                        .map(partition -> new TopicPartition(topic.id(), partition.partition())));
    }

    /// Returns the partition's findings, the most severe first.
    public static List<PartitionFinding> of(Snapshot snapshot, TopicPartition id) {
        var findings = new ArrayList<PartitionFinding>();
        var topic = snapshot.image().topic(id.topicId());
        var partition = topic.flatMap(found -> found.partition(id.partition()));
        if (topic.isEmpty() || partition.isEmpty()) {
            return findings;
        }
        LeaderlessPartitions.stopped(snapshot, id).ifPresent(findings::add);
        LeaderlessPartitions.finding(snapshot, id).ifPresent(findings::add);
        tooFewInSync(snapshot, id, topic.get(), partition.get()).ifPresent(findings::add);
        damaged(snapshot, id, partition.get().replicas().stream()).forEach(findings::add);
        for (var replica : partition.get().settledReplicas()) {
            outOfSync(snapshot, id, topic.get(), partition.get(), replica).ifPresent(findings::add);
        }
        readersHeldBack(snapshot, id, topic.get(), partition.get()).ifPresent(findings::add);
        return findings;
    }

    /// The damaged replicas that brokers have reported.
    public static List<PartitionFinding.Damaged> damaged(Snapshot snapshot) {
        return snapshot.answers().reports().stream()
                .flatMap(report -> report.replicas().keySet().stream()
                        .flatMap(id -> damaged(snapshot, id, Stream.of(report.broker()))))
                .toList();
    }

    private static List<Contact> contacts(Snapshot snapshot, List<BrokerId> brokers) {
        return brokers.stream().flatMap(id -> snapshot.contactsOf(id).stream()).toList();
    }

    private static Stream<PartitionFinding.Damaged> damaged(
            Snapshot snapshot, TopicPartition id, Stream<BrokerId> replicas) {
        return replicas.flatMap(replica -> snapshot
                .answers()
                .replica(replica, id)
                .map(report -> report.damage())
                .filter(damage -> !damage.isEmpty())
                .flatMap(damage -> snapshot.name(id)
                        .map(name -> new PartitionFinding.Damaged(
                                name, replica, damage, contacts(snapshot, damage.unanswered()))))
                .stream());
    }

    private static Optional<PartitionFinding> tooFewInSync(
            Snapshot snapshot, TopicPartition id, TopicImage topic, PartitionImage partition) {
        var needed = snapshot.image().minInSync(topic, partition);
        var inSync = partition.inSyncReplicas().size();
        if (partition.leader().isEmpty() || inSync >= needed) {
            return Optional.empty();
        }
        // Up to `spare` replicas may be missing. The problem began when one more left the in-sync set.
        var spare = Math.max(0, partition.settledReplicas().size() - needed);
        var since = partition.settledReplicas().stream()
                .flatMap(replica -> snapshot.times().outOfSync(id, replica).stream())
                .sorted(Comparator.comparing(Since::at))
                .skip(spare)
                .findFirst();
        return Optional.of(new PartitionFinding.TooFewInSync(name(topic, partition), since, inSync, needed));
    }

    private static Optional<PartitionFinding> outOfSync(
            Snapshot snapshot, TopicPartition id, TopicImage topic, PartitionImage partition, BrokerId replica) {
        var leads = partition.leader().equals(Optional.of(replica));
        var outage = snapshot.answers().replica(replica, id).flatMap(report -> report.outage());
        // A follower that opens its log, or is too busy to answer, does no harm while it counts as in sync.
        var serves = leads
                ? outage.isEmpty() && !snapshot.isSilent(replica)
                : outage.filter(one -> one.end() != End.OPENING).isEmpty();
        if (serves && partition.inSyncReplicas().contains(replica)) {
            return Optional.empty();
        }
        var trouble = trouble(snapshot, id, partition, replica, outage);
        if (partition.review().isStopped()
                && (trouble instanceof ReplicaTrouble.Leaderless || trouble instanceof ReplicaTrouble.Unknown)) {
            return Optional.empty(); // A recovery empties the in-sync set, so the replica has no fault of its own.
        }
        return Optional.of(new PartitionFinding.OutOfSync(
                name(topic, partition), replica, leads, snapshot.times().outOfSync(id, replica), trouble));
    }

    private static ReplicaTrouble trouble(
            Snapshot snapshot, TopicPartition id, PartitionImage partition, BrokerId replica, Optional<Outage> outage) {
        if (!snapshot.isInService(replica)) {
            return new ReplicaTrouble.OutOfService(snapshot.contactsOf(replica));
        }
        if (outage.isEmpty() && LinkCauses.isDemoted(snapshot, replica)) {
            return new ReplicaTrouble.Demoted();
        }
        if (snapshot.isSilent(replica)) {
            return new ReplicaTrouble.Silent(snapshot.contactsOf(replica));
        }
        return outage.map(PartitionCauses::byItself)
                .or(() -> fullDirectory(snapshot, id, replica)
                        .map(directory -> new ReplicaTrouble.DiskFull(
                                "Free space under " + directory + " has fallen to disk.reserve.")))
                .or(() -> partition
                        .leader()
                        .flatMap(leader -> snapshot.answers().replica(leader, id))
                        .flatMap(report -> Optional.ofNullable(report.lags().get(replica)))
                        .map(ReplicaTrouble.Behind::new))
                .orElseGet(() ->
                        partition.leader().isEmpty() ? new ReplicaTrouble.Leaderless() : new ReplicaTrouble.Unknown());
    }

    /// Converts the outage that the replica's own broker reports.
    private static ReplicaTrouble byItself(Outage outage) {
        return switch (outage.end()) {
            case OPENING -> new ReplicaTrouble.Opening();
            case ROOM -> new ReplicaTrouble.DiskFull(outage.message());
            case NODE_ROOM, DIRECTORY, JOURNAL, REPAIR -> new ReplicaTrouble.Failed(outage.message(), outage.end());
        };
    }

    /// Returns the replica's data directory if it is full.
    static Optional<String> fullDirectory(Snapshot snapshot, TopicPartition id, BrokerId replica) {
        return snapshot.answers()
                .replica(replica, id)
                .flatMap(report -> report.directory())
                .filter(directory -> snapshot.answers()
                        .of(replica)
                        .filter(report ->
                                report.fullDirectories().stream().anyMatch(full -> ClusterCauses.isIn(directory, full)))
                        .isPresent());
    }

    private static Optional<PartitionFinding> readersHeldBack(
            Snapshot snapshot, TopicPartition id, TopicImage topic, PartitionImage partition) {
        return partition
                .leader()
                .flatMap(leader -> snapshot.answers().replica(leader, id))
                .flatMap(report -> report.open())
                .map(open -> {
                    var transaction =
                            Optional.ofNullable(snapshot.transactions().get(open.producerId()));
                    return new PartitionFinding.ReadersHeldBack(
                            name(topic, partition),
                            transaction.flatMap(Snapshot.Transaction::begun).map(Since::exactly),
                            open.producerId(),
                            transaction.flatMap(Snapshot.Transaction::id),
                            open.startOffset(),
                            open.appended());
                });
    }

    /// Whether nobody can write to the partition.
    static boolean isUnserved(PartitionFinding finding) {
        return finding instanceof PartitionFinding.NoLeader
                || finding instanceof PartitionFinding.Stopped
                || (finding instanceof PartitionFinding.OutOfSync replica && replica.leads());
    }

    private static PartitionName name(TopicImage topic, PartitionImage partition) {
        return new PartitionName(topic.name(), partition.partition());
    }
}
