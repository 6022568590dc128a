package io.weirlog.server.balance;

import io.weirlog.metadata.MetadataImage;
import io.weirlog.metadata.MetadataListener;
import io.weirlog.metadata.image.RebalanceImage;
import io.weirlog.replication.ReplicaManager;
import io.weirlog.server.config.LiveConfig;
import io.weirlog.server.config.NodeConfig;
import java.util.Optional;
import java.util.OptionalLong;

/// Sets this broker's rate of moves: `reassignment.bytes.per.second`, or less while a rebalance is slowed down. The
/// lock
/// orders changes of the setting and of the metadata.
public final class MoveRate implements MetadataListener {
    private final ReplicaManager partitions;
    private OptionalLong configured;
    private Optional<RebalanceImage> rebalance = Optional.empty();

    public MoveRate(ReplicaManager partitions, LiveConfig config) {
        this.partitions = partitions;
        this.configured = partitions.reassignmentBytesPerSecond();
        config.watch(this::configure);
    }

    private synchronized void configure(NodeConfig config) {
        configured = config.logs().reassignmentBytesPerSecond();
        apply();
    }

    @Override
    public synchronized void onSnapshot(MetadataImage image) {
        rebalance = image.state().rebalance();
        apply();
    }

    private void apply() {
        partitions.throttleMoves(rebalance.map(last -> last.limit(configured)).orElse(configured));
    }
}
