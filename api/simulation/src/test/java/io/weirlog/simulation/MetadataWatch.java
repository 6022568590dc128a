package io.weirlog.simulation;

import io.weirlog.common.Durability;
import io.weirlog.common.TopicPartition;
import io.weirlog.metadata.command.MetadataEvent;
import io.weirlog.metadata.core.MetadataState;
import io.weirlog.metadata.image.PartitionImage;
import java.util.Arrays;
import java.util.List;

/// Takes each change of the metadata to the oracle and, some time later, to the brokers.
final class MetadataWatch {
    private static final int CHANGES_PER_SECOND_MAX = 60;

    private final ClusterSim cluster;
    private final SimWorld world;
    private final int[] changes;
    private long changedSecond;

    MetadataWatch(ClusterSim cluster) {
        this.cluster = cluster;
        this.world = cluster.world;
        this.changes = new int[SimPlan.PARTITIONS_MAX];
    }

    void committed(MetadataState state, List<MetadataEvent> events) {
        if (cluster.raft().isPresent()) {
            return;
        }
        if (cluster.isFirst()) {
            check(state, events);
        } else {
            cluster.archive.orElseThrow().store.living.committed(cluster.name, state);
        }
        var position = cluster.metadata.length() - 1;
        cluster.controller.tasks.feed.reached(position);
        for (var node : cluster.nodes()) {
            node.life()
                    .ifPresent(life -> life.after(500 + cluster.faults.metadataDelayMicros(), () -> {
                        if (cluster.network.reachesController(node.number())) {
                            life.feed().reached(position);
                        }
                    }));
        }
    }

    private void check(MetadataState state, List<MetadataEvent> events) {
        cluster.oracle.recovery.committed(state);
        cluster.rot.metadataChanged();
        cluster.archive.ifPresent(archive -> archive.oracle.committed(state));
        cluster.schemas.ifPresent(schemas -> schemas.committed(state, events));
        for (var event : events) {
            if (event instanceof MetadataEvent.PartitionsCreated(var topic, var _, var added)
                    && topic.equals(ClusterSim.TOPIC)) {
                added.forEach(image -> cluster.partitionAdded(new TopicPartition(topic, image.partition())));
            }
            if (event instanceof MetadataEvent.PartitionChanged change
                    && change.topicId().equals(ClusterSim.TOPIC)) {
                var partition = change.partition();
                checkPace(partition.partition());
                change.election().ifPresent(election -> {
                    world.count("election: " + election.reason().name());
                    if (!state.history().recovery().open() && isOfEligibleReplica(partition)) {
                        world.count("election of an eligible replica outside of the in-sync set");
                    }
                    if (!election.clean()) {
                        var id = new TopicPartition(ClusterSim.TOPIC, partition.partition());
                        cluster.oracle.truth(id).forcedEpoch =
                                partition.leaderEpoch().value();
                        if (mayLoseRecords(partition)) {
                            cluster.oracle.elections.uncleanElection(id, partition.leaderEpoch());
                        }
                    }
                });
                if (!partition.eligibleLeaderReplicas().isEmpty()) {
                    world.count("eligible replicas outside of the in-sync set");
                }
                if (partition.leader().isEmpty()) {
                    world.count("no leader");
                }
            }
        }
        if (state.topics().byId(ClusterSim.TOPIC).isPresent()) {
            cluster.partitionIds().forEach(cluster.oracle.replicas::checkInSync);
        }
    }

    /// Whoever fails leaves the in-sync set once.
    private void checkPace(int partition) {
        var now = world.nowMicros() / 1_000_000;
        if (now != changedSecond) {
            Arrays.fill(changes, 0);
            changedSecond = now;
        }
        changes[partition]++;
        ClusterOracle.check(
                changes[partition] <= CHANGES_PER_SECOND_MAX,
                "liveness: p%s has changed %s times within a second",
                partition,
                changes[partition]);
    }

    /// Without the topic's consent, an election may lose only what a power failure took from all complete replicas.
    private boolean mayLoseRecords(PartitionImage after) {
        return cluster.plan.unclean()
                || (cluster.plan.durability() == Durability.PAGE_CACHE && cluster.isLeftWithoutReplicas(before(after)));
    }

    private boolean isOfEligibleReplica(PartitionImage after) {
        return after.leader()
                .filter(before(after).eligibleLeaderReplicas()::contains)
                .isPresent();
    }

    private PartitionImage before(PartitionImage after) {
        return cluster.metadata
                .before()
                .topics()
                .byId(ClusterSim.TOPIC)
                .orElseThrow()
                .partitions()
                .get(after.partition());
    }
}
