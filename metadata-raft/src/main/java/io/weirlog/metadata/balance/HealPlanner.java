package io.weirlog.metadata.balance;

import io.weirlog.common.BrokerId;
import io.weirlog.common.TopicPartition;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.metadata.image.PartitionImage;
import io.weirlog.metadata.image.RebalanceImage.Move;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.function.IntPredicate;

/// Makes one [HealPlan].
///
/// A new target differs from the former one only in offline replicas. The metadata drop an original replica when the
/// whole target is in sync. So if only one of two offline replicas can be replaced, both stay beside the new replica.
///
/// A replica that is online is never replaced, however far behind it is. A replacement is finished even if the offline
/// replica returns. After an unclean election, offline replicas are replaced although they may have records that the
/// new leader lacks, because the election has given those up.
final class HealPlanner {
    private final MetadataImage image;
    private final Survey survey;
    private final Map<TopicPartition, Set<BrokerId>> offline;
    private final Layout layout;
    private final Destinations destinations;
    private final boolean halfFenced;
    private final List<Move> moves = new ArrayList<>();
    private final Map<ReplicaId, Obstacle> blocked = new LinkedHashMap<>();

    HealPlanner(MetadataImage image, Survey survey, Map<TopicPartition, Set<BrokerId>> offline, int diskPercent) {
        this.image = image;
        this.survey = survey;
        this.offline = offline;
        this.layout = new Layout(ClusterLoad.of(image, survey, List.of(), diskPercent));
        this.destinations = new Destinations(layout);
        this.halfFenced = isHalfFenced(image);
    }

    /// Whether at least half of the brokers are fenced. Fenced brokers without replicas are ignored.
    static boolean isHalfFenced(MetadataImage image) {
        return image.brokers().stream()
                        .filter(broker -> broker.fenced() && image.state().replicaCount(broker.id()) > 0)
                        .count()
                >= image.brokers().stream().filter(broker -> !broker.fenced()).count();
    }

    HealPlan plan() {
        for (var node : layout.nodes) {
            node.open &= node.broker.disks().stream().noneMatch(Survey.Disk::late);
        }
        layout.partitions.forEach(this::reserveRunningCopies);
        layout.partitions.stream()
                .filter(placed -> offline.containsKey(placed.partition.id()))
                .sorted(Comparator.<Layout.Placed>comparingInt(
                                placed -> imageOf(placed).inSyncReplicas().size())
                        .thenComparingLong(placed -> -placed.partition.sizeBytes()))
                .forEachOrdered(this::heal);
        return new HealPlan(moves, blocked);
    }

    private void reserveRunningCopies(Layout.Placed placed) {
        var adding = imageOf(placed).addingReplicas();
        for (var replica : placed.replicas) {
            if (adding.contains(brokerOf(replica))) {
                long copiedBytes = survey.replica(brokerOf(replica), placed.partition.id())
                        .map(Survey.Replica::sizeBytes)
                        .orElse(0L);
                layout.nodes[replica.broker()].roomBytes -= replica.sizeBytes - copiedBytes;
            }
        }
    }

    private void heal(Layout.Placed placed) {
        var load = placed.partition;
        var partition = imageOf(placed);
        var gone = offline.getOrDefault(load.id(), Set.of());
        var adding = partition.addingReplicas();
        var leaving = placed.replicas.stream()
                .filter(replica -> gone.contains(brokerOf(replica)))
                .sorted(Comparator.comparing(replica -> !adding.contains(brokerOf(replica))))
                .toList();
        IntPredicate usable = index -> {
            var broker = layout.nodes[index].broker.id();
            return !partition.replicas().contains(broker) || survey.isOnline(broker, load.id());
        };
        var obstacle = obstacle(load.id(), partition, gone);
        for (var replica : leaving) {
            var best = obstacle.isEmpty() ? destinations.best(replica, usable) : OptionalInt.empty();
            best.ifPresentOrElse(
                    replica::go,
                    () -> blocked.put(
                            new ReplicaId(load.id(), brokerOf(replica)),
                            obstacle.orElseGet(() -> destinations.shortage(replica, usable))));
        }
        var target = layout.target(placed);
        if (!target.equals(load.replicas())) {
            withoutAbsentAdditions(partition, target)
                    .ifPresent(to -> moves.add(new Move(
                            load.id(),
                            load.replicas(),
                            to,
                            load.sizeBytes(),
                            load.traffic().written())));
        }
    }

    private Optional<Obstacle> obstacle(TopicPartition id, PartitionImage partition, Set<BrokerId> gone) {
        if (partition.leader().flatMap(leader -> survey.replica(leader, id)).isEmpty()) {
            return Optional.of(Obstacle.NO_SOURCE);
        }
        if (halfFenced) {
            return Optional.of(Obstacle.HALF_FENCED);
        }
        // A new target drops an adding replica at once, so keep an eligible one: few others have all records (R11).
        return partition.addingReplicas().stream()
                .filter(broker -> gone.contains(broker)
                        ? partition.eligibleLeaderReplicas().contains(broker)
                                || survey.needsAddedReplicas(id, partition)
                        : isAbsent(broker))
                .findAny()
                .map(_ -> Obstacle.ADDED_REPLICA_AWAY);
    }

    /// Substitutes original replicas for added brokers that are out of service, because the state machine would reject
    /// such a target. Returns empty if there are too few original replicas.
    private Optional<List<BrokerId>> withoutAbsentAdditions(PartitionImage partition, List<BrokerId> target) {
        var spare = partition.settledReplicas().stream()
                .filter(broker -> !target.contains(broker))
                .iterator();
        var accepted = new ArrayList<BrokerId>();
        for (var broker : target) {
            if (partition.settledReplicas().contains(broker) || !isAbsent(broker)) {
                accepted.add(broker);
            } else if (spare.hasNext()) {
                accepted.add(spare.next());
            } else {
                return Optional.empty();
            }
        }
        return Optional.of(accepted);
    }

    private boolean isAbsent(BrokerId id) {
        return image.broker(id)
                .filter(broker -> !broker.fenced() && !broker.draining())
                .isEmpty();
    }

    private PartitionImage imageOf(Layout.Placed placed) {
        return image.partition(placed.partition.id()).orElseThrow();
    }

    private BrokerId brokerOf(Layout.Replica replica) {
        return layout.nodes[replica.broker()].broker.id();
    }
}
