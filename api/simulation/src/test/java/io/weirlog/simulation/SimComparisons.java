package io.weirlog.simulation;

import io.weirlog.common.Durability;
import io.weirlog.common.Offset;
import io.weirlog.common.TopicPartition;
import io.weirlog.log.JournalReplay;
import io.weirlog.log.PartitionIdentity;
import io.weirlog.log.PartitionLog;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.metadata.image.BrokerImage;
import io.weirlog.metadata.image.PartitionImage;
import io.weirlog.replication.directory.HighWatermarkCheckpoint;
import io.weirlog.replication.directory.StorageFailures;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Stream;

/// Tests the controller's comparison of logs with a loss that the broker itself cannot notice.
final class SimComparisons {
    private final ClusterSim cluster;
    /// Each with the metadata index at its loss. Later lives of its broker have higher epochs.
    private final Map<SimReplica, Long> shortened = new HashMap<>();

    SimComparisons(ClusterSim cluster) {
        this.cluster = cluster;
    }

    /// Whether the controller learns of this partition's logs. An election after a power failure may lose records,
    /// which the oracles follow only in the main topic, and only without the ingredients that [Exclusion] names.
    boolean isReported(TopicPartition id) {
        return (id.topicId().equals(ClusterSim.TOPIC) && followsLosses())
                || MetadataImage.of(cluster.metadata.latest())
                        .partition(id)
                        .filter(cluster::isLeftWithoutReplicas)
                        .isEmpty();
    }

    boolean followsLosses() {
        return Exclusion.excludedBy(Fault.UNCLEAN_ELECTION).stream().noneMatch(cluster.plan::has);
    }

    /// Notes that the replica starts with fewer records, and may count as complete until its log is compared.
    void expectShort(SimReplica replica) {
        shortened.put(replica, cluster.metadata.latest().index());
    }

    /// A broker that has restarted and is in service has had its logs compared.
    void forgetCompared() {
        shortened.entrySet().removeIf(loss -> {
            var broker =
                    cluster.metadata.latest().brokers().get(loss.getKey().node().id());
            return broker != null && !broker.fenced() && broker.epoch().value() > loss.getValue();
        });
    }

    boolean mayBeShort(BrokerImage broker, TopicPartition id) {
        return broker.fenced()
                && shortened.keySet().stream()
                        .anyMatch(
                                each -> each.id().equals(id) && each.node().id().equals(broker.id()));
    }

    /// Kills all brokers of a calm cluster. One returns first, without its last committed batch and its watermarks.
    void loseTailUnnoticed() {
        var replica = SimReplica.ofMainTopic(cluster).getFirst();
        var log = replica.log().orElse(null);
        var last = cluster.oracle.truth(replica.id()).committed.size() - 1L;
        if (log == null || last <= log.logStartOffset().value() || !isOnlyFault(replica.image())) {
            return;
        }
        cluster.world.count("tail lost unnoticed");
        cluster.nodes().forEach(node -> node.stayAway(true));
        cluster.nodes().forEach(SimNode::kill);
        cluster.runFor(cluster.plan.sessionMillis() * 1000 + 500_000);
        if (replica.others().stream().anyMatch(SimReplica::isComplete)) {
            shorten(replica, log, new Offset(last));
        }
        replica.node().start();
        cluster.runFor(100_000);
        cluster.nodes().forEach(node -> node.stayAway(false));
        cluster.nodes().stream().filter(node -> !node.isRunning()).forEach(SimNode::start);
        cluster.runFor(2_000_000);
    }

    private boolean isOnlyFault(PartitionImage image) {
        return followsLosses()
                && cluster.plan.durability() == Durability.FSYNC
                && cluster.archive.isEmpty()
                && Stream.of(Fault.FAILING_DISK, Fault.DAMAGED_TAIL, Fault.OTHER_BITS, Fault.READ_ERRORS)
                        .noneMatch(cluster.plan::has)
                && cluster.metadata.isSettled()
                && image.inSyncReplicas().equals(image.replicas());
    }

    private void shorten(SimReplica replica, PartitionLog former, Offset end) {
        var disk = replica.node().disk();
        var folder = StorageFailures.folderOf(former.directory());
        var identity = new PartitionIdentity(ClusterSim.TOPIC_NAME, replica.id());
        try {
            JournalReplay.run(disk, folder, false);
            try (var log = PartitionLog.open(disk, former.directory(), identity, former.config())) {
                log.cuts().truncateTo(end);
            }
            for (var each : replica.node().folders()) {
                HighWatermarkCheckpoint.write(disk, each, Map.of());
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        expectShort(replica);
    }
}
