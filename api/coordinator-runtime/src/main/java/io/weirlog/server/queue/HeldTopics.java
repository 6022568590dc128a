package io.weirlog.server.queue;

import io.weirlog.common.Futures;
import io.weirlog.metadata.MetadataClient;
import io.weirlog.metadata.command.MetadataCommand;
import io.weirlog.metadata.command.MetadataReply;
import io.weirlog.metadata.command.RejectReason;
import io.weirlog.metadata.command.TopicRef;
import io.weirlog.metadata.core.Feature;
import io.weirlog.metadata.core.TopicConfigs;
import io.weirlog.metadata.image.TopicImage;
import io.weirlog.server.ServerProblems;
import io.weirlog.server.Uuids;
import io.weirlog.server.partition.TopicLookup;
import io.weirlog.server.request.ProblemException;
import io.weirlog.v1.AlterQueueRequest;
import io.weirlog.v1.DescribeQueueResponse;
import io.weirlog.v1.ErrorReason;
import io.weirlog.v1.QueueSummary;
import java.util.Collection;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/// Marks the topics that queues hold with `retention.holds`, so that their replicas ask the queues before they delete.
/// The mark is never removed, so no removal can race with a new queue (ADR 125).
public record HeldTopics(TopicLookup topics, MetadataClient metadata) {
    private static final Map<String, String> MARK = Map.of(TopicConfigs.RETENTION_HOLDS, "true");

    public static boolean isMarked(TopicImage topic) {
        return TopicConfigs.effective(topic.configs()).mayBeHeld();
    }

    /// Returns whether the cluster's feature level has holds.
    public boolean areOn() {
        return Feature.QUEUE_HOLDS.isIn(topics.image().featureLevel());
    }

    /// Removes `hold` below its feature level, where it must not be stored.
    public AlterQueueRequest storable(AlterQueueRequest change) {
        var storable = change.toBuilder();
        if (!areOn() && change.getSettings().hasHold()) {
            storable.getSettingsBuilder().clearHold();
        }
        return storable.build();
    }

    /// Returns a queue as clients see it: with the hold that is in effect, instead of the stored setting.
    public DescribeQueueResponse shown(DescribeQueueResponse queue) {
        var shown = queue.toBuilder().setSummary(shown(queue.getSummary()));
        shown.getSettingsBuilder().clearHold();
        if (areOn()) {
            shown.getSettingsBuilder().setHold(queue.getSummary().getHolds());
        }
        return shown.build();
    }

    public QueueSummary shown(QueueSummary queue) {
        return queue.toBuilder().setHolds(queue.getHolds() && areOn()).build();
    }

    /// Marks those of the topics that exist. Fails with a retriable [ProblemException].
    public CompletableFuture<?> mark(Collection<String> names) {
        return Futures.all(names.stream()
                .flatMap(name -> topics.image().topic(name).stream())
                .filter(topic -> areOn() && !isMarked(topic))
                .map(this::mark)
                .toList());
    }

    private CompletableFuture<MetadataReply> mark(TopicImage topic) {
        var command = new MetadataCommand.AlterTopicConfigs(
                Uuids.newRequestId(), new TopicRef.ById(topic.id()), MARK, Set.of());
        return metadata.propose(command).handle((reply, failure) -> {
            if (failure != null) {
                throw unmarked(topic, String.valueOf(Futures.cause(failure).getMessage()));
            }
            if (reply instanceof MetadataReply.Rejected(var reason, var why)
                    && reason != RejectReason.TOPIC_NOT_FOUND) {
                throw unmarked(topic, why);
            }
            return reply;
        });
    }

    private static ProblemException unmarked(TopicImage topic, String why) {
        return new ProblemException(ServerProblems.unavailable(
                ErrorReason.ERROR_REASON_METADATA_UNAVAILABLE,
                "the hold on topic '%s' cannot be stored: %s; try again".formatted(topic.name(), why)));
    }
}
