package io.weirlog.simulation;

import java.util.HashMap;
import java.util.Map;
import java.util.Random;

/// Cuts the power of brokers during and just after moves ([Fault#CRASH_AROUND_MOVE]). In every run it checks that an
/// added replica joins the in-sync set only with a durable copy of what was committed before (R8).
final class SimMoveCrashes implements Activity {
    private static final long LOOK_MICROS = 10_000;

    private final ClusterSim cluster;
    private final Random random;
    /// The committed end of each partition when a broker was last seen without a replica of it.
    private final Map<SimReplica, Long> committedBefore = new HashMap<>();

    SimMoveCrashes(ClusterSim cluster) {
        this.cluster = cluster;
        this.random = cluster.world.random("move crashes");
    }

    @Override
    public void start() {
        if (cluster.plan.has(Fault.CRASH_AROUND_MOVE) && !cluster.plan.has(Operation.BROKER_MOVES)) {
            new SimBrokerMoves(cluster).start();
        }
        cluster.untilCalm(random, 2 * LOOK_MICROS, () -> cluster.nodes().forEach(this::look));
    }

    private void look(SimNode node) {
        for (var id : cluster.partitionIds()) {
            var replica = new SimReplica(cluster, node, id, ClusterSim.TOPIC_NAME + "-" + id.partition());
            var image = cluster.latestPartition(id);
            if (!image.replicas().contains(node.id())) {
                committedBefore.put(replica, cluster.oracle.committedEnd(id));
            } else if (image.inSyncReplicas().contains(node.id()) && committedBefore.containsKey(replica)) {
                checkDurable(replica, committedBefore.remove(replica));
                mayCrash(node, 2);
            } else if (image.reassignment().isPresent()) {
                mayCrash(node, 200);
            }
        }
        if (node.folders().stream().anyMatch(folder -> node.disk().exists(folder.resolve("moved")))) {
            mayCrash(node, 3);
        }
    }

    private void checkDurable(SimReplica replica, long committed) {
        if (!cluster.oracle.truth(replica.id()).hadUncleanElection()) {
            replica.log()
                    .ifPresent(log -> ClusterOracle.check(
                            Math.max(
                                            log.syncedOffset().value(),
                                            log.logStartOffset().value())
                                    >= committed,
                            "R8: %s has joined with records synced up to %s, but %s were committed before it was added",
                            replica,
                            log.syncedOffset(),
                            committed));
        }
    }

    private void mayCrash(SimNode node, int oneIn) {
        if (cluster.plan.has(Fault.CRASH_AROUND_MOVE)
                && random.nextInt(oneIn) == 0
                && node.isRunning()
                && cluster.rot.mayLosePower(node)) {
            cluster.world.tookEffect(Fault.CRASH_AROUND_MOVE);
            node.crash();
        }
    }
}
