package io.weirlog.metadata.balance;

import io.weirlog.metadata.MetadataImage;
import io.weirlog.metadata.image.RebalanceImage.Move;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/// The replacements of offline replicas. Each partition is planned by itself, so one without a place stops no other.
///
/// @param moves those of the partitions with the fewest in-sync replicas first. The move of a partition that is being
///     reassigned leads from its present target to a new one
/// @param blocked the replicas that stay, with the reasons
public record HealPlan(List<Move> moves, Map<ReplicaId, Obstacle> blocked) {
    public static final HealPlan NONE = new HealPlan(List.of(), Map.of());

    /// @param survey with details
    /// @param overdue replicas that have been out of sync for long. Those that are online stay: they are
    ///     catching up, or refuse to follow because their leader lacks committed records (R12)
    public static HealPlan of(MetadataImage image, Survey survey, Collection<ReplicaId> overdue, int diskPercent) {
        var offline = overdue.stream()
                .filter(replica -> !survey.isOnline(replica.broker(), replica.partition()))
                .collect(Collectors.groupingBy(
                        ReplicaId::partition, Collectors.mapping(ReplicaId::broker, Collectors.toSet())));
        return offline.isEmpty() ? NONE : new HealPlanner(image, survey, offline, diskPercent).plan();
    }
}
