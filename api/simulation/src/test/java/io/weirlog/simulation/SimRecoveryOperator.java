package io.weirlog.simulation;

import io.grpc.MethodDescriptor;
import io.weirlog.common.TopicPartition;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.metadata.command.CordonAction;
import io.weirlog.metadata.command.MetadataCommand;
import io.weirlog.metadata.command.TopicRef;
import io.weirlog.metadata.image.BrokerImage;
import io.weirlog.metadata.image.RebalanceImage;
import io.weirlog.server.InternalTopics;
import io.weirlog.v1.AdminServiceGrpc;
import io.weirlog.v1.BackupServiceGrpc;
import io.weirlog.v1.BrokerArchiveStatus;
import io.weirlog.v1.ChooseLogRequest;
import io.weirlog.v1.ClusterServiceGrpc;
import io.weirlog.v1.ConflictingLog;
import io.weirlog.v1.ContinueRecoveryRequest;
import io.weirlog.v1.DeleteRecordsRequest;
import io.weirlog.v1.DescribeArchiveRequest;
import io.weirlog.v1.DescribeRecoveryRequest;
import io.weirlog.v1.DescribeRecoveryResponse;
import io.weirlog.v1.ElectLeadersRequest;
import io.weirlog.v1.ElectionKind;
import io.weirlog.v1.EndRecoveryRequest;
import io.weirlog.v1.RecoveryServiceGrpc;
import io.weirlog.v1.ResumeArchiveRequest;
import io.weirlog.v1.StopReason;
import io.weirlog.v1.StoppedPartition;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/// Leads a recovery through the public services: goes on without absent brokers, chooses logs at random, and ends it.
///
/// @param isImpatient whether the operator goes on without absent brokers, and gives up their logs
record SimRecoveryOperator(ClusterSim cluster, SimCaller caller, boolean isImpatient) {
    private static final Pattern GAP_ADVICE = Pattern.compile("or delete the records before offset (\\d+)");

    void start() {
        cluster.clients.spawn(() -> {
            while (true) {
                caller.pause(400_000);
                caller.call(
                                RecoveryServiceGrpc.getDescribeRecoveryMethod(),
                                DescribeRecoveryRequest.getDefaultInstance())
                        .ifPresent(this::act);
            }
        });
    }

    private void act(DescribeRecoveryResponse status) {
        for (var partition : status.getStoppedPartitionsList()) {
            if (partition.getReason() == StopReason.STOP_REASON_CONFLICT) {
                choose(partition);
            } else if (partition.getReason() == StopReason.STOP_REASON_NO_LOG && (isImpatient || cluster.isCalm())) {
                electUncleanly(partition);
            }
        }
        if (status.getAwaitedBrokerIdsCount() > 0) {
            if (isImpatient && !cluster.isCalm()) {
                call(RecoveryServiceGrpc.getContinueRecoveryMethod(), ContinueRecoveryRequest.getDefaultInstance());
            }
        } else if (status.getOpen() && caller.random().nextInt(4) == 0 && resumeArchive()) {
            // A reason that outlasts the resumption concerns records that no head can bring back.
            call(
                    RecoveryServiceGrpc.getEndRecoveryMethod(),
                    EndRecoveryRequest.newBuilder()
                            .setSkipResume(!status.getResumeReason().isEmpty())
                            .build());
        }
        var image = MetadataImage.of(cluster.metadata.latest());
        if (cluster.isCalm() && image.history().hasHadRecovery() && !image.isRecovering()) {
            addLostPartitions(image);
            cluster.partitionIds().forEach(this::repeatDeletion);
            cluster.partitionIds().forEach(this::closeGap);
            if (isFolderTaken()) {
                resumeArchive();
            }
        }
    }

    /// A write of the lost history may reach the store after the recovery.
    private boolean isFolderTaken() {
        return cluster.archive.isPresent()
                && caller
                        .call(
                                ClusterServiceGrpc.getDescribeArchiveMethod(),
                                DescribeArchiveRequest.getDefaultInstance())
                        .stream()
                        .flatMap(status -> status.getBrokersList().stream())
                        .anyMatch(BrokerArchiveStatus::getFolderTaken);
    }

    /// Takes the heads of the lost history. Nothing names its last uploads, so that waits until the store hides none.
    private boolean resumeArchive() {
        if (cluster.archive.isEmpty()) {
            return true;
        }
        var request = ResumeArchiveRequest.newBuilder().setTakeNewerHeads(true).build();
        return (cluster.isCalm() || !cluster.plan.storeLies())
                && new SimCaller(cluster, caller.random(), 5_000_000)
                        .call(BackupServiceGrpc.getResumeArchiveMethod(), request)
                        .isPresent();
    }

    private void choose(StoppedPartition partition) {
        if (!cluster.plan.has(Fault.OLDER_NODES)) {
            cluster.oracle.recovery.checkConflictOfOneHistory(partition);
            chooseMostComplete(partition);
            return;
        }
        cluster.oracle.recovery.decides(partition.getTopic(), partition.getPartition());
        var log = worstLog(partition)
                .orElseGet(() -> partition.getLogs(caller.random().nextInt(partition.getLogsCount())));
        if (!log.hasLogStartOffset() && hasMovedWithoutBroker()) {
            return;
        }
        cluster.tier
                .filter(_ -> log.getLostHistory()
                        && hasMovedWithoutBroker()
                        && partition.getTopic().equals(ClusterSim.TOPIC_NAME))
                .ifPresent(tier -> tier.truth(new TopicPartition(ClusterSim.TOPIC, partition.getPartition()))
                        .leaveInFormerFolder(log.getLogStartOffset()));
        choose(partition, log);
    }

    /// The other oracles still know one history, so they expect every committed record in the chosen log.
    private void chooseMostComplete(StoppedPartition partition) {
        var logs = partition.getLogsList();
        if (logs.stream().allMatch(ConflictingLog::hasLogEndOffset)) {
            logs.stream().filter(ConflictingLog::getMostComplete).findFirst().ifPresent(log -> choose(partition, log));
        }
    }

    private void choose(StoppedPartition partition, ConflictingLog log) {
        call(
                RecoveryServiceGrpc.getChooseLogMethod(),
                ChooseLogRequest.newBuilder()
                        .setTopic(partition.getTopic())
                        .setPartition(partition.getPartition())
                        .setBrokerId(log.getBrokerId())
                        .build());
    }

    /// A staged run pairs the stored positions of the lost history with the records of the current one.
    private Optional<ConflictingLog> worstLog(StoppedPartition partition) {
        var topic = partition.getTopic();
        return partition.getLogsList().stream()
                .filter(_ -> cluster.rollback.isStaged() && !topic.equals(ClusterSim.TOPIC_NAME))
                .filter(log -> log.getLostHistory() == InternalTopics.isInternal(topic))
                .findFirst();
    }

    private boolean hasMovedWithoutBroker() {
        return cluster.oracle.recovery.hasExcused()
                && MetadataImage.of(cluster.metadata.latest())
                        .archivePrefix()
                        .filter(folder -> !folder.equals(SimArchive.PREFIX))
                        .isPresent();
    }

    private void electUncleanly(StoppedPartition partition) {
        cluster.oracle.recovery.decides(partition.getTopic(), partition.getPartition());
        var request = ElectLeadersRequest.newBuilder().setKind(ElectionKind.ELECTION_KIND_UNCLEAN);
        request.addPartitionsBuilder().setTopic(partition.getTopic()).setPartition(partition.getPartition());
        call(AdminServiceGrpc.getElectLeadersMethod(), request.build());
    }

    /// The lost history may have swept the objects of records that it had deleted.
    private void repeatDeletion(TopicPartition id) {
        cluster.tier
                .map(tier -> tier.truth(id))
                .filter(truth -> truth.head.isPresent() && truth.start() < truth.lostStart)
                .ifPresent(truth -> deleteRecords(id, Math.min(truth.lostStart, cluster.oracle.committedEnd(id))));
    }

    /// A taken head may end before records that were deleted while the topic had no archive. The leader cannot tell
    /// that from a loss, so it stops its uploads and names an offset. The operator deletes up to there, but only if
    /// a user had given all those records up.
    private void closeGap(TopicPartition id) {
        cluster.tier.ifPresent(tier -> cluster
                .latestPartition(id)
                .leader()
                .flatMap(leader -> cluster.node(leader.value()).life())
                .filter(SimLife::isOpen)
                .stream()
                .flatMap(life -> life.broker().archiveLags().stream())
                .filter(lag -> lag.partition().equals(id))
                .flatMap(lag -> lag.failure().stream())
                .flatMap(cause -> GAP_ADVICE.matcher(cause).results())
                .map(advice -> Long.parseLong(advice.group(1)))
                .filter(offset -> offset <= tier.truth(id).releasedEnd)
                .findFirst()
                .ifPresent(offset -> deleteRecords(id, offset)));
    }

    private void deleteRecords(TopicPartition id, long before) {
        var request = DeleteRecordsRequest.newBuilder();
        request.addPartitionsBuilder()
                .setTopic(ClusterSim.TOPIC_NAME)
                .setPartition(id.partition())
                .setOffset(before);
        call(AdminServiceGrpc.getDeleteRecordsMethod(), request.build());
    }

    /// A recovery cannot know of partitions without a log.
    void addLostPartitions(MetadataImage image) {
        var wanted = cluster.partitionIds();
        if (image.partition(wanted.getLast()).isEmpty()
                && image.history().recovery().excused().isEmpty()) {
            liftCordonsIfNeeded(image);
            cluster.metadata.propose(
                    new MetadataCommand.CreatePartitions(
                            cluster.metadata.newRequest(),
                            new TopicRef.ByName(ClusterSim.TOPIC_NAME),
                            wanted.size(),
                            List.of()),
                    _ -> {});
        }
    }

    /// A removal leaves its broker cordoned even if it fails, and a new partition may need that broker.
    private void liftCordonsIfNeeded(MetadataImage image) {
        var brokers = image.state().brokers().values();
        var cordoned = brokers.stream().filter(BrokerImage::isCordoned).toList();
        var factor = image.topic(ClusterSim.TOPIC).orElseThrow().replicationFactor();
        if (brokers.size() - cordoned.size() >= factor
                || image.state().rebalance().filter(RebalanceImage::isActive).isPresent()) {
            return;
        }
        for (var broker : cordoned) {
            cluster.metadata.propose(
                    new MetadataCommand.AlterCordon(
                            cluster.metadata.newRequest(), broker.id(), CordonAction.UNCORDON, List.of()),
                    _ -> {});
        }
    }

    private <Q> void call(MethodDescriptor<Q, ?> method, Q request) {
        caller.call(method, request).ifPresent(_ -> cluster.world.count("recovery: " + method.getBareMethodName()));
    }
}
