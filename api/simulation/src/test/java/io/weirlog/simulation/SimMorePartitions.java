package io.weirlog.simulation;

import io.weirlog.metadata.command.MetadataCommand;
import io.weirlog.metadata.command.TopicRef;
import java.util.List;
import java.util.Random;

/// Adds partitions to the main topic. Each gets the same clients and oracles as the first ones.
final class SimMorePartitions implements Activity {
    private final ClusterSim cluster;
    private final SimWorld world;
    private final Random random;

    SimMorePartitions(ClusterSim cluster) {
        this.cluster = cluster;
        this.world = cluster.world;
        this.random = world.random("more partitions");
    }

    @Override
    public void start() {
        world.after(random.nextLong(cluster.plan.calmMicros()), this::add);
    }

    private void add() {
        var wanted = random.nextInt(cluster.plan.partitions(), SimPlan.PARTITIONS_MAX) + 1;
        cluster.metadata.propose(
                new MetadataCommand.CreatePartitions(
                        cluster.metadata.newRequest(), new TopicRef.ByName(ClusterSim.TOPIC_NAME), wanted, List.of()),
                _ -> {
                    // The controller refuses while too few brokers are in service.
                    if (!cluster.isCalm() && cluster.partitionIds().size() == cluster.plan.partitions()) {
                        world.after(200_000, this::add);
                    }
                });
    }

    @Override
    public void check() {
        if (cluster.partitionIds().stream()
                .skip(cluster.plan.partitions())
                .anyMatch(id -> cluster.oracle.committedEnd(id) > 0)) {
            world.tookEffect(Operation.MORE_PARTITIONS);
        }
    }
}
