package io.weirlog.simulation;

import static io.weirlog.simulation.ClusterOracle.check;

import io.weirlog.common.BrokerId;
import io.weirlog.common.LeaderEpoch;
import io.weirlog.common.Offset;
import io.weirlog.common.TopicPartition;
import io.weirlog.log.PartitionLog;
import io.weirlog.metadata.image.PartitionImage;
import io.weirlog.replication.partition.PartitionView;
import io.weirlog.simulation.ReplicaOracle.Copy;
import java.util.ArrayList;
import java.util.Optional;

/// R13: a copy is needless if all its records are committed, and no election has given any up.
///
/// The product keeps such a copy where a replica cannot know that: while it may be elected itself, in a
/// recovery, after a forced election, if its leader has forgotten its last epoch or may not name their common part, and
/// if the store does not confirm the records.
record KeptAsideCheck(ClusterSim cluster) {
    void keptAside(SimLife life, PartitionLog log, Offset from) {
        cluster.world.count("records kept aside");
        var name = String.valueOf(log.directory().getFileName());
        var id = new TopicPartition(ClusterSim.TOPIC, Integer.parseInt(name.substring(name.lastIndexOf('-') + 1)));
        var copy = new Copy(life, id);
        var truth = cluster.oracle.truth(id);
        if (cluster.isTiered(id)
                || cluster.metadata.lost().isPresent()
                || truth.hadUncleanElection()
                || log.latestEpoch()
                        .filter(epoch -> epoch.value() < truth.forcedEpoch)
                        .isPresent()
                || !leaderKnowsEpoch(id, log.latestEpoch())
                || copy.assignments(_ -> true).anyMatch(image -> mayLead(life.id(), image))) {
            return;
        }
        var uncommitted = new ArrayList<Long>();
        ReplicaOracle.forEach(copy, log, from.value(), Long.MAX_VALUE, (offset, entry) -> {
            if (offset >= truth.committed.size()
                    || !truth.committed.get((int) offset).equals(entry)) {
                uncommitted.add(offset);
            }
        });
        check(
                !uncommitted.isEmpty() || log.logEndOffset().value() > truth.committed.size(),
                "R13: %s keeps a needless copy of the committed records from %s to %s",
                copy,
                from,
                log.logEndOffset());
    }

    private boolean leaderKnowsEpoch(TopicPartition id, Optional<LeaderEpoch> epoch) {
        return epoch.isPresent()
                && leader(id)
                        .flatMap(life -> life.view(id))
                        .flatMap(PartitionView::openLog)
                        .filter(log ->
                                log.endOffsetForEpoch(epoch.get()).epoch().equals(epoch.get()))
                        .isPresent();
    }

    private Optional<SimLife> leader(TopicPartition id) {
        return cluster.latestPartition(id)
                .leader()
                .flatMap(leader -> cluster.node(leader.value()).life());
    }

    private static boolean mayLead(BrokerId broker, PartitionImage image) {
        return image.inSyncReplicas().contains(broker)
                || image.eligibleLeaderReplicas().contains(broker);
    }
}
