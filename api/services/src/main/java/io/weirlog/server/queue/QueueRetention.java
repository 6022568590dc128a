package io.weirlog.server.queue;

import com.google.common.collect.Maps;
import io.weirlog.common.LeaderEpoch;
import io.weirlog.common.Offset;
import io.weirlog.common.TopicPartition;
import io.weirlog.log.PartitionLog;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.metadata.MetadataListener;
import io.weirlog.metadata.core.TopicConfigs;
import io.weirlog.metadata.image.TopicImage;
import io.weirlog.replication.ReplicaManager;
import io.weirlog.replication.partition.PartitionView;
import io.weirlog.scheduler.Scheduler;
import io.weirlog.server.LogRateLimiter;
import io.weirlog.server.Uuids;
import io.weirlog.server.partition.RestoredTopics;
import io.weirlog.server.partition.TopicLookup;
import io.weirlog.v1.DescribeQueueResponse;
import io.weirlog.v1.QueuePartition;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ScheduledExecutorService;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Applies `retention.queue` to this broker's replicas. A leader deletes the records before the oldest one that the
/// named queue has not finished, and each replica is compacted only up to there. It is idle until the cluster has
/// queues.
public final class QueueRetention implements MetadataListener {
    private static final Logger LOG = LoggerFactory.getLogger(QueueRetention.class);
    private static final long INTERVAL_MILLIS = 5_000;

    private final TopicLookup topics;
    private final Queues queues;
    private final ReplicaManager partitions;
    private final ScheduledExecutorService timers;
    private final LogRateLimiter warnings = new LogRateLimiter(1, Duration.ofHours(1));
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

    private void round() {
        var byQueue = new TreeMap<String, List<TopicPartition>>();
        for (var topic : topics.image().topics()) {
            var queue = queueOf(topic);
            if (!queue.isEmpty()) {
                boolean compacted = TopicConfigs.effective(topic.configs()).isCompacted();
                topic.partitions().stream()
                        .filter(one -> compacted
                                ? one.replicas().contains(topics.self())
                                : one.leader().equals(Optional.of(topics.self())))
                        .forEach(one -> byQueue.computeIfAbsent(queue, _ -> new ArrayList<>())
                                .add(new TopicPartition(topic.id(), one.partition())));
            }
        }
        byQueue.forEach(this::follow);
    }

    /// Returns the topic's `retention.queue`, which is empty if it has none.
    public static String queueOf(TopicImage topic) {
        return TopicConfigs.effective(topic.configs()).text(TopicConfigs.RETENTION_QUEUE);
    }

    /// Returns whether records from before the queue's first offset block deletion by `retention.queue`. No worker has
    /// seen them, so only an operator may delete them.
    public static boolean keepsEarlierRecords(String queue, QueuePartition position, MetadataImage image) {
        return position.getFirstOffset() > 0
                && !position.getOfDeadTopic()
                && image.topic(position.getTopic())
                        .filter(topic -> queueOf(topic).equals(queue)
                                && TopicConfigs.effective(topic.configs())
                                        .list(TopicConfigs.CLEANUP_POLICY)
                                        .contains("delete"))
                        .isPresent();
    }

    private void follow(String queue, List<TopicPartition> replicas) {
        var _ = queues.describe(queue)
                .exceptionally(failure -> {
                    LOG.debug("the records of a queue are kept, because it cannot be described", failure);
                    return DescribeQueueResponse.getDefaultInstance();
                })
                .thenAccept(described -> {
                    var positions = Maps.uniqueIndex(
                            described.getPartitionsList(),
                            one -> Uuids.partition(one.getTopicId(), one.getPartition())
                                    .orElseThrow());
                    replicas.forEach(
                            id -> apply(queue, id, positions.getOrDefault(id, QueuePartition.getDefaultInstance())));
                });
    }

    private void apply(String queue, TopicPartition id, QueuePartition position) {
        var view = partitions.view(id).orElse(null);
        if (view instanceof PartitionView.Following follower) {
            follower.log().compaction().limitTo(finishedEnd(queue, id, position, follower.log()));
        } else if (view instanceof PartitionView.Leading leader) {
            var before = finishedEnd(queue, id, position, leader.log());
            leader.log().compaction().limitTo(before);
            boolean hasEarlier = position.getFirstOffset() > leader.start().value();
            boolean deletes = !hasEarlier
                    && before.isAfter(leader.start())
                    && knowsEndOf(new LeaderEpoch(position.getLastLeaderEpoch()), id, leader);
            leader.log().markFinished(deletes ? before : Offset.ZERO);
            if (hasEarlier) {
                if (keepsEarlierRecords(queue, position, topics.image())
                        && warnings.take(System.nanoTime()).isPresent()) {
                    LOG.warn(
                            "retention.queue deletes nothing in {}-{}, which has records from before queue {} began: see weirlog explain queue",
                            position.getTopic(),
                            id.partition(),
                            queue);
                }
            } else if (deletes) {
                var _ = partitions.deleteRecords(id, Optional.of(before));
            }
        }
    }

    /// Returns the offset before which the queue needs no record of the log, or 0 if that is not certain.
    private Offset finishedEnd(String queue, TopicPartition id, QueuePartition position, PartitionLog log) {
        if (topics.image()
                        .topic(id.topicId())
                        .filter(topic -> queueOf(topic).equals(queue))
                        // A restore sets the queue's position only after it has created the queue.
                        .filter(topic -> !RestoredTopics.isClosed(topic))
                        .isEmpty()
                || topics.image().isRecovering()
                // A queue passes older and foreign records of its dead topic without finishing them.
                || position.getOfDeadTopic()
                || !position.hasLastLeaderEpoch()) {
            return Offset.ZERO;
        }
        // After a truncation that the queue has not noticed yet, there are new records before its position.
        // A log that lacks the epoch may diverge anywhere in an earlier one.
        var epoch = new LeaderEpoch(position.getLastLeaderEpoch());
        var known = log.endOffsetForEpoch(epoch);
        var end = new Offset(position.getStartOffset());
        return known.epoch().equals(epoch) && !end.isAfter(known.endOffset()) ? end : Offset.ZERO;
    }

    /// Returns whether the log's end offset for the epoch is reliable. A tiered log forgets the epochs of its archived
    /// records, but only an unclean election can have truncated such an epoch.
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
