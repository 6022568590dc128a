package io.weirlog.simulation;

import static io.weirlog.simulation.ClusterOracle.check;

import io.weirlog.common.TopicPartition;
import io.weirlog.log.PartitionLog;
import io.weirlog.log.ProducerTable;
import io.weirlog.replication.partition.PartitionView;
import io.weirlog.simulation.ClusterOracle.Violation;
import io.weirlog.simulation.ReplicaOracle.Copy;
import java.util.Map;
import java.util.Optional;

/// Checks a partition at the end of a run: it comes to rest, and its replicas hold what was committed.
final class EndOracle {
    private final ClusterSim cluster;

    EndOracle(ClusterSim cluster) {
        this.cluster = cluster;
    }

    private PartitionTruth truth(TopicPartition id) {
        return cluster.oracle.truth(id);
    }

    /// Why the cluster is not at rest; empty if it is.
    Optional<String> unrest(TopicPartition id) {
        var image = cluster.latestPartition(id);
        if (image.leader().isEmpty()) {
            return Optional.of("no leader of " + id.partition() + ": " + image);
        }
        if (image.reassignment().isPresent()) {
            return Optional.of("replicas are moving: " + image);
        }
        if (image.inSyncReplicas().size() < image.replicas().size()) {
            return Optional.of("not all are in sync: " + image);
        }
        var leaderLife = cluster.node(image.leader().get().value()).life();
        if (leaderLife.isEmpty()
                || !(leaderLife.get().view(id).orElse(null) instanceof PartitionView.Leading leading)) {
            return Optional.of("broker " + image.leader().get() + " does not lead: " + image);
        }
        var start = leading.start();
        var end = leading.log().logEndOffset();
        if (!leading.highWatermark().equals(end)) {
            return Optional.of("the watermark of the leader of " + id.partition() + " is " + leading.highWatermark()
                    + ", its log ends at " + end);
        }
        for (var node : cluster.nodes()) {
            if (!image.replicas().contains(node.id())
                    && node.life().flatMap(life -> life.view(id)).isPresent()) {
                return Optional.of("broker " + node.id() + " keeps " + id.partition() + ", which was moved away");
            }
        }
        for (var replica : image.replicas()) {
            if (replica.equals(image.leader().get())) {
                continue;
            }
            var view = cluster.node(replica.value()).life().flatMap(life -> life.view(id));
            if (!(view.orElse(null) instanceof PartitionView.Following following)) {
                return Optional.of("broker " + replica + " does not follow " + id.partition() + ": " + view);
            }
            var log = following.log();
            if (!log.logEndOffset().equals(end) || !following.highWatermark().equals(end)) {
                return Optional.of("broker " + replica + " follows " + id.partition() + " to " + log.logEndOffset()
                        + " with watermark " + following.highWatermark() + ", its leader ends at " + end);
            }
            if (log.logStartOffset().isBefore(start)) {
                return Optional.of("broker " + replica + " still has what was deleted: it begins at "
                        + log.logStartOffset() + ", its leader at " + start);
            }
        }
        return Optional.empty();
    }

    /// All replicas hold the same, and all that was acknowledged.
    void checkEnd(TopicPartition id) {
        cluster.tier.ifPresent(_ -> cluster.oracle.noteStarts(id));
        var truth = truth(id);
        for (var replica : cluster.latestPartition(id).replicas()) {
            var life = cluster.node(replica.value()).life().orElseThrow();
            var copy = new Copy(life, id);
            var log = switch (life.view(id).orElseThrow()) {
                case PartitionView.Leading leading -> leading.log();
                case PartitionView.Following following -> following.log();
                case PartitionView other -> throw new Violation(copy + " is " + other);
            };
            check(
                    truth.committed.size() == log.logEndOffset().value(),
                    "R1: %s ends at %s, committed are %s",
                    copy,
                    log.logEndOffset(),
                    truth.committed.size());
            cluster.oracle.replicas.compareAll(copy, log);

            if (!truth.hadUncleanElection()) {
                EpochCheck.check(copy, log, truth.committed);
                cluster.tier.ifPresent(_ -> checkProducers(copy, log, truth));
            }
        }
        truth.acknowledged.forEach((value, offset) -> check(
                truth.mayHold(offset, value),
                "lost: %s was acknowledged at %s, there is %s",
                value,
                offset,
                truth.committed.get(Math.toIntExact(offset))));
        truth.committed.forEach(entry -> check(
                !truth.notAppended.contains(entry.value()),
                "%s is committed, and its writer was told that it is not in the log",
                entry));
        checkOrder(truth, cluster.producers.idempotentValues(id.partition()));
    }

    /// P2: a replica also knows the producers whose records it has never had, or has left to the archive.
    private void checkProducers(Copy copy, PartitionLog log, PartitionTruth truth) {
        var known =
                log.producers().stream().map(ProducerTable.Entry::producerId).toList();
        var producerOfValue = cluster.producers.idempotentValues(copy.id().partition());
        truth.committed.stream().skip(truth.deletedUpTo).forEach(entry -> {
            var producer = producerOfValue.get(entry.value());
            check(producer == null || known.contains(producer), "P2: %s does not know the producer of %s", copy, entry);
        });
    }

    private void checkOrder(PartitionTruth truth, Map<Long, Long> producerOfValue) {
        // A producer of which nothing is left in the log is not known any more.
        var from = Math.min(Math.toIntExact(truth.deletedUpTo), truth.committed.size());
        OrderCheck.check(
                truth.committed.subList(from, truth.committed.size()),
                producerOfValue,
                cluster.transactions::transactionOf);
    }
}
