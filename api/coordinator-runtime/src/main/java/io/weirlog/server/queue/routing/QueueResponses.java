package io.weirlog.server.queue.routing;

import com.google.protobuf.Duration;
import io.grpc.Status;
import io.weirlog.coordinator.queue.message.QueueDescription;
import io.weirlog.coordinator.queue.message.QueueReply;
import io.weirlog.coordinator.queue.message.Totals;
import io.weirlog.server.ProtoTimes;
import io.weirlog.server.Uuids;
import io.weirlog.server.queue.ProgressCodec;
import io.weirlog.server.security.CallRights;
import io.weirlog.v1.BlockingJob;
import io.weirlog.v1.DescribeQueueResponse;
import io.weirlog.v1.ErrorReason;
import io.weirlog.v1.Leader;
import io.weirlog.v1.LetterObstacle;
import io.weirlog.v1.QueueFigures;
import io.weirlog.v1.QueuePartition;
import io.weirlog.v1.QueueSummary;
import io.weirlog.v1.QueueTopic;
import io.weirlog.v1.QueueWorker;
import io.weirlog.wire.Problems;
import java.util.Optional;
import java.util.OptionalLong;

/// Translates the machine's descriptions into the contract's messages.
public final class QueueResponses {
    private QueueResponses() {}

    static QueueSummary summary(QueueDescription queue, Leader coordinator) {
        var summary = QueueSummary.newBuilder()
                .setQueue(queue.name())
                .setFigures(figures(queue.backlog(), queue.totals(), age(queue.oldestMillis(), queue))
                        .setSuspects(queue.partitions().stream()
                                .mapToLong(QueueDescription.Partition::suspects)
                                .sum())
                        .setDeadLetters(queue.deadLetters())
                        .setDeletedLetters(queue.deletedLetters()))
                .setPaused(queue.settings().paused())
                .setHolds(queue.settings().holds())
                .setDropsDeadJobs(queue.settings().deadTopic().isEmpty()
                        && !queue.settings().topics().isEmpty())
                .setDeclinesDeadTopic(queue.settings().declinesDeadTopic())
                .setIdleWorkers(queue.waitingTakes())
                .setCoordinator(coordinator);
        queue.settings()
                .topics()
                .forEach((topic, priority) -> summary.addTopics(
                        QueueTopic.newBuilder().setTopic(topic).setPriority(priority)));
        return summary.build();
    }

    static DescribeQueueResponse describe(QueueReply.Described described, Leader coordinator) {
        var queue = described.queue();
        var response = DescribeQueueResponse.newBuilder()
                .setSummary(summary(queue, coordinator))
                .setSettings(SettingsMessages.encode(queue.settings()))
                .setFull(queue.full().isPresent())
                .setMemoryFull(queue.full().equals(Optional.of(QueueDescription.Limit.MEMORY)))
                .setMemoryBytes(queue.memoryBytes())
                .addAllMissingTopics(queue.missingTopics());
        queue.partitions().forEach(partition -> response.addPartitions(partition(partition, queue)));
        queue.holders()
                .forEach(holder -> response.addWorkers(
                        QueueWorker.newBuilder().setName(holder.name()).setLeased(holder.leased())));
        queue.obstacles()
                .forEach(one -> response.addLetterObstaclesBuilder()
                        .setKind(LetterObstacle.Kind.valueOf("KIND_" + one.kind()))
                        .setTopic(one.topic())
                        .setPartition(one.partition().partition())
                        .setOffset(one.offset())
                        .setMessage(one.message()));
        described.jobs().map(JobLists::encode).ifPresent(response::setJobs);
        queue.hotKey()
                .ifPresent(key -> response.setBlockingJob(BlockingJob.newBuilder()
                        .setTopic(key.topic())
                        .setPartition(key.partition())
                        .setOffset(key.offset().value())
                        .setWaitingJobs(key.blocked())));
        return response.build();
    }

    static DescribeQueueResponse export(QueueReply.Exported exported, Leader coordinator) {
        var queue = exported.queue();
        var response = describe(new QueueReply.Described(queue, Optional.empty()), coordinator).toBuilder();
        for (int i = 0; i < queue.partitions().size(); i++) {
            var progress = exported.partitions().get(queue.partitions().get(i).partition());
            if (progress != null) {
                response.getPartitionsBuilder(i)
                        .setProgress(ProgressCodec.value(progress).toByteString());
            }
        }
        return response.build();
    }

    private static QueuePartition partition(QueueDescription.Partition one, QueueDescription queue) {
        var age = age(one.oldestMillis(), queue);
        var message = QueuePartition.newBuilder()
                .setTopic(one.topic())
                .setTopicId(Uuids.bytes(one.partition().topicId()))
                .setPartition(one.partition().partition())
                .setOfDeadTopic(one.ofDeadTopic())
                .setFirstOffset(one.began())
                .setForbidden(one.forbidden())
                .setOpenJobs(one.backlog().open())
                .setFigures(figures(one.backlog(), one.totals(), age).setSuspects(one.suspects()));
        one.start().ifPresent(offset -> message.setStartOffset(offset.value()));
        one.cursor().ifPresent(offset -> message.setNextOffset(offset.value()));
        one.epoch().ifPresent(epoch -> message.setLastLeaderEpoch(epoch.value()));
        one.end().or(one::cursor).ifPresent(offset -> message.setEndOffset(offset.value()));
        age.ifPresent(message::setOldestAge);
        one.trouble()
                .ifPresent(trouble -> message.setProblem(
                        Problems.problem(Status.Code.UNAVAILABLE, ErrorReason.ERROR_REASON_NO_LEADER, trouble.why())));
        return message.build();
    }

    private static QueueFigures.Builder figures(
            QueueDescription.Backlog backlog, Totals totals, Optional<Duration> age) {
        var figures = QueueFigures.newBuilder()
                .setReady(backlog.unread() + backlog.ready())
                .setLeased(backlog.leased() + backlog.pending())
                .setPending(backlog.pending())
                .setWaiting(backlog.waiting() + backlog.blocked())
                .setBlocked(backlog.blocked())
                .setDying(backlog.dying())
                .setDone(totals.done())
                .setDead(totals.dead())
                .setGone(totals.gone())
                .setRetried(totals.retried())
                .setExpired(totals.expired());
        age.ifPresent(figures::setOldestAge);
        var intake = totals.intake();
        var gone = totals.goneBy();
        figures.setPut(intake.put()).setRepeated(intake.repeated()).setKicked(intake.kicked());
        figures.getGoneByBuilder()
                .setRetention(gone.retention())
                .setCompaction(gone.compaction())
                .setSeek(gone.seek())
                .setOperator(gone.operator())
                .setTruncation(gone.truncation())
                .setDeletion(gone.deletion());
        return figures;
    }

    /// Writers choose timestamps, so these may be absent or in the future.
    private static Optional<Duration> age(OptionalLong millis, QueueDescription queue) {
        return millis.orElse(-1) < 0
                ? Optional.empty()
                : Optional.of(ProtoTimes.duration(Math.max(0, queue.nowMillis() - millis.getAsLong())));
    }

    /// Leaves out the topics that the caller may not describe.
    public static QueueSummary visible(QueueSummary queue, CallRights rights) {
        return queue.toBuilder()
                .clearTopics()
                .addAllTopics(queue.getTopicsList().stream()
                        .filter(one -> rights.seesTopic(one.getTopic()))
                        .toList())
                .build();
    }

    public static DescribeQueueResponse visible(DescribeQueueResponse queue, CallRights rights) {
        var visible = queue.toBuilder()
                .setSummary(visible(queue.getSummary(), rights))
                .clearPartitions()
                .addAllPartitions(queue.getPartitionsList().stream()
                        .filter(one -> rights.seesTopic(one.getTopic()))
                        .toList())
                .clearMissingTopics()
                .addAllMissingTopics(queue.getMissingTopicsList().stream()
                        .filter(rights::seesTopic)
                        .toList());
        if (queue.hasBlockingJob() && !rights.seesTopic(queue.getBlockingJob().getTopic())) {
            visible.clearBlockingJob();
        }
        var dead = queue.getSettings().getDeadTopic();
        if (!dead.isEmpty() && !rights.seesTopic(dead)) {
            visible.setSettings(queue.getSettings().toBuilder().clearDeadTopic());
        }
        // The message of an obstacle may name any topic of the queue.
        if (!visible.getSettings().equals(queue.getSettings())
                || !visible.getSummary().equals(queue.getSummary())) {
            visible.getLetterObstaclesBuilderList()
                    .forEach(one -> one.clearTopic()
                            .clearPartition()
                            .clearOffset()
                            .setMessage("the details need DESCRIBE on all topics of the queue"));
        }
        return visible.build();
    }
}
