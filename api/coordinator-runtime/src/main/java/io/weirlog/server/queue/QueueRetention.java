package io.weirlog.server.queue;

import com.google.common.collect.Maps;
import io.weirlog.common.ArchiveHead;
import io.weirlog.common.Futures;
import io.weirlog.common.LeaderEpoch;
import io.weirlog.common.Offset;
import io.weirlog.common.TopicPartition;
import io.weirlog.log.PartitionLog;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.metadata.MetadataListener;
import io.weirlog.metadata.command.MetadataEvent;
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
import io.weirlog.wire.Problems;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.BinaryOperator;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Tells this broker's replicas where queues hold them, and applies `retention.queue` (ADR 125). It is idle until the
/// cluster has queues or held topics.
///
/// Each round lists the queues, and describes those that hold a replica or are its `retention.queue`. Retention by time
/// and compaction then stop at the oldest record that one of them has not finished. With `retention.queue`, the leader
/// also deletes the records before it. Whatever a round cannot learn holds the whole log.
public final class QueueRetention implements MetadataListener {
    private static final Logger LOG = LoggerFactory.getLogger(QueueRetention.class);
    private static final long INTERVAL_MILLIS = 5_000;

    private final TopicLookup topics;
    private final Queues queues;
    private final HeldTopics held;
    private final ReplicaManager partitions;
    private final ScheduledExecutorService timers;
    private final LogRateLimiter warnings = new LogRateLimiter(1, Duration.ofHours(1));
    private boolean started;
    /// Rounds never overlap, so that an old answer cannot replace a newer one.
    private volatile CompletableFuture<?> round = CompletableFuture.completedFuture(null);

    /// @param end the log's end before the round asked. A queue that the round misses may need all later records
    private record Replica(TopicImage topic, TopicPartition id, Offset end) {}

    public QueueRetention(Queues queues, HeldTopics held, ReplicaManager partitions, ScheduledExecutorService timers) {
        this.topics = held.topics();
        this.queues = queues;
        this.held = held;
        this.partitions = partitions;
        this.timers = timers;
    }

    @Override
    public void onSnapshot(MetadataImage image) {
        if (!started
                && !timers.isShutdown()
                && (QueuesTopic.in(image).isPresent() || image.topics().stream().anyMatch(HeldTopics::isMarked))) {
            started = true;
            var _ = Scheduler.every(Duration.ofMillis(INTERVAL_MILLIS), timers, "queue-retention", this::beginRound);
        }
    }

    @Override
    public void onEvents(MetadataImage image, List<MetadataEvent> events) {
        if (events.stream()
                .anyMatch(event -> event instanceof MetadataEvent.TopicCreated
                        || event instanceof MetadataEvent.TopicConfigsChanged)) {
            onSnapshot(image);
        }
    }

    private void beginRound() {
        if (!round.isDone()) {
            return;
        }
        var replicas = replicas();
        boolean needsAll = replicas.stream().anyMatch(replica -> HeldTopics.isMarked(replica.topic()));
        var listing =
                held.areOn() ? AllQueues.list(queues, needsAll) : CompletableFuture.completedFuture(AllQueues.NONE);
        round = listing.exceptionally(failure -> new AllQueues(List.of(), Optional.of(Problems.fromThrowable(failure))))
                .thenCompose(all -> CompletableFuture.allOf(follow(replicas, all), markMissed(all)))
                .exceptionally(failure -> {
                    LOG.debug("the holds of queues cannot be followed", failure);
                    return null;
                });
    }

    private List<Replica> replicas() {
        var replicas = new ArrayList<Replica>();
        for (var topic : topics.image().topics()) {
            if (TopicConfigs.effective(topic.configs()).waitsForQueues()) {
                for (var partition : topic.partitions()) {
                    var id = new TopicPartition(topic.id(), partition.partition());
                    log(id).ifPresent(log -> replicas.add(new Replica(topic, id, log.logEndOffset())));
                }
            }
        }
        return replicas;
    }

    private Optional<PartitionLog> log(TopicPartition id) {
        var view = partitions.view(id).orElse(null);
        if (view instanceof PartitionView.Leading leader) {
            return Optional.of(leader.log());
        }
        return view instanceof PartitionView.Following follower ? Optional.of(follower.log()) : Optional.empty();
    }

    /// A held topic lacks its mark if it was created after its queue, or if the raise to level 7 was interrupted.
    private CompletableFuture<?> markMissed(AllQueues all) {
        return held.mark(all.holders().keySet().stream()
                .filter(name -> topics.image().topic(name).stream()
                        .anyMatch(topic ->
                                topic.partitions().getFirst().replicas().contains(topics.self())))
                .toList());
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

    private CompletableFuture<?> follow(List<Replica> replicas, AllQueues all) {
        var holders = all.holders();
        var asked = new TreeMap<String, CompletableFuture<Map<TopicPartition, QueuePartition>>>();
        var applied = new ArrayList<CompletableFuture<Void>>();
        for (var replica : replicas) {
            var own = queueOf(replica.topic());
            var names = Stream.concat(
                            Stream.of(own).filter(name -> !name.isEmpty()),
                            holders.get(replica.topic().name()).stream())
                    .toList();
            boolean mayMissQueues = all.problem().isPresent() && HeldTopics.isMarked(replica.topic());
            var positions = mayMissQueues
                    ? List.of(CompletableFuture.completedFuture(QueuePartition.getDefaultInstance()))
                    : names.stream()
                            .map(name -> asked.computeIfAbsent(name, this::positions)
                                    .thenApply(known ->
                                            known.getOrDefault(replica.id(), QueuePartition.getDefaultInstance())))
                            .toList();
            applied.add(Futures.all(positions).thenAccept(found -> apply(replica, found)));
        }
        return Futures.all(applied);
    }

    private CompletableFuture<Map<TopicPartition, QueuePartition>> positions(String queue) {
        return queues.describe(queue)
                .exceptionally(failure -> {
                    LOG.debug("the records of a queue are kept, because it cannot be described", failure);
                    return DescribeQueueResponse.getDefaultInstance();
                })
                .thenApply(described -> Maps.uniqueIndex(
                        described.getPartitionsList(),
                        one -> Uuids.partition(one.getTopicId(), one.getPartition())
                                .orElseThrow()));
    }

    /// @param positions that of `retention.queue` is the first. An empty message stands for an unknown position
    private void apply(Replica replica, List<QueuePartition> positions) {
        var view = partitions.view(replica.id()).orElse(null);
        if (view instanceof PartitionView.Following follower) {
            follower.log().holdFrom(finishedEnd(replica, positions, follower.log()));
        } else if (view instanceof PartitionView.Leading leader) {
            boolean isSure = positions.stream()
                    .allMatch(one -> knowsEndOf(new LeaderEpoch(one.getLastLeaderEpoch()), replica.id(), leader));
            var end = isSure ? finishedEnd(replica, positions, leader.log()) : Offset.ZERO;
            leader.log().holdFrom(end);
            if (!queueOf(replica.topic()).isEmpty()) {
                deleteFinished(replica, positions.getFirst(), end, leader);
            }
        }
    }

    private void deleteFinished(Replica replica, QueuePartition own, Offset before, PartitionView.Leading leader) {
        var queue = queueOf(replica.topic());
        boolean hasEarlier = own.getFirstOffset() > leader.start().value();
        boolean deletes = !hasEarlier && before.isAfter(leader.start());
        leader.log().markFinished(deletes ? before : Offset.ZERO);
        if (deletes) {
            var _ = partitions.deleteRecords(replica.id(), Optional.of(before));
        } else if (hasEarlier
                && keepsEarlierRecords(queue, own, topics.image())
                && warnings.take(System.nanoTime()).isPresent()) {
            LOG.warn(
                    "retention.queue deletes nothing in {}-{}, which has records from before queue {} began: see weirlog explain queue",
                    own.getTopic(),
                    own.getPartition(),
                    queue);
        }
    }

    /// Returns the offset before which no queue needs a record of the log, or 0 if that is not certain.
    private Offset finishedEnd(Replica replica, List<QueuePartition> positions, PartitionLog log) {
        var image = topics.image();
        if (image.holdsRecords()
                || image.topic(replica.id().topicId())
                        .filter(topic -> topic.configs().equals(replica.topic().configs()))
                        // A restore sets the queue's position only after it has created the queue.
                        .filter(topic -> !RestoredTopics.isClosed(topic))
                        .isEmpty()) {
            return Offset.ZERO;
        }
        return positions.stream()
                .map(position -> finishedEnd(position, log))
                .reduce(replica.end(), BinaryOperator.minBy(Comparator.naturalOrder()));
    }

    private static Offset finishedEnd(QueuePartition position, PartitionLog log) {
        // A queue passes older and foreign records of its dead topic without finishing them.
        if (position.getOfDeadTopic() || !position.hasLastLeaderEpoch()) {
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
    /// records, but only an unclean election can have truncated such an epoch. The archive's last epoch ends where
    /// the log begins.
    private boolean knowsEndOf(LeaderEpoch epoch, TopicPartition id, PartitionView.Leading view) {
        return view.archive().isEmpty()
                || view.archive().flatMap(ArchiveHead::lastEpoch).equals(Optional.of(epoch))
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
