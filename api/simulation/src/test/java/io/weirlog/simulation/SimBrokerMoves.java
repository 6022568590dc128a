package io.weirlog.simulation;

import io.weirlog.common.BrokerId;
import io.weirlog.common.TopicPartition;
import io.weirlog.metadata.command.MetadataCommand;
import io.weirlog.metadata.command.ReplicaMove;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Random;

/// Moves replicas between brokers, and calls some moves off. [EndOracle] checks that each move ends, and that
/// the former replicas are gone.
final class SimBrokerMoves implements Activity {
    private final ClusterSim cluster;
    private final SimWorld world;
    private final Random random;

    SimBrokerMoves(ClusterSim cluster) {
        this.cluster = cluster;
        this.world = cluster.world;
        this.random = world.random("broker moves");
    }

    @Override
    public void start() {
        cluster.untilCalm(random, cluster.plan.scaled(6_000_000), () -> {
            var partition = cluster.anyTarget(random);
            if (random.nextInt(3) == 0) {
                letLeaderMiss(partition, cluster.plan.scaled(100_000L + random.nextInt(3_000_000)));
            }
            reassign(partition);
        });
    }

    /// The leader hears late of what follows, and perhaps only of what became of it.
    private void letLeaderMiss(TopicPartition partition, long micros) {
        cluster.latestPartition(partition).leader().ifPresent(leader -> {
            cluster.network.cutController(leader.value(), true);
            world.after(micros, () -> cluster.network.cutController(leader.value(), false));
        });
    }

    private void reassign(TopicPartition partition) {
        var brokers = new ArrayList<>(cluster.nodes().stream().map(SimNode::id).toList());
        Collections.shuffle(brokers, random);
        var count = cluster.latestPartition(partition).settledReplicas().size();
        var target = Optional.of(List.copyOf(brokers.subList(0, count)));
        move(cluster, partition, target);
        if (random.nextInt(3) == 0) {
            // Called off and begun again at once: some may not hear of the former.
            var callOffMicros = 10_000L + random.nextInt(300_000);
            world.after(callOffMicros, () -> move(cluster, partition, Optional.empty()));
            world.after(callOffMicros + random.nextInt(100_000), () -> move(cluster, partition, target));
        }
    }

    static void move(ClusterSim cluster, TopicPartition partition, Optional<List<BrokerId>> target) {
        var move = new ReplicaMove(partition, target);
        cluster.metadata.propose(
                new MetadataCommand.AlterReassignments(cluster.metadata.newRequest(), List.of(move), false), _ -> {
                    if (cluster.latestPartition(partition).reassignment().isPresent()) {
                        cluster.world.tookEffect(Operation.BROKER_MOVES);
                    }
                });
    }
}
