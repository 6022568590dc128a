package io.weirlog.simulation;

import static io.weirlog.simulation.ClusterOracle.check;

import io.weirlog.common.BrokerId;
import io.weirlog.common.LeaderEpoch;
import io.weirlog.common.TopicPartition;
import io.weirlog.log.PartitionLog;
import io.weirlog.replication.partition.PartitionView;
import io.weirlog.simulation.LogContent.Entry;
import io.weirlog.simulation.ReplicaOracle.Copy;
import java.util.Collections;
import java.util.LinkedHashMap;

/// Checks each new leader (R3, R12), and takes the records that an unclean election gives up out of the truth.
record ElectionOracle(ClusterSim cluster) {
    void uncleanElection(TopicPartition id, LeaderEpoch epoch) {
        var truth = cluster.oracle.truth(id);
        if (cluster.plan.unclean()) {
            cluster.world.tookEffect(Fault.UNCLEAN_ELECTION);
        } else if (!truth.hadUncleanElection()) {
            checkMostComplete(id);
        }
        truth.uncleanElections++;
        truth.uncleanEpoch = epoch.value();
        truth.uncleanTakenOver = false;
    }

    /// R12: after a power failure no replica has more committed records than the elected one.
    private void checkMostComplete(TopicPartition id) {
        cluster.world.count("election after a power failure");
        var image = cluster.latestPartition(id);
        var ends = new LinkedHashMap<BrokerId, Long>();
        for (var replica : image.replicas()) {
            cluster.node(replica.value())
                    .life()
                    .filter(SimLife::isAlive)
                    .ifPresent(life -> life.view(id)
                            .flatMap(PartitionView::openLog)
                            .ifPresent(log -> ends.put(
                                    replica, commonPrefix(new Copy(life, id), log, cluster.oracle.truth(id)))));
        }
        var leader = image.leader().orElseThrow();
        var end = ends.get(leader);
        check(end == null || end >= Collections.max(ends.values()), "R12: %s is elected among %s", leader, ends);
    }

    void leads(Copy copy, PartitionView.Leading view) {
        var truth = cluster.oracle.truth(copy.id());
        var epoch = view.epoch();
        var name = copy.life().toString();
        cluster.world.say(() -> copy + " leads epoch " + epoch + " from "
                + view.log().logEndOffset() + ", watermark " + view.highWatermark());
        var other = truth.leaders.putIfAbsent(epoch.value(), name);
        check(other == null || other.equals(name), "R3: %s and %s lead in epoch %s", other, name, epoch);
        if (!truth.uncleanTakenOver && epoch.value() >= truth.uncleanEpoch) {
            takeOver(copy, view.log(), truth);
        }
        // Who learns of an election late may have missed what the leaders after that have committed.
        if (!cluster.latestPartition(copy.id()).leaderEpoch().isAfter(epoch)) {
            cluster.oracle.replicas.checkComplete(copy, view.log(), epoch, "is elected");
            cluster.tier.ifPresent(tier -> tier.leads(copy, view.log(), tier.truth(copy.id())));
        }
    }

    /// Ends a [fork][PartitionTruth#fork]: the history of this leader is the committed one from now on.
    void resume(Copy copy, PartitionView.Leading view) {
        var truth = cluster.oracle.truth(copy.id());
        truth.uncleanEpoch = view.epoch().value();
        takeOver(copy, view.log(), truth);
        cluster.oracle.replicas.leaderWatermark(copy, view.epoch(), view.log(), view.highWatermark());
    }

    /// An unclean election has given up what its leader does not have.
    private void takeOver(Copy copy, PartitionLog log, PartitionTruth truth) {
        truth.uncleanTakenOver = true;
        truth.takenOverEnd = log.logEndOffset().value();
        if (cluster.tier.isPresent()
                && log.sizeBytes() == 0
                && log.logStartOffset().value() > 0) {
            cluster.world.count("archive: unclean leader begins empty at its end");
        }
        var agreed = commonPrefix(copy, log, truth);
        while (truth.committed.size() > agreed) {
            truth.committed.removeLast();
        }
        // What its log no longer has may never have been committed to anybody else, or may have been another
        // record: its line is not the one that was committed so far. The batch that its log begins in goes to
        // followers as a whole, and replicas of its line may still have those before.
        var start = Math.toIntExact(log.logStartOffset().value());
        Collections.fill(truth.committed.subList(0, Math.min(start, truth.committed.size())), Entry.UNKNOWN);
        while (truth.committed.size() < start) {
            truth.committed.add(Entry.UNKNOWN);
        }
        truth.acknowledged.values().removeIf(offset -> offset >= agreed);
        cluster.oracle.replicas.compareAnew(copy.id(), agreed);
    }

    /// A gap of a compacted log had committed records. They are those of the truth if the next record is, or if there
    /// has been no other history.
    private long commonPrefix(Copy copy, PartitionLog log, PartitionTruth truth) {
        var hasGaps = cluster.plan.compacted();
        var agreed = new long[] {log.logStartOffset().value()};
        var diverged = new long[] {log.logEndOffset().value()};
        ReplicaOracle.forEach(copy, log, agreed[0], truth.committed.size(), (offset, entry) -> {
            if (!truth.committed.get((int) offset).agreesWith(entry)) {
                diverged[0] = Math.min(diverged[0], offset);
            } else if (offset == agreed[0] || (hasGaps && offset < diverged[0])) {
                agreed[0] = offset + 1;
            }
        });
        return Math.min(hasGaps && truth.uncleanElections <= 1 ? diverged[0] : agreed[0], truth.committed.size());
    }
}
