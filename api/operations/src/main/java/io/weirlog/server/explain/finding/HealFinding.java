package io.weirlog.server.explain.finding;

import io.weirlog.common.BrokerId;
import io.weirlog.metadata.balance.Obstacle;
import java.util.List;
import java.util.Optional;

/// `balance.auto` cannot replace a broker's offline replicas of these partitions.
public record HealFinding(BrokerId broker, Obstacle obstacle, List<PartitionName> partitions) implements Finding {
    @Override
    public Optional<Since> since() {
        return Optional.empty();
    }
}
