package io.weirlog.simulation;

import io.weirlog.metadata.MetadataImage;
import io.weirlog.metadata.command.MetadataCommand;
import io.weirlog.metadata.image.FeatureRange;
import java.util.Optional;
import java.util.Random;

/// Raises the feature level from the floor to the highest level, at which every broker must end.
///
/// A partition that has lost all complete replicas waits for an operator, and rightly prevents the raise.
final class SimRisingLevel implements Activity {
    private final ClusterSim cluster;
    private final SimWorld world;
    private final Random random;

    SimRisingLevel(ClusterSim cluster) {
        this.cluster = cluster;
        this.world = cluster.world;
        this.random = world.random("rising level");
    }

    @Override
    public void start() {
        // An early raise lets a rollback undo it.
        var untilMicros = cluster.plan.calmMicros() / (cluster.plan.rollsBack() ? 3 : 1);
        world.after(random.nextLong(Math.max(100_000, untilMicros - world.nowMicros())), this::raise);
    }

    private void raise() {
        var before = cluster.metadata.latest().featureLevel();
        if (before == FeatureRange.SUPPORTED.max()) {
            // A rollback may still bring a lower level back, and the operator then raises it again.
            if (cluster.plan.rollsBack() && !cluster.isCalm()) {
                start();
            }
            return;
        }
        if (cluster.isCalm() && isPrevented()) {
            start();
            return;
        }
        var level = FeatureRange.SUPPORTED.max();
        cluster.metadata.propose(new MetadataCommand.FinalizeFeatureLevel(cluster.metadata.newRequest(), level), _ -> {
            if (cluster.metadata.latest().featureLevel() > before && !cluster.isCalm()) {
                world.tookEffect(Operation.RISING_LEVEL);
            }
        });
        start();
    }

    private boolean isPrevented() {
        var image = MetadataImage.of(cluster.metadata.latest());
        return image.featureLevel() < FeatureRange.SUPPORTED.max()
                && !image.partitions(cluster::isLeftWithoutReplicas).isEmpty();
    }

    @Override
    public Optional<String> unrest() {
        if (isPrevented()) {
            return Optional.empty();
        }
        return cluster.nodes().stream()
                .flatMap(node -> node.life().stream())
                .filter(life -> life.feed().image().featureLevel() < FeatureRange.SUPPORTED.max())
                .map(life -> life + " is not at the highest feature level")
                .findFirst();
    }
}
