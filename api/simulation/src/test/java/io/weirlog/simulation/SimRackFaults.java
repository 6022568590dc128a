package io.weirlog.simulation;

import java.util.List;
import java.util.Optional;
import java.util.Random;

/// Cuts the cable between two racks, or unplugs a rack ([Variation#RACKS]). The first cable is cut at the start, for
/// long enough that one rack is demoted.
final class SimRackFaults implements Activity {
    static final int RACKS = 3;
    static final int NODES = 6;

    private final ClusterSim cluster;
    private final Random random;

    SimRackFaults(ClusterSim cluster) {
        this.cluster = cluster;
        this.random = cluster.world.random("racks");
    }

    /// The nodes take the racks in turn, so that each of the first three is in another.
    static String rackOf(int node) {
        return Character.toString('a' + (node - 1) % RACKS);
    }

    static List<SimNode> rackOf(ClusterSim cluster, int node) {
        return cluster.nodes().stream()
                .filter(each -> rackOf(each.number()).equals(rackOf(node)))
                .toList();
    }

    /// Silences or heals all links between the racks of two nodes.
    static void cut(ClusterSim cluster, int node, int other, boolean isCut) {
        for (var one : rackOf(cluster, node)) {
            for (var two : rackOf(cluster, other)) {
                cluster.network.silenceBoth(one.number(), two.number(), isCut);
            }
        }
    }

    /// The nodes of an unplugged rack still reach each other.
    static void unplug(ClusterSim cluster, int node, boolean isCut) {
        for (var step = 1; step < RACKS; step++) {
            cut(cluster, node, node + step, isCut);
        }
    }

    @Override
    public void start() {
        cluster.world.after(random.nextLong(300_000), () -> cutCable(SimPlan.LINKS_HEAD_START_MICROS + 500_000));
        cluster.world.after(
                SimPlan.LINKS_HEAD_START_MICROS,
                () -> cluster.untilCalm(random, cluster.plan.scaled(6_000_000), this::strike));
    }

    private void strike() {
        if (random.nextBoolean()) {
            cutCable(100_000);
            return;
        }
        var node = 1 + random.nextInt(RACKS);
        cluster.world.say(() -> "fault: rack " + rackOf(node) + " is unplugged");
        cluster.world.count("rack unplugged");
        unplugWithController(node, true);
        cluster.world.after(
                cluster.plan.scaled(100_000 + random.nextInt(6_000_000)), () -> unplugWithController(node, false));
    }

    private void unplugWithController(int node, boolean isCut) {
        unplug(cluster, node, isCut);
        rackOf(cluster, node).forEach(each -> cluster.network.cutController(each.number(), isCut));
    }

    private void cutCable(long microsMin) {
        var node = 1 + random.nextInt(RACKS);
        cluster.world.say(() -> "fault: racks " + rackOf(node) + " and " + rackOf(node + 1) + " lose each other");
        cluster.world.tookEffect(Variation.RACKS);
        cut(cluster, node, node + 1, true);
        cluster.world.after(microsMin + random.nextInt(5_000_000), () -> cut(cluster, node, node + 1, false));
    }

    @Override
    public Optional<String> unrest() {
        return Optional.of("a broker is still demoted").filter(_ -> cluster.controller.hasDemotion());
    }
}
