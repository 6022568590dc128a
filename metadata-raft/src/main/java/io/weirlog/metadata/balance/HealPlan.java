package io.weirlog.metadata.balance;

import io.weirlog.common.BrokerId;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.metadata.image.RebalanceImage.Move;
import io.weirlog.metadata.image.RebalanceImage.State;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/// The replacements of offline replicas. Partitions are planned independently, so one without a destination does not
/// block the others.
///
/// @param moves sorted by the number of in-sync replicas, fewest first. The move of a partition that is being
///     reassigned leads from its present target to a new one
/// @param blocked the replicas that stay, with the reasons
public record HealPlan(List<Move> moves, Map<ReplicaId, Obstacle> blocked) {
    public static final HealPlan NONE = new HealPlan(List.of(), Map.of());

    /// @param survey a survey that includes replica details
    /// @param overdue replicas that have been out of sync for long. Those that are online stay: they are catching
    ///     up, or refuse to follow because their leader lacks committed records (R12)
    public static HealPlan of(MetadataImage image, Survey survey, Collection<ReplicaId> overdue, int diskPercent) {
        var offline = overdue.stream()
                .filter(replica -> !survey.isOnline(replica.broker(), replica.partition()))
                .collect(Collectors.groupingBy(
                        ReplicaId::partition, Collectors.mapping(ReplicaId::broker, Collectors.toSet())));
        return offline.isEmpty() ? NONE : new HealPlanner(image, survey, offline, diskPercent).plan();
    }

    /// Returns the blocked replicas, and those that wait because their broker's rebalance was paused or cancelled.
    /// Only the controller knows when that wait ends, so it counts as over once a replacement is being copied.
    public Map<ReplicaId, Obstacle> obstacles(MetadataImage image) {
        var waiting = new HashSet<BrokerId>();
        image.state()
                .rebalance()
                .filter(rebalance -> rebalance.state() == State.PAUSED || rebalance.state() == State.CANCELLED)
                .ifPresent(_ -> waiting.addAll(BalanceMachine.removedAutomatically(image)));
        ReplicaId.outOfSync(image)
                .forEach(replica -> image.partition(replica.partition())
                        .filter(partition -> partition.addingReplicas().contains(replica.broker()))
                        .ifPresent(partition -> partition.removingReplicas().forEach(waiting::remove)));
        var all = new LinkedHashMap<>(blocked);
        for (var move : moves) {
            move.removing().stream()
                    .filter(waiting::contains)
                    .forEach(broker -> all.put(new ReplicaId(move.partition(), broker), Obstacle.REBALANCE_STOPPED));
        }
        return all;
    }
}
