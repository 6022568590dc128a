package io.weirlog.server.topic;

import io.weirlog.common.BrokerId;
import io.weirlog.log.OffsetRange;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.metadata.command.ItemResult;
import io.weirlog.metadata.command.RejectReason;
import io.weirlog.metadata.command.ReplicaMove;
import io.weirlog.metadata.image.PartitionImage;
import io.weirlog.replication.partition.ReplicaDamage;
import io.weirlog.server.status.BrokerReports;
import io.weirlog.server.status.ReplicaReport;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/// Refuses the reassignments that may drop the last good copy of damaged records (L3). A move to a new broker needs no
/// check, because it cannot complete before that broker has validated the whole log.
public final class LastGoodCopies {
    private LastGoodCopies() {}

    /// Asks the brokers only if a move drops replicas without a new copy.
    public static CompletableFuture<Map<ReplicaMove, ItemResult>> refusals(
            MetadataImage image, List<ReplicaMove> moves, BrokerReports reports) {
        var dropping = moves.stream()
                .filter(move -> image.partition(move.partition())
                        .filter(partition -> !dropped(partition, move).isEmpty())
                        .isPresent())
                .toList();
        if (dropping.isEmpty()) {
            return CompletableFuture.completedFuture(Map.of());
        }
        return reports.ask(image, dropping.stream().map(ReplicaMove::partition).toList())
                .thenApply(answers -> {
                    var refusals = new HashMap<ReplicaMove, ItemResult>();
                    dropping.forEach(move -> refusal(image, move, answers).ifPresent(why -> refusals.put(move, why)));
                    return refusals;
                });
    }

    private static List<BrokerId> dropped(PartitionImage partition, ReplicaMove move) {
        var target = move.target().orElse(partition.settledReplicas());
        var candidates = partition.replicas().containsAll(target) ? partition.replicas() : partition.addingReplicas();
        return candidates.stream().filter(replica -> !target.contains(replica)).toList();
    }

    private static Optional<ItemResult> refusal(MetadataImage image, ReplicaMove move, BrokerReports.Answers answers) {
        var partition = image.partition(move.partition()).orElseThrow();
        var dropped = dropped(partition, move);
        Function<BrokerId, Optional<ReplicaDamage>> reported =
                replica -> answers.replica(replica, move.partition()).map(ReplicaReport::damage);
        return endangered(partition, dropped, reported)
                .map(offsets -> new ItemResult.Refused(
                        RejectReason.WOULD_LOSE_RECORDS,
                        "the offsets " + offsets + " are damaged in the replicas that would stay, and the brokers "
                                + dropped + " may have the last good copy: wait for the repair, or give the offsets up"
                                + " with `weirlog topic skip-lost`"));
    }

    /// Returns offsets that are damaged in all staying replicas, unless the dropped ones are known to lack them too.
    static Optional<OffsetRange> endangered(
            PartitionImage partition, List<BrokerId> dropped, Function<BrokerId, Optional<ReplicaDamage>> reported) {
        // A move to lagging replicas completes when they have caught up, which repairs none of their older batches.
        var relevant =
                dropped.containsAll(partition.inSyncReplicas()) ? partition.replicas() : partition.inSyncReplicas();
        var staying = relevant.stream()
                .filter(replica -> !dropped.contains(replica))
                .flatMap(replica -> reported.apply(replica).stream())
                .toList();
        return staying.stream()
                .flatMap(damage -> damage.offsets().stream().filter(range -> !isLostIn(dropped, damage, range)))
                .filter(range -> staying.stream()
                        .allMatch(other -> other.offsets().stream().anyMatch(range::overlaps)))
                .findFirst();
    }

    private static boolean isLostIn(List<BrokerId> dropped, ReplicaDamage damage, OffsetRange range) {
        return Collections.disjoint(dropped, damage.unanswered())
                && damage.lost().stream().anyMatch(lost -> lost.encloses(range));
    }
}
