package io.weirlog.simulation;

import java.util.Optional;
import java.util.Random;

/// Stops some connections between brokers while others work ([Variation#STUCK_CONNECTIONS]): a node loses its large
/// messages, or a firewall forgets all open connections. The first loss begins at the start, for long enough that the
/// node is demoted.
final class SimStuckConnections implements Activity {
    private final ClusterSim cluster;
    private final Random random;

    SimStuckConnections(ClusterSim cluster) {
        this.cluster = cluster;
        this.random = cluster.world.random("stuck connections");
    }

    @Override
    public void start() {
        cluster.world.after(random.nextLong(300_000), () -> loseLarge(SimPlan.LINKS_HEAD_START_MICROS + 1_000_000));
        cluster.world.after(
                SimPlan.LINKS_HEAD_START_MICROS,
                () -> cluster.untilCalm(random, cluster.plan.scaled(6_000_000), this::strike));
    }

    private void strike() {
        if (random.nextBoolean()) {
            loseLarge(100_000);
        } else {
            cluster.world.say(() -> "fault: all open connections between brokers fall silent");
            cluster.network.wires.forgetAll();
        }
    }

    private void loseLarge(long microsMin) {
        var node = 1 + random.nextInt(cluster.plan.nodes());
        // A run's batches are small, so the limit is often lower than a real one.
        var bytes = 100 << random.nextInt(4);
        cluster.world.say(() -> "fault: n" + node + " loses its messages above " + bytes + " bytes");
        cluster.world.tookEffect(Variation.STUCK_CONNECTIONS);
        cluster.network.wires.loseAbove(node, bytes);
        cluster.world.after(microsMin + random.nextInt(5_000_000), cluster.network.wires::heal);
    }

    @Override
    public Optional<String> unrest() {
        if (cluster.network.wires.isAnyStuck()) {
            return Optional.of("a connection is still stuck");
        }
        return Optional.of("a broker is still demoted").filter(_ -> cluster.controller.hasDemotion());
    }
}
