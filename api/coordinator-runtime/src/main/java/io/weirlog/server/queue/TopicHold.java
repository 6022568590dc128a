package io.weirlog.server.queue;

import io.weirlog.common.Futures;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.metadata.core.TopicConfigs;
import io.weirlog.metadata.image.TopicImage;
import io.weirlog.server.ProtoTimes;
import io.weirlog.server.partition.RestoredTopics;
import io.weirlog.v1.DescribeQueueResponse;
import io.weirlog.v1.QueueSummary;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BiPredicate;

/// The hold of a queue on a topic in which it has unfinished jobs.
///
/// @param age that of the oldest such job, by its timestamp
public record TopicHold(String queue, TopicImage topic, Duration age) {
    /// A younger backlog is normal work, even where finished jobs would go at once.
    private static final Duration BACKLOG_MIN = Duration.ofMinutes(1);
    /// Each queue that is examined costs a call to its coordinator.
    private static final int QUEUES_MAX = 256;

    private static final long ANSWER_SECONDS_MAX = 2;

    /// Leaves out the topics that are closed, since their jobs run in another cluster or not yet.
    public static List<TopicHold> of(DescribeQueueResponse queue, MetadataImage image) {
        var ages = new TreeMap<String, Long>();
        queue.getPartitionsList().stream()
                .filter(one -> queue.getSummary().getHolds() && !one.getOfDeadTopic() && one.hasOldestAge())
                .forEach(one -> ages.merge(one.getTopic(), ProtoTimes.millis(one.getOldestAge()), Math::max));
        return ages.entrySet().stream()
                .flatMap(age -> of(queue.getSummary(), age.getKey(), age.getValue(), image).stream())
                .toList();
    }

    private static Optional<TopicHold> of(QueueSummary queue, String topic, long ageMillis, MetadataImage image) {
        return image.topic(topic)
                .filter(found -> !RestoredTopics.isClosed(found))
                .map(found -> new TopicHold(queue.getQueue(), found, Duration.ofMillis(ageMillis)));
    }

    /// Finds the holds that [keep records][#keepsRecords], the oldest first. Leaves out the queues whose coordinators
    /// do not answer in time.
    ///
    /// @param wanted tests the names of a queue and of a topic
    public static CompletableFuture<List<TopicHold>> find(
            Queues queues, MetadataImage image, BiPredicate<String, String> wanted) {
        if (image.topics().stream().noneMatch(HeldTopics::isMarked)) {
            return CompletableFuture.completedFuture(List.of());
        }
        return AllQueues.list(queues, false)
                .thenCompose(all -> Futures.all(all.queues().stream()
                        .filter(queue -> mayKeepRecords(queue, image, wanted))
                        .limit(QUEUES_MAX)
                        .map(queue -> queues.describe(queue.getQueue())
                                .exceptionally(_ -> DescribeQueueResponse.getDefaultInstance()))
                        .toList()))
                .thenApply(described -> described.stream()
                        .flatMap(queue -> of(queue, image).stream())
                        .filter(hold -> hold.keepsRecords() && wanted.test(hold.queue, hold.topic.name()))
                        .sorted(Comparator.comparing(TopicHold::age).reversed())
                        .toList())
                .exceptionally(_ -> List.of())
                .completeOnTimeout(List.of(), ANSWER_SECONDS_MAX, TimeUnit.SECONDS);
    }

    /// A listing has one age for all topics of a queue.
    private static boolean mayKeepRecords(QueueSummary queue, MetadataImage image, BiPredicate<String, String> wanted) {
        long ageMillis = ProtoTimes.millis(queue.getFigures().getOldestAge());
        return queue.getHolds()
                && queue.getTopicsList().stream()
                        .filter(one -> wanted.test(queue.getQueue(), one.getTopic()))
                        .flatMap(one -> of(queue, one.getTopic(), ageMillis, image).stream())
                        .anyMatch(TopicHold::keepsRecords);
    }

    /// Returns the age at which the topic's records expire; empty if none do.
    public Optional<Duration> retention() {
        var configs = TopicConfigs.effective(topic.configs());
        boolean expires = configs.list(TopicConfigs.CLEANUP_POLICY).contains("delete")
                && QueueRetention.queueOf(topic).isEmpty();
        return configs.limit(TopicConfigs.RETENTION_MS).stream()
                .filter(_ -> expires)
                .mapToObj(Duration::ofMillis)
                .findFirst();
    }

    /// Returns whether the oldest job would have expired without the hold.
    public boolean isOverdue() {
        return retention().filter(limit -> age.compareTo(limit) > 0).isPresent();
    }

    /// Returns whether the topic may be larger than it would be if the queue had finished its jobs.
    private boolean keepsRecords() {
        boolean freesAtOnce = TopicConfigs.effective(topic.configs()).isCompacted()
                || !QueueRetention.queueOf(topic).isEmpty();
        return HeldTopics.isMarked(topic) && (isOverdue() || (freesAtOnce && age.compareTo(BACKLOG_MIN) >= 0));
    }
}
