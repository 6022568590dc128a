package io.weirlog.simulation;

import io.weirlog.metadata.command.MetadataCommand;
import io.weirlog.metadata.core.Feature;
import io.weirlog.metadata.core.SafeDefaults;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;

/// Gives a cluster the safe defaults, and checks the number of copies that a run's defaults promise.
///
/// With the built-in defaults one copy suffices, so a partition may lose its last complete replica with a disk. It must
/// then stay without a leader ([ClusterSim#isLeftWithoutReplicas]).
final class SimDefaults implements Activity {
    private static final long LOOK_MICROS = 50_000;

    private final ClusterSim cluster;
    private final SimWorld world;
    private final SimMetadata metadata;

    /// From this time on every broker knows of the safe defaults.
    private long safeMillis = Long.MAX_VALUE;

    /// The number of the first record that was created since then.
    private long firstSafeValue = Long.MAX_VALUE;

    SimDefaults(ClusterSim cluster) {
        this.cluster = cluster;
        this.world = cluster.world;
        this.metadata = cluster.metadata;
    }

    /// Stores the setting of a safe cluster, before it has topics.
    void found() {
        if (cluster.plan.has(Variation.SAFE_DEFAULTS)) {
            metadata.setUp(switchOn());
            becomeSafe();
        }
    }

    private MetadataCommand switchOn() {
        return new MetadataCommand.AlterSettings(
                metadata.newRequest(),
                Optional.empty(),
                Map.of(SafeDefaults.KEY, SafeDefaults.SAFE),
                Set.of(),
                OptionalLong.empty(),
                cluster.clients.wallMillis());
    }

    @Override
    public void start() {
        if (cluster.plan.has(Variation.SAFE_SWITCH)) {
            world.after(world.random("safe switch").nextLong(cluster.plan.calmMicros()), this::propose);
        }
    }

    private void propose() {
        if (SafeDefaults.isOn(metadata.latest())) {
            awaitBrokers(metadata.latest().index());
        } else if (!cluster.isCalm()) {
            if (metadata.latest().has(Feature.SAFE_DEFAULTS)) {
                metadata.propose(switchOn(), _ -> {});
            }
            world.after(4 * LOOK_MICROS, this::propose);
        }
    }

    private void awaitBrokers(long index) {
        if (cluster.haveAllApplied(index)) {
            becomeSafe();
        } else {
            world.after(LOOK_MICROS, () -> awaitBrokers(index));
        }
    }

    private void becomeSafe() {
        safeMillis = world.nowMillis();
        firstSafeValue = cluster.producers.nextValue();
    }

    /// Whether the safe defaults protect a record that was sent at this time.
    boolean protects(long sentMillis) {
        return sentMillis >= safeMillis && !mayBeUndone();
    }

    /// A rollback loses later changes of settings.
    private boolean mayBeUndone() {
        return cluster.plan.has(Variation.SAFE_SWITCH) && metadata.lost().isPresent();
    }

    /// Checks a leader's answer to a write with `acks=all`.
    void acknowledged(SimLife life, SimProducers.Batch batch, int copies) {
        var plan = cluster.plan;
        plan.ingredients().stream()
                .filter(each -> each == Variation.BUILT_IN_DEFAULTS
                        || (Variation.DEFAULTS.contains(each) && batch.firstValue >= firstSafeValue))
                .forEach(world::tookEffect);
        // An operator's own minimum wins, and a recovery may find only some replicas of a partition.
        if (batch.firstValue >= firstSafeValue
                && plan.replicas() >= 3
                && !plan.has(Operation.CONFIG_CHANGES)
                && metadata.lost().isEmpty()) {
            ClusterOracle.check(
                    copies >= 2, "safe defaults: %s acknowledges %s with %s copy", life, batch.firstValue, copies);
        }
    }
}
