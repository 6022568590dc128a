package io.weirlog.server.queue;

import io.weirlog.common.LeaderEpoch;
import io.weirlog.common.Offset;
import io.weirlog.common.TopicPartition;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.metadata.MetadataListener;
import io.weirlog.metadata.command.MetadataEvent;
import io.weirlog.metadata.core.TopicConfigs;
import io.weirlog.metadata.image.TopicImage;
import io.weirlog.replication.ReplicaManager;
import io.weirlog.replication.partition.PartitionView;
import io.weirlog.scheduler.Scheduler;
import io.weirlog.server.Uuids;
import io.weirlog.server.partition.TopicLookup;
import io.weirlog.v1.QueuePartition;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ScheduledExecutorService;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Applies `retention.queue` to the partitions that this broker leads: it deletes the records before the oldest one
/// that the named queue has not finished. It is idle until the cluster has queues.
public final class QueueRetention implements MetadataListener {
    private static final Logger LOG = LoggerFactory.getLogger(QueueRetention.class);
    private static final long INTERVAL_MILLIS = 5_000;

    private final TopicLookup topics;
    private final Queues queues;
    private final ReplicaManager partitions;
    private final ScheduledExecutorService timers;
    private boolean started;

    public QueueRetention(
            TopicLookup topics, Queues queues, ReplicaManager partitions, ScheduledExecutorService timers) {
        this.topics = topics;
        this.queues = queues;
        this.partitions = partitions;
        this.timers = timers;
    }

    @Override
    public void onSnapshot(MetadataImage image) {
        if (!started && !timers.isShutdown() && QueuesTopic.in(image).isPresent()) {
            started = true;
            var _ = Scheduler.every(Duration.ofMillis(INTERVAL_MILLIS), timers, "queue-retention", this::round);
        }
    }

    @Override
    public void onEvents(MetadataImage image, List<MetadataEvent> events) {
        onSnapshot(image);
    }

    private void round() {
        var self = Optional.of(topics.self());
        topics.image().topics().stream()
                .filter(topic -> !queueOf(topic).isEmpty()
                        && topic.partitions().stream()
                                .anyMatch(one -> one.leader().equals(self)))
                .map(QueueRetention::queueOf)
                .distinct()
                .forEach(this::follow);
    }

    /// Returns the topic's `retention.queue`, which is empty if it has none.
    public static String queueOf(TopicImage topic) {
        return TopicConfigs.effective(topic.configs()).text(TopicConfigs.RETENTION_QUEUE);
    }

    private void follow(String queue) {
        var _ = queues.describe(queue)
                .thenAccept(described -> described.getPartitionsList().forEach(partition -> trim(queue, partition)))
                .exceptionally(failure -> {
                    LOG.debug("the records of a queue are kept, because it cannot be described", failure);
                    return null;
                });
    }

    private void trim(String queue, QueuePartition position) {
        var id = Uuids.partition(position.getTopicId(), position.getPartition()).orElseThrow();
        if (topics.image()
                        .topic(id.topicId())
                        .filter(topic -> queueOf(topic).equals(queue))
                        // A restore sets the queue's position only after it has created the queue.
                        .filter(topic ->
                                !TopicConfigs.effective(topic.configs()).booleanValue(TopicConfigs.IMPORTING))
                        .isEmpty()
                || topics.image().isRecovering()
                // A queue passes older and foreign records of its dead topic without finishing them.
                || position.getOfDeadTopic()
                || !position.hasLastLeaderEpoch()
                || !(partitions.view(id).orElse(null) instanceof PartitionView.Leading view)) {
            return;
        }
        // After a truncation that the queue has not noticed yet, there are new records before its position.
        // A log that lacks the epoch may diverge anywhere in an earlier one.
        var epoch = new LeaderEpoch(position.getLastLeaderEpoch());
        var known = view.log().endOffsetForEpoch(epoch);
        var before = new Offset(position.getStartOffset());
        if (before.isAfter(view.start())
                && known.epoch().equals(epoch)
                && !before.isAfter(known.endOffset())
                && knowsEndOf(epoch, id, view)) {
            var _ = partitions.deleteRecords(id, Optional.of(before));
        }
    }

    /// A tiered log forgets the epochs of its archived records. Only an unclean election can have shortened one.
    private boolean knowsEndOf(LeaderEpoch epoch, TopicPartition id, PartitionView.Leading view) {
        return view.archive().isEmpty()
                || view.log()
                        .earliestEpoch()
                        .filter(first -> !first.isAfter(epoch))
                        .isPresent()
                || topics.image()
                        .partition(id)
                        .flatMap(partition -> partition.cleanSince())
                        .filter(since -> !since.isAfter(epoch))
                        .isPresent();
    }
}
