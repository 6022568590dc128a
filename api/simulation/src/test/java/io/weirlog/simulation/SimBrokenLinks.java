package io.weirlog.simulation;

import java.util.Optional;
import java.util.Random;

/// Silences single links between brokers, in one direction or both ([Variation#BROKEN_LINKS]). Unlike a cut link, a
/// silent one breaks no connection at first, and delivers its messages late when it heals. The first link breaks at the
/// start, for long enough that one end is demoted.
final class SimBrokenLinks implements Activity {
    private final ClusterSim cluster;
    private final Random random;

    SimBrokenLinks(ClusterSim cluster) {
        this.cluster = cluster;
        this.random = cluster.world.random("broken links");
    }

    @Override
    public void start() {
        cluster.world.after(random.nextLong(300_000), () -> breakLink(SimPlan.LINKS_HEAD_START_MICROS + 500_000));
        cluster.world.after(
                SimPlan.LINKS_HEAD_START_MICROS,
                () -> cluster.untilCalm(random, cluster.plan.scaled(6_000_000), () -> breakLink(100_000)));
    }

    private void breakLink(long microsMin) {
        var nodes = cluster.plan.nodes();
        var caller = 1 + random.nextInt(nodes);
        var callee = 1 + (caller + random.nextInt(nodes - 1)) % nodes;
        // A link is judged after 2.5 s, whatever the pace of the run.
        var micros = microsMin + random.nextInt(5_000_000);
        silence(caller, callee, micros);
        if (random.nextBoolean()) {
            silence(callee, caller, micros);
        }
    }

    @Override
    public Optional<String> unrest() {
        return Optional.of("a broker is still demoted").filter(_ -> cluster.controller.hasDemotion());
    }

    private void silence(int caller, int callee, long micros) {
        cluster.world.say(() -> "fault: n" + caller + " cannot call n" + callee);
        cluster.world.tookEffect(Variation.BROKEN_LINKS);
        cluster.network.silence(caller, callee);
        cluster.world.after(micros, () -> cluster.network.heal(caller, callee));
    }
}
