package io.weirlog.server.queue.routing;

import io.weirlog.common.Futures;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.metadata.access.ResourceType;
import io.weirlog.server.partition.RestoredTopics;
import io.weirlog.server.queue.QueueRetention;
import io.weirlog.server.queue.Queues;
import io.weirlog.server.request.ProblemException;
import io.weirlog.server.security.CallRights;
import io.weirlog.v1.DescribeQueueResponse;
import io.weirlog.v1.ErrorReason;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/// Warns of topics that grow without limit, because their `retention.queue` frees nothing.
public final class RetentionNotices {
    /// The most queues that are checked, because each costs a call to its coordinator.
    private static final int QUEUES_MAX = 256;

    private final MetadataImage image;
    private final Set<String> unworked = new ConcurrentSkipListSet<>();
    private final Set<String> withEarlierRecords = new ConcurrentSkipListSet<>();

    private RetentionNotices(MetadataImage image) {
        this.image = image;
    }

    /// Leaves out the queues whose coordinators do not answer in time.
    public static CompletableFuture<List<String>> ofHealth(MetadataImage image, Queues queues, CallRights rights) {
        var byQueue = new TreeMap<String, List<String>>();
        for (var topic : image.topics()) {
            var queue = QueueRetention.queueOf(topic);
            if (!queue.isEmpty()
                    && !RestoredTopics.isClosed(topic)
                    && rights.seesTopic(topic.name())
                    && rights.sees(ResourceType.GROUP, queue)) {
                byQueue.computeIfAbsent(queue, _ -> new ArrayList<>()).add(topic.name());
            }
        }
        var notices = new RetentionNotices(image);
        return CompletableFuture.allOf(byQueue.entrySet().stream()
                        .limit(QUEUES_MAX)
                        .map(entry -> notices.examine(queues.describe(entry.getKey()), entry.getValue()))
                        .toArray(CompletableFuture[]::new))
                .orTimeout(QueueNotices.LISTING_SECONDS_MAX, TimeUnit.SECONDS)
                .handle((_, _) -> notices.texts());
    }

    private CompletableFuture<?> examine(CompletableFuture<DescribeQueueResponse> described, List<String> topics) {
        return described.whenComplete((queue, failure) -> {
            if (failure == null) {
                topics.forEach(topic -> examine(queue, topic));
            } else if (Futures.cause(failure) instanceof ProblemException refused
                    && refused.problem().getReason() == ErrorReason.ERROR_REASON_UNKNOWN_QUEUE) {
                unworked.addAll(topics);
            }
        });
    }

    private void examine(DescribeQueueResponse queue, String topic) {
        var summary = queue.getSummary();
        if (summary.getTopicsList().stream().noneMatch(one -> one.getTopic().equals(topic))) {
            unworked.add(topic);
        } else if (queue.getPartitionsList().stream()
                .anyMatch(one -> one.getTopic().equals(topic)
                        && QueueRetention.keepsEarlierRecords(summary.getQueue(), one, image))) {
            withEarlierRecords.add(topic);
        }
    }

    private List<String> texts() {
        return Stream.concat(
                        QueueNotices.names(List.copyOf(unworked))
                                .map(names ->
                                        "topics keep all records, because their retention.queue is missing or does not work them: "
                                                + names + ". Add them to that queue, or remove the config"),
                        QueueNotices.names(List.copyOf(withEarlierRecords))
                                .map(names ->
                                        "retention.queue deletes nothing in topics with records from before their queue began: "
                                                + names + ". See weirlog explain queue"))
                .toList();
    }
}
