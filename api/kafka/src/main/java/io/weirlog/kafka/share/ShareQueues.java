package io.weirlog.kafka.share;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import com.google.protobuf.Message;
import io.grpc.Status;
import io.weirlog.common.SafeText;
import io.weirlog.coordinator.queue.message.QueueLimits;
import io.weirlog.kafka.api.RequestContext;
import io.weirlog.metadata.access.Operation;
import io.weirlog.metadata.access.ResourceType;
import io.weirlog.metadata.core.Feature;
import io.weirlog.server.InternalTopics;
import io.weirlog.server.Positions;
import io.weirlog.server.partition.TopicLookup;
import io.weirlog.server.queue.Queues;
import io.weirlog.v1.AlterQueueRequest;
import io.weirlog.v1.CreateQueueRequest;
import io.weirlog.v1.DeleteQueueRequest;
import io.weirlog.v1.DescribeQueueResponse;
import io.weirlog.v1.ListQueuesRequest;
import io.weirlog.v1.QueuePartition;
import io.weirlog.v1.QueuePosition;
import io.weirlog.v1.QueueSettings;
import io.weirlog.v1.QueueSummary;
import io.weirlog.v1.QueueTopic;
import io.weirlog.v1.SeekQueueRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.DuplicateResourceException;
import org.apache.kafka.common.errors.GroupIdNotFoundException;
import org.apache.kafka.common.errors.InvalidGroupIdException;
import org.apache.kafka.common.protocol.Errors;
/// Reads and changes the queues of share groups. Thread-safe. Methods block unless they return a future, and throw
/// Kafka's errors. The audit trail records changes under the names of the gRPC calls.

final class ShareQueues {
    private static final Duration RECENT = Duration.ofSeconds(1);
    private static final int RECENT_MAX = 1_000;

    private final Queues queues;
    private final TopicLookup topics;
    private final Cache<String, CompletableFuture<QueueView>> recent = CacheBuilder.newBuilder()
            .expireAfterWrite(RECENT)
            .maximumSize(RECENT_MAX)
            .build();
    private final Cache<String, Long> finishedJobs =
            CacheBuilder.newBuilder().maximumSize(RECENT_MAX).build();
    private final Cache<String, Boolean> progressing = CacheBuilder.newBuilder()
            .expireAfterWrite(RECENT.multipliedBy(3))
            .maximumSize(RECENT_MAX)
            .build();

    ShareQueues(Queues queues, TopicLookup topics) {
        this.queues = queues;
        this.topics = topics;
    }

    static boolean isName(String group) {
        return !group.isEmpty() && group.length() <= QueueLimits.NAME_CHARS_MAX;
    }

    /// Returns a view that was requested at most a second ago, so that many members cost the coordinator no more than
    /// one.
    CompletableFuture<QueueView> recent(String group) {
        var known = recent.getIfPresent(group);
        return known != null ? known : load(group);
    }

    /// Returns whether the views of the last few seconds show that the group finishes records.
    boolean isProgressing(String group) {
        return progressing.getIfPresent(group) != null;
    }

    private QueueView observe(String group, DescribeQueueResponse queue) {
        var figures = queue.getSummary().getFigures();
        long finished = figures.getDone() + figures.getDead();
        var before = finishedJobs.asMap().put(group, finished);
        if (before != null && before != finished) {
            progressing.put(group, true);
        }
        return QueueView.of(queue, topics.image());
    }

    /// Whether a queue may store a consumer group's configs, or have its name.
    boolean concernsConsumerGroups() {
        return topics.image().topic(InternalTopics.QUEUES).isPresent();
    }

    QueueView current(String group) {
        return ShareErrors.await(load(group));
    }

    CompletableFuture<QueueView> load(String group) {
        var view = find(group, queues::describe)
                .thenApply(found -> found.map(queue -> observe(group, queue)).orElse(QueueView.MISSING));
        if (isName(group)) {
            recent.put(group, view);
        }
        return view;
    }

    /// Returns the queue's partitions with their current ends; none if there is no queue.
    List<QueuePartition> partitions(String group) {
        return ShareErrors.await(find(group, queues::measure))
                .map(DescribeQueueResponse::getPartitionsList)
                .orElse(List.of());
    }

    private CompletableFuture<Optional<DescribeQueueResponse>> find(
            String group, Function<String, CompletableFuture<DescribeQueueResponse>> call) {
        if (!isName(group)) {
            return CompletableFuture.completedFuture(Optional.empty());
        }
        return call.apply(group)
                .thenApply(Optional::of)
                .exceptionallyCompose(failure -> ShareErrors.of(failure) instanceof GroupIdNotFoundException
                        ? CompletableFuture.completedFuture(Optional.empty())
                        : CompletableFuture.failedFuture(failure));
    }

    /// Returns all queues of the cluster.
    ///
    /// @param mustBeComplete whether an unavailable coordinator fails the call; otherwise its queues are left out
    /// @param withGroupConfigs whether to include those that only store the configs of consumer groups
    List<QueueSummary> all(boolean mustBeComplete, boolean withGroupConfigs) {
        var all = new ArrayList<QueueSummary>();
        var request = ListQueuesRequest.newBuilder().setWithGroupConfigs(withGroupConfigs);
        do {
            var page = ShareErrors.await(queues.list(request.build()));
            if (mustBeComplete && page.getProblemsCount() > 0) {
                throw Errors.COORDINATOR_LOAD_IN_PROGRESS.exception(
                        page.getProblems(0).getMessage());
            }
            all.addAll(page.getQueuesList());
            request.setPageToken(page.getNextPageToken());
        } while (!request.getPageToken().isEmpty());
        return all;
    }

    /// Creates the group if necessary, and adds those of the topics that it lacks.
    QueueView attach(String group, Collection<String> wanted, RequestContext context) {
        var view = current(group);
        var added = wanted.stream()
                .filter(topic -> !view.reads(topic))
                .distinct()
                .map(topic -> QueueTopic.newBuilder().setTopic(topic).build())
                .toList();
        if (view.isGroup() && added.isEmpty()) {
            return view;
        }
        var change = AlterQueueRequest.newBuilder().setQueue(group).addAllSetTopics(added);
        if (view.kind() == QueueView.Kind.QUEUE) {
            // The queue's other workers would get the jobs of these topics.
            context.authorizer().require(Operation.ALTER_CONFIGS, ResourceType.GROUP, group);
        } else {
            change.getSettingsBuilder().putShareConfigs(QueueView.MARK, QueueView.MARK_GROUP);
        }
        var deadTopic = view.settings().getDeadTopic();
        if (!added.isEmpty() && !deadTopic.isEmpty()) {
            // The broker copies records of the added topics there on this client's behalf.
            context.authorizer().require(Operation.WRITE, ResourceType.TOPIC, deadTopic);
        }
        if (view.kind() != QueueView.Kind.MISSING) {
            alter(change.build(), context);
        } else if (!create(group, added, GroupConfigKey.defaults(), QueueView.MARK_GROUP, context)) {
            return attach(group, wanted, context);
        }
        return current(group);
    }

    /// Returns false if another client has just created it.
    boolean create(
            String group, List<QueueTopic> sources, QueueSettings settings, String mark, RequestContext context) {
        if (!isName(group)) {
            throw Errors.INVALID_REQUEST.exception("the id of a share group has 1 to " + QueueLimits.NAME_CHARS_MAX
                    + " characters: " + SafeText.quoted(group));
        }
        var request = CreateQueueRequest.newBuilder()
                .setQueue(group)
                .addAllTopics(sources)
                .setSettings(settings.toBuilder().putShareConfigs(QueueView.MARK, mark))
                .build();
        try {
            change(group, "CreateQueue", request, queues.create(request, context.client()), context);
            return true;
        } catch (DuplicateResourceException e) {
            return false;
        }
    }

    void alter(AlterQueueRequest request, RequestContext context) {
        var call = queues.alter(request, context.client(), (before, after) -> {
            if (Feature.QUEUE_HOLDS.isIn(topics.image().featureLevel())) {
                after.heldSince(before).forEach(context.authorizer()::requireHold);
            }
        });
        change(request.getQueue(), "AlterQueue", request, call, context);
    }

    /// An offset that was deleted stands for the start of its log, as in Kafka.
    void seek(SeekQueueRequest.Builder wanted, RequestContext context) {
        var lookup = wanted.build().toBuilder().setValidateOnly(true);
        lookup.getSeeksBuilderList().forEach(one -> one.setPosition(Positions.EARLIEST));
        var starts = ShareErrors.await(queues.seek(lookup.build())).getPositionsList().stream()
                .collect(Collectors.toMap(
                        one -> Map.entry(one.getTopic(), one.getPartition()), QueuePosition::getOffset));
        for (var one : wanted.getSeeksBuilderList()) {
            long start = starts.getOrDefault(Map.entry(one.getTopic(), one.getPartition()), 0L);
            one.getPositionBuilder().setOffset(Math.max(start, one.getPosition().getOffset()));
        }
        var request = wanted.build();
        change(request.getQueue(), "SeekQueue", request, queues.seek(request), context);
    }

    void delete(String group, RequestContext context) {
        change(
                group,
                "DeleteQueue",
                DeleteQueueRequest.newBuilder().setQueue(group).build(),
                queues.delete(group),
                context);
    }

    private void change(
            String group, String method, Message request, CompletableFuture<?> call, RequestContext context) {
        var status = Status.UNKNOWN;
        try {
            ShareErrors.await(call);
            status = Status.OK;
        } catch (ApiException e) {
            status = status.withDescription(Errors.forException(e).name());
            // This is Kafka's answer for a group of another type.
            throw e instanceof InvalidGroupIdException ? Errors.GROUP_ID_NOT_FOUND.exception(e.getMessage()) : e;
        } finally {
            recent.invalidate(group);
            context.connection().authorizer().changed(context.client(), "QueueService." + method, request, status);
        }
    }
}
