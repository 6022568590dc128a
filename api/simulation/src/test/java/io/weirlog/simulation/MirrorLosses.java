package io.weirlog.simulation;

import io.weirlog.metadata.MetadataImage;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Random;

/// Makes the frail topic of a [MirrorSite] lose committed records.
record MirrorLosses(MirrorSim sim, Random random) {
    /// It exceeds the time after which a follower leaves the in-sync set.
    private static final long ALONE_MICROS = 2_000_000;

    void strike(MirrorSite site) {
        switch (random.nextInt(3)) {
            case 0 -> putBackLater(site);
            case 1 -> sim.faults.takeDown(site, site.nodes(), true);
            default -> killLoneLeader(site);
        }
    }

    /// Gives all replicas the folders that they have now.
    private void putBackLater(MirrorSite site) {
        var topic = site.topic(MirrorClients.FRAIL);
        var copies = site.nodes().stream().map(node -> node.copy().disk()).toList();
        sim.world.after(random.nextLong(ALONE_MICROS), () -> {
            if (sim.faults.isCalm() || topic.isEmpty() || topic.get().isDeleted) {
                return;
            }
            sim.faults.takeDown(site, site.nodes(), false);
            for (var node : site.nodes()) {
                var directory = node.folders().getFirst().resolve(MirrorClients.FRAIL + "-0");
                var copy = copies.get(node.number() - 1);
                if (copy.exists(directory)) {
                    sim.world.say(() -> "fault: " + node + " in " + site + " gets an older " + directory);
                    sim.world.count("mirror: older folder put back");
                    try {
                        SimLosses.replace(node.disk(), directory, copy);
                    } catch (IOException e) {
                        throw new UncheckedIOException(e);
                    }
                }
            }
        });
    }

    /// Lets the leader commit without its followers, so that its death needs an unclean election.
    private void killLoneLeader(MirrorSite site) {
        var cluster = site.cluster.sim;
        MetadataImage.of(cluster.metadata.latest())
                .topic(MirrorClients.FRAIL)
                .flatMap(topic -> topic.partitions().getFirst().leader())
                .map(id -> cluster.node(id.value()))
                .ifPresent(leader -> {
                    var untilMicros = sim.world.nowMicros() + ALONE_MICROS;
                    site.nodes().forEach(node -> cluster.network.stall(leader.number(), node.number(), untilMicros));
                    sim.world.after(ALONE_MICROS - 1_000, () -> {
                        if (!sim.faults.isCalm()) {
                            sim.faults.takeDown(site, List.of(leader), true);
                        }
                    });
                });
    }
}
