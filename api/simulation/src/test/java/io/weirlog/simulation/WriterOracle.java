package io.weirlog.simulation;

import static io.weirlog.simulation.ClusterOracle.check;

import io.weirlog.common.Offset;
import io.weirlog.common.TopicPartition;
import io.weirlog.record.TransactionMarker;
import io.weirlog.replication.append.AppendRefusal;
import io.weirlog.replication.partition.PartitionView;
import io.weirlog.simulation.LogContent.Entry;
import java.util.EnumSet;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/// Checks what brokers tell writers, and notes it for the end of the run.
final class WriterOracle {
    /// The file beside a snapshot has no copy, and a full disk goes without it.
    private static final Set<Fault> SPOIL_EARLIER_BATCHES =
            EnumSet.of(Fault.OTHER_BITS, Fault.READ_ERRORS, Fault.FULL_DISK, Fault.DAMAGED_SNAPSHOT);

    private final ClusterSim cluster;

    WriterOracle(ClusterSim cluster) {
        this.cluster = cluster;
    }

    private PartitionTruth truth(TopicPartition id) {
        return cluster.oracle.truth(id);
    }

    /// @param first where the batch is said to begin; empty: somewhere in the log, long ago
    void acknowledged(SimLife life, TopicPartition id, SimProducers.Batch batch, Optional<Offset> first) {
        cluster.oracle.replicas.look(life); // What it acknowledges it has announced.
        var truth = truth(id);
        if (truth.isForked()) {
            first.ifPresent(offset -> cluster.oracle.recovery.acknowledged(id, batch, offset.value()));
        }
        if (!(life.view(id).orElse(null) instanceof PartitionView.Leading leading)
                || truth.isOverruled(leading.epoch())) {
            return;
        }
        cluster.world.count("batch acknowledged by all");
        if (first.isEmpty()) {
            check(
                    truth.committed.contains(Entry.UNKNOWN)
                            || truth.committed.stream().anyMatch(entry -> entry.value() == batch.firstValue),
                    "P1: %s says that %s is in its log, and it is not committed",
                    life,
                    batch.firstValue);
            return;
        }
        for (var i = 0; i < batch.records; i++) {
            var offset = first.get().value() + i;
            var value = batch.firstValue + i;
            check(
                    offset < truth.committed.size() && truth.mayHold(offset, value),
                    "R7: %s acknowledges %s at %s, which is not committed there",
                    life,
                    value,
                    offset);
            truth.acknowledged.put(value, offset);
        }
    }

    /// P1, P2: a leader recognises the retry of any batch that a producer may have in flight, whether or not one comes.
    void checkRememberedBatches(SimLife life, TopicPartition id, long producerId) {
        // A replica may lose its snapshots, and then has only the batches that are left in its log.
        if (!(life.view(id).orElse(null) instanceof PartitionView.Leading leading)
                || !leading.log().logStartOffset().equals(Offset.ZERO)
                || cluster.plan.compacted()
                || !cluster.plan.among(SPOIL_EARLIER_BATCHES).isEmpty()) {
            return;
        }
        for (var producer : leading.log().producers()) {
            if (producer.producerId() == producerId) {
                var oldest = producer.earlier().stream()
                        .findFirst()
                        .or(producer::last)
                        .orElseThrow();
                check(
                        producer.earlier().size() == 4 || oldest.baseSequence() == 0,
                        "P2: %s has forgotten some of the last five batches of %s",
                        life,
                        producer);
            }
        }
    }

    /// A leader has given its final answer to a marker. It may have lost its role in the same event.
    void markerAcknowledged(SimLife life, TopicPartition id, TransactionMarker marker) {
        var truth = truth(id);
        var epoch = life.view(id).orElse(null) instanceof PartitionView.Leading leading
                ? leading.epoch().value()
                : truth.leaders.entrySet().stream()
                        .filter(leader -> leader.getValue().equals(life.toString()))
                        .mapToInt(Map.Entry::getKey)
                        .max()
                        .orElse(0);
        truth.markers.add(marker.producerId(), marker.coordinatorEpoch(), epoch);
    }

    void notAppended(TopicPartition id, SimProducers.Batch batch) {
        for (var i = 0; i < batch.records; i++) {
            truth(id).notAppended.add(batch.firstValue + i);
        }
    }

    /// P1: no batch is missing in what was committed.
    void sequenceRefused(SimLife life, TopicPartition id, AppendRefusal refusal) {
        check(truth(id).hadUncleanElection(), "P1: %s says of a right sequence: %s", life, refusal);
    }

    /// P1: the leader has forgotten a producer of which there still are records in the log.
    ///
    /// @param committed the end when it said so
    void producerForgotten(SimLife life, TopicPartition id, SimProducers.Batch batch, long committed) {
        cluster.oracle.noteStarts(id);
        var truth = truth(id);
        var end = Math.min(Math.toIntExact(committed), truth.committed.size());
        var from = Math.min(Math.toIntExact(truth.deletedUpTo), end);
        var producers = cluster.producers.idempotentValues(id.partition());
        var left = truth.committed.subList(from, end).stream()
                .filter(entry -> Objects.equals(producers.get(entry.value()), batch.producer))
                .findFirst();
        check(
                left.isEmpty() || truth.hadUncleanElection(),
                "P1: %s does not know producer %s of p%s, whose %s it has",
                life,
                batch.producer,
                id.partition(),
                left);
    }
}
