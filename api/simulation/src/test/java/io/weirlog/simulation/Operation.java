package io.weirlog.simulation;

import java.util.function.Function;

/// The changes that an operator makes while clients work and faults strike.
@SuppressWarnings("ImmutableEnumChecker") // The factories have no state.
enum Operation implements Ingredient {
    BROKER_MOVES(SimBrokerMoves::new),
    DISK_MOVES(SimDiskMoves::new),
    BALANCING(SimBalancing::new),
    MORE_PARTITIONS(SimMorePartitions::new),
    TOPIC_DELETIONS(cluster -> new SimDeletedTopics(cluster, false)),
    /// It is drawn only in a run with an archive.
    TOPIC_RESTORES(cluster -> new SimDeletedTopics(cluster, true)),
    /// It needs an archive too.
    CLUSTER_RESTORE(SimDisaster::new),
    CONFIG_CHANGES(SimConfigChanges::new),
    RECORD_DELETIONS(SimRecordDeletions::new),
    RISING_LEVEL(SimRisingLevel::new);

    final Function<ClusterSim, Activity> activity;

    Operation(Function<ClusterSim, Activity> activity) {
        this.activity = activity;
    }
}
