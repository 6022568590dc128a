package io.weirlog.simulation;

import io.weirlog.common.TopicPartition;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.metadata.command.HistoryRequest;
import io.weirlog.metadata.command.MetadataCommand;
import io.weirlog.metadata.command.TopicRef;
import io.weirlog.metadata.controller.RecoveryStatus;
import java.util.List;
import java.util.Random;

/// Leads a recovery by its status: goes on without absent brokers, chooses logs at random, and ends it.
///
/// @param isImpatient whether the operator goes on without absent brokers, and gives up their logs
record SimRecoveryOperator(ClusterSim cluster, Random random, boolean isImpatient) {
    void start() {
        cluster.world.after(50_000 + random.nextInt(400_000), () -> {
            start();
            act(MetadataImage.of(cluster.metadata.latest()));
        });
    }

    private void act(MetadataImage image) {
        var status = RecoveryStatus.of(image);
        status.conflicts().forEach(id -> {
            cluster.oracle.recovery.conflictShown(id);
            choose(image, id);
        });
        if (isImpatient || cluster.isCalm()) {
            status.lost().forEach(id -> choose(image, id));
        }
        if (!status.waitingFor().isEmpty()) {
            if (isImpatient && !cluster.isCalm()) {
                propose(new HistoryRequest.Proceed());
            }
        } else if (image.isRecovering() && random.nextInt(4) == 0) {
            propose(new HistoryRequest.End());
        }
        if (cluster.isCalm() && image.history().hasHadRecovery() && !image.isRecovering()) {
            addLostPartitions(image);
        }
    }

    private void choose(MetadataImage image, TopicPartition id) {
        cluster.oracle.recovery.chooses(id);
        var replicas = image.partition(id).orElseThrow().replicas();
        propose(new HistoryRequest.Choose(id, replicas.get(random.nextInt(replicas.size()))));
    }

    /// A recovery cannot know of partitions without a log.
    private void addLostPartitions(MetadataImage image) {
        var wanted = cluster.partitionIds();
        if (image.partition(wanted.getLast()).isEmpty()
                && image.history().recovery().excused().isEmpty()) {
            cluster.metadata.propose(
                    new MetadataCommand.CreatePartitions(
                            cluster.metadata.newRequest(),
                            new TopicRef.ByName(ClusterSim.TOPIC_NAME),
                            wanted.size(),
                            List.of()),
                    _ -> {});
        }
    }

    private void propose(HistoryRequest request) {
        cluster.world.count("recovery: " + request.getClass().getSimpleName());
        cluster.metadata.propose(new MetadataCommand.AlterHistory(cluster.metadata.newRequest(), request), _ -> {});
    }
}
