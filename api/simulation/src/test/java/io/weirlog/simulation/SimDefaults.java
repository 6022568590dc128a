package io.weirlog.simulation;

import io.weirlog.metadata.core.Feature;

/// Checks the number of copies that the default of `min.insync.replicas` promises.
///
/// At level 6 one copy suffices, so a partition may lose its last complete replica with a disk. It must then stay
/// without a leader ([ClusterSim#isLeftWithoutReplicas]).
final class SimDefaults implements Activity {
    private static final long LOOK_MICROS = 50_000;

    private final ClusterSim cluster;

    /// The number of the first record that was created after every broker had learnt of level 7.
    private long firstSafeValue = Long.MAX_VALUE;

    SimDefaults(ClusterSim cluster) {
        this.cluster = cluster;
    }

    @Override
    public void start() {
        if (!cluster.plan.has(Operation.RISING_LEVEL)) {
            firstSafeValue = 0;
        } else if (cluster.plan.has(Variation.BUILT_IN_DEFAULTS)) {
            awaitRaise();
        }
    }

    private void awaitRaise() {
        var state = cluster.metadata.latest();
        if (state.has(Feature.ONE_SET_OF_DEFAULTS)) {
            awaitBrokers(state.index());
        } else if (!cluster.isCalm()) {
            cluster.world.after(LOOK_MICROS, this::awaitRaise);
        }
    }

    private void awaitBrokers(long index) {
        if (cluster.haveAllApplied(index)) {
            firstSafeValue = cluster.producers.nextValue();
        } else {
            cluster.world.after(LOOK_MICROS, () -> awaitBrokers(index));
        }
    }

    /// Checks a leader's answer to a write with `acks=all`.
    void acknowledged(SimLife life, SimProducers.Batch batch, int copies) {
        var plan = cluster.plan;
        if (!plan.has(Variation.BUILT_IN_DEFAULTS)) {
            return;
        }
        cluster.world.tookEffect(Variation.BUILT_IN_DEFAULTS);
        // An operator's own minimum wins, and a recovery may find only some replicas of a partition.
        if (batch.firstValue >= firstSafeValue
                && plan.replicas() >= 3
                && !plan.has(Operation.CONFIG_CHANGES)
                && cluster.metadata.lost().isEmpty()) {
            ClusterOracle.check(
                    copies >= 2, "defaults: %s acknowledges %s with %s copy", life, batch.firstValue, copies);
        }
    }
}
