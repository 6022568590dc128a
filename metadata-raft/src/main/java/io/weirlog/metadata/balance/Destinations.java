package io.weirlog.metadata.balance;

import io.weirlog.metadata.balance.Layout.Replica;
import java.util.OptionalInt;
import java.util.function.IntPredicate;

/// Chooses the broker for a replica that must leave its current broker.
///
/// It prefers a rack that the partition does not use yet, then a broker whose disk stays within `balance.disk.percent`,
/// and then the least loaded broker.
final class Destinations {
    private final Layout layout;
    private final double replicaBytesMean;

    Destinations(Layout layout) {
        this.layout = layout;
        this.replicaBytesMean = Math.max(
                1,
                layout.replicas()
                        .mapToLong(replica -> replica.sizeBytes)
                        .average()
                        .orElse(0));
    }

    /// Returns the least loaded broker in the racks with the fewest replicas of the partition. Load means mostly bytes
    /// for a large replica, and mostly the replica count for a small one.
    OptionalInt best(Replica replica, IntPredicate allowed) {
        return leastLoaded(
                replica, broker -> keepsRacks(replica, broker) && replica.fits(broker) && allowed.test(broker));
    }

    /// As [#best], but accepts fewer racks or a full disk if it must. Racks count before space, because a disk above
    /// the planner's limit usually still has room. It returns a broker without a slot only if none has one.
    OptionalInt bestAvailable(Replica replica) {
        var any = leastLoaded(replica, replica::hasSlot);
        if (any.isEmpty()) {
            return leastLoaded(replica, _ -> true);
        }
        var fitting = leastLoaded(replica, replica::fits);
        return fitting.isPresent() && replica.inRackOf(fitting.getAsInt()) == replica.inRackOf(any.orElseThrow())
                ? fitting
                : any;
    }

    private OptionalInt leastLoaded(Replica replica, IntPredicate allowed) {
        var best = OptionalInt.empty();
        int bestInRack = Integer.MAX_VALUE;
        double bestLoad = 0;
        for (int broker = 0; broker < layout.nodes.length; broker++) {
            if (replica.isVacant(broker) && allowed.test(broker)) {
                var node = layout.nodes[broker];
                int inRack = replica.inRackOf(broker);
                double loaded =
                        node.replicas + (replica.sizeBytes / replicaBytesMean) * (node.sizeBytes / replicaBytesMean);
                if (inRack < bestInRack || (inRack == bestInRack && loaded < bestLoad)) {
                    best = OptionalInt.of(broker);
                    bestInRack = inRack;
                    bestLoad = loaded;
                }
            }
        }
        return best;
    }

    boolean keepsRacks(Replica replica, int broker) {
        return replica.inRackOf(broker) == 0
                || replica.inRackOf(replica.broker()) > 0
                || layout.hasGainedRack(replica.placed);
    }

    /// Returns why [#best] finds no broker.
    Obstacle shortage(Replica replica, IntPredicate allowed) {
        var vacant = layout.openBrokers().stream()
                .filter(replica::isVacant)
                .filter(allowed::test)
                .toList();
        if (vacant.isEmpty()) {
            return Obstacle.TOO_FEW_BROKERS;
        }
        return vacant.stream().anyMatch(broker -> keepsRacks(replica, broker))
                ? Obstacle.NO_SPACE
                : Obstacle.TOO_FEW_RACKS;
    }
}
