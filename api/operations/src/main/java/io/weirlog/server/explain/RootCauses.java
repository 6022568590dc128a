package io.weirlog.server.explain;

import io.weirlog.common.BrokerId;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.server.explain.finding.ClusterFinding;
import io.weirlog.server.explain.finding.Finding;
import io.weirlog.server.explain.finding.PartitionFinding;
import io.weirlog.server.explain.finding.PartitionFinding.ReplicaTrouble;
import io.weirlog.server.explain.finding.PartitionName;
import io.weirlog.server.explain.finding.RecoveryFinding;
import io.weirlog.server.status.ReplicaReport.End;
import io.weirlog.server.status.ReportedWords;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// Traces findings to the broker, link, disk or recovery that causes them. Of several causes, the first counts.
final class RootCauses {
    private final MetadataImage image;
    private final Map<BrokerId, Finding> away = new HashMap<>();
    private final Map<BrokerId, Finding> late = new HashMap<>();
    private final Map<BrokerId, Finding> demoted = new HashMap<>();
    private final List<ClusterFinding.LinkLate> links = new ArrayList<>();
    private final List<ClusterFinding.DirectoryFailed> failed = new ArrayList<>();
    private final List<ClusterFinding.DirectoryFull> full = new ArrayList<>();
    private final Map<Replica, ReplicaTrouble> troubles = new HashMap<>();
    private final Map<PartitionName, PartitionFinding.NoLeader> leaderless = new HashMap<>();
    private Optional<Finding> recovery = Optional.empty();

    private record Replica(PartitionName partition, BrokerId broker) {}

    /// @param findings the findings to search for causes
    RootCauses(MetadataImage image, List<? extends Finding> findings) {
        this.image = image;
        for (Finding finding : findings) {
            switch (finding) {
                case ClusterFinding.OutOfService one -> away.put(one.broker(), one);
                case ClusterFinding.Silent one -> away.put(one.broker(), one);
                case ClusterFinding.DirectoryLate one -> late.putIfAbsent(one.broker(), one);
                case ClusterFinding.LinkLate one -> links.add(one);
                case ClusterFinding.Demoted one -> demoted.put(one.broker(), one);
                case ClusterFinding.DirectoryFailed one -> failed.add(one);
                case ClusterFinding.DirectoryFull one -> full.add(one);
                case PartitionFinding.OutOfSync one ->
                    troubles.put(new Replica(one.partition(), one.replica()), one.trouble());
                case PartitionFinding.NoLeader one -> leaderless.put(one.partition(), one);
                case RecoveryFinding one -> recovery = Optional.of(one);
                default -> {}
            }
        }
    }

    /// Returns the cause, which never has a cause itself.
    Optional<Finding> of(Finding finding) {
        return switch (finding) {
            case PartitionFinding.NoLeader one -> ofAny(one.partition(), one.complete().stream());
            case PartitionFinding.Stopped _ -> recovery;
            case PartitionFinding.TooFewInSync one -> ofAny(one.partition(), missingReplicas(one.partition()));
            // A sound replica cannot catch up without a leader.
            case PartitionFinding.OutOfSync one ->
                ofReplica(one.partition(), one.replica())
                        .or(() -> Optional.ofNullable(leaderless.get(one.partition()))
                                .filter(_ -> one.trouble() instanceof ReplicaTrouble.Leaderless)
                                .flatMap(this::of));
            case ClusterFinding.SilentControllers(var silent, var _, var _)
            when silent.stream().map(BrokerId::new).allMatch(away::containsKey) ->
                silent.stream().findFirst().map(BrokerId::new).flatMap(this::away);
            case ClusterFinding.Demoted one -> first(links, link -> link.touches(one.broker()));
            case ClusterFinding.ReplicasFlap one ->
                away(one.broker()).or(() -> late(one.broker())).or(() -> demoted(one.broker()));
            case PartitionFinding.AppendTimes one -> late(one.broker());
            default -> Optional.empty();
        };
    }

    private Stream<BrokerId> missingReplicas(PartitionName name) {
        return image.topic(name.topic()).flatMap(topic -> topic.partition(name.partition())).stream()
                .flatMap(partition -> partition.settledReplicas().stream()
                        .filter(replica -> !partition.inSyncReplicas().contains(replica)));
    }

    private Optional<Finding> ofAny(PartitionName partition, Stream<BrokerId> replicas) {
        return replicas.flatMap(replica -> ofReplica(partition, replica).stream())
                .findFirst();
    }

    private Optional<Finding> ofReplica(PartitionName partition, BrokerId broker) {
        return away(broker)
                .or(() -> Optional.ofNullable(troubles.get(new Replica(partition, broker)))
                        .flatMap(trouble -> ofDisk(broker, trouble)))
                .or(() -> demoted(broker));
    }

    private Optional<Finding> ofDisk(BrokerId broker, ReplicaTrouble trouble) {
        return switch (trouble) {
            // A replica can fail while its directory works, so compare the paths.
            case ReplicaTrouble.Failed(var message, var end) ->
                first(
                        failed,
                        one -> one.broker().equals(broker)
                                && (end == End.DIRECTORY
                                        || ReportedWords.nameDirectory(
                                                message, one.directory().path())));
            case ReplicaTrouble.DiskFull _ -> first(full, one -> one.broker().equals(broker));
            case ReplicaTrouble.Behind _,
                    ReplicaTrouble.Opening _,
                    ReplicaTrouble.Leaderless _,
                    ReplicaTrouble.Unknown _ -> late(broker);
            case ReplicaTrouble.OutOfService _, ReplicaTrouble.Silent _, ReplicaTrouble.Demoted _ -> Optional.empty();
        };
    }

    private static <F extends Finding> Optional<Finding> first(List<F> findings, Predicate<F> condition) {
        return findings.stream().filter(condition).map(Finding.class::cast).findFirst();
    }

    private Optional<Finding> away(BrokerId broker) {
        return Optional.ofNullable(away.get(broker));
    }

    private Optional<Finding> demoted(BrokerId broker) {
        return Optional.ofNullable(demoted.get(broker)).map(found -> of(found).orElse(found));
    }

    private Optional<Finding> late(BrokerId broker) {
        return Optional.ofNullable(late.get(broker));
    }
}
