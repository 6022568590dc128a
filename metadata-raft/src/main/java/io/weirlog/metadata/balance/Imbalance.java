package io.weirlog.metadata.balance;

import io.weirlog.common.BrokerId;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.metadata.image.RebalanceImage;
import java.util.Comparator;
import java.util.Optional;

/// A broker that accepts replicas but has less than half of the mean replica count, usually because it is new.
///
/// @param evenReplicas the mean replica count of the brokers that accept replicas
public record Imbalance(BrokerId emptiest, int replicas, int evenReplicas) {
    /// Returns the cluster's imbalance, or empty if there is none or a rebalance is active.
    public static Optional<Imbalance> of(MetadataImage image) {
        var state = image.state();
        if (state.rebalance().filter(RebalanceImage::isActive).isPresent()) {
            return Optional.empty();
        }
        var open =
                state.brokers().keySet().stream().filter(state::acceptsReplicas).toList();
        int even = (int) open.stream().mapToInt(state::replicaCount).average().orElse(0);
        return open.stream()
                .min(Comparator.comparingInt(state::replicaCount))
                .map(broker -> new Imbalance(broker, state.replicaCount(broker), even))
                .filter(found -> 2 * found.replicas() < even);
    }
}
