package io.weirlog.simulation;

import com.google.errorprone.annotations.FormatMethod;
import io.weirlog.common.LeaderEpoch;
import io.weirlog.common.TopicPartition;
import io.weirlog.log.PartitionLog;
import io.weirlog.log.ProducerTable;
import io.weirlog.replication.partition.PartitionView;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;

/// Knows what was ever committed, and its parts check all that brokers show against it. The names in their
/// messages are those of the invariants.
final class ClusterOracle {
    final ReplicaOracle replicas;
    final ElectionOracle elections;
    final WriterOracle writers;
    final ReaderOracle readers;
    final EndOracle end;
    final RecoveryOracle recovery;
    private final ClusterSim cluster;
    private final List<PartitionTruth> truths = new ArrayList<>();

    /// Ends the run, even where the code under test catches it.
    static final class Violation extends RuntimeException {
        private static final long serialVersionUID = 1;

        Violation(String message) {
            super(message);
            LoggedErrors.world().ifPresent(world -> world.fail(this));
        }
    }

    ClusterOracle(ClusterSim cluster) {
        this.cluster = cluster;
        this.replicas = new ReplicaOracle(cluster);
        this.elections = new ElectionOracle(cluster);
        this.writers = new WriterOracle(cluster);
        this.readers = new ReaderOracle(cluster);
        this.end = new EndOracle(cluster);
        this.recovery = new RecoveryOracle(cluster);
        for (var i = 0; i < SimPlan.PARTITIONS_MAX; i++) {
            truths.add(new PartitionTruth());
        }
    }

    @FormatMethod
    static void check(boolean condition, String message, Object... arguments) {
        if (!condition) {
            throw new Violation(message.formatted(arguments));
        }
    }

    PartitionTruth truth(TopicPartition id) {
        return truths.get(id.partition());
    }

    /// Whether a partition may have lost the ends of transactions, or what it knew of its producers.
    boolean isForgetful(TopicPartition id) {
        return truth(id).hadUncleanElection();
    }

    /// Whether an unclean election has lost the marker that ended this producer's open transaction.
    boolean hasLostMarker(TopicPartition id, ProducerTable.Entry producer) {
        var truth = truth(id);
        var uncleanEpoch = truth.hadUncleanElection() ? OptionalInt.of(truth.uncleanEpoch) : OptionalInt.empty();
        return truth.markers.isLost(producer.producerId(), producer.coordinatorEpoch(), uncleanEpoch);
    }

    /// The latest epoch that a leader has begun.
    int newestEpoch(TopicPartition id) {
        return truth(id).leaders.keySet().stream().max(Integer::compare).orElse(0);
    }

    /// See [PartitionTruth#isOverruled].
    boolean isOverruled(TopicPartition id, LeaderEpoch epoch) {
        return truth(id).isOverruled(epoch);
    }

    /// One past the last record of which any leader has said that it is committed.
    long committedEnd(TopicPartition id) {
        return truth(id).committed.size();
    }

    /// Logs may begin later than when they were looked at.
    void noteStarts(TopicPartition id) {
        for (var node : cluster.nodes()) {
            if (node.life().flatMap(life -> life.view(id)).orElse(null) instanceof PartitionView.Leading leading) {
                noteStart(id, leading.log());
            }
        }
        cluster.tier.ifPresent(tier -> truth(id).deletedUpTo =
                Math.max(truth(id).deletedUpTo, tier.truth(id).goneEnd()));
    }

    /// The start of a tiered log deletes no record of the partition.
    void noteStart(TopicPartition id, PartitionLog log) {
        var start = cluster.tier.isPresent()
                ? cluster.tier.get().truth(id).goneEnd()
                : log.logStartOffset().value();
        truth(id).deletedUpTo = Math.max(truth(id).deletedUpTo, start);
    }
}
