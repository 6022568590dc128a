package io.weirlog.kafka.share;

import io.weirlog.common.TopicPartition;
import io.weirlog.coordinator.MemoryBudget;
import io.weirlog.coordinator.group.GroupId;
import io.weirlog.kafka.api.KafkaErrors;
import io.weirlog.kafka.api.RequestContext;
import io.weirlog.memory.Holder;
import io.weirlog.metadata.image.PartitionImage;
import io.weirlog.scheduler.Scheduler;
import io.weirlog.server.coordinator.CoordinatorMemory;
import io.weirlog.server.group.OffsetsTopic;
import io.weirlog.server.listener.ServedBroker;
import io.weirlog.server.memory.Pool;
import io.weirlog.v1.AlterQueueRequest;
import io.weirlog.v1.QueueSettings;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.apache.kafka.common.GroupState;
import org.apache.kafka.common.protocol.Errors;

/// The share groups as one broker sees them, for all its Kafka ports. Thread-safe.
public final class ShareGroups {
    private static final long LEADER_CHECK_MILLIS = 500;

    private final ServedBroker broker;
    private final ShareQueues queues;
    private final ShareMembers members;
    private final ConsumerGroups consumers;
    private final ShareSessions sessions;

    public ShareGroups(ServedBroker broker) {
        this.broker = broker;
        // Members and sessions each get half.
        long bytesMax = Pool.SHARE_GROUPS.bytesMax(broker.config()) / 2;
        var heap = broker.entries().partitions().account().heap();
        Supplier<MemoryBudget> memory = () -> new CoordinatorMemory(bytesMax, 1, heap, Holder.QUEUES).open();
        var clock = broker.dependencies().clock();
        this.queues = new ShareQueues(broker.entries().queues(), broker.topics());
        this.consumers = new ConsumerGroups(queues, broker.config());
        this.members = new ShareMembers(memory.get(), () -> TimeUnit.NANOSECONDS.toMillis(clock.nanoTime()));
        this.sessions = new ShareSessions(memory.get(), broker.entries().queues()::settleHeld);
        // The task ends with the node's timers.
        var _ = Scheduler.every(
                Duration.ofMillis(LEADER_CHECK_MILLIS),
                broker.dependencies().timers(),
                "share-sessions",
                () -> sessions.releaseMoved(this::leads));
    }

    public ConsumerGroups consumers() {
        return consumers;
    }

    ShareQueues queues() {
        return queues;
    }

    ShareMembers members() {
        return members;
    }

    ShareSessions sessions() {
        return sessions;
    }

    /// Fails unless FindCoordinator names this broker for the group. Only that broker knows the members.
    ///
    /// It also fails once the connection has ended, which stops the work on a request that names many groups.
    void requireCoordinator(String group, RequestContext context) {
        if (group.isEmpty()) {
            throw Errors.INVALID_GROUP_ID.exception("the group id must not be empty");
        }
        if (context.end().isDone() || !coordinates(group).orElse(false)) {
            throw Errors.NOT_COORDINATOR.exception();
        }
    }

    /// Empty until a client has asked for the coordinator of any group.
    private Optional<Boolean> coordinates(String group) {
        return OffsetsTopic.in(broker.topics().image())
                .map(topic -> leads(OffsetsTopic.partitionOf(new GroupId(group), topic)));
    }

    private boolean leads(TopicPartition partition) {
        return broker.topics()
                .image()
                .partition(partition)
                .flatMap(PartitionImage::leader)
                .filter(broker.topics().self()::equals)
                .isPresent();
    }

    /// Returns the queue of a group that must exist. Blocks.
    QueueView require(String group) {
        var view = queues.current(group);
        if (!view.isGroup()) {
            throw KafkaErrors.ofGroup(
                    group, Errors.GROUP_ID_NOT_FOUND.exception("there is no share group with this id"));
        }
        return view;
    }

    /// Workers also make a group non-empty: those of other protocols are not members, and a new coordinator does not
    /// know the members yet.
    GroupState state(String group, boolean hasWorkers) {
        return hasWorkers || !members.of(group).isEmpty() ? GroupState.STABLE : GroupState.EMPTY;
    }

    void requireEmpty(String group, QueueView view) {
        if (state(group, view.hasWorkers()) != GroupState.EMPTY) {
            throw Errors.NON_EMPTY_GROUP.exception("the group has members, or workers that hold or await records");
        }
    }

    /// Returns the states of the groups that this broker coordinates. Blocks.
    ///
    /// @param mustBeComplete whether an unavailable coordinator of queues fails the call
    public Map<String, GroupState> list(boolean mustBeComplete) {
        var states = new TreeMap<String, GroupState>();
        for (var queue : queues.all(mustBeComplete, false)) {
            var group = queue.getQueue();
            if (coordinates(group).orElseGet(() -> broker.topics().isSelf(queue.getCoordinator()))
                    && (queue.getTopicsCount() > 0 || queues.current(group).isGroup())) {
                states.put(group, state(group, QueueView.hasWorkers(queue)));
            }
        }
        return states;
    }

    /// Deletes an empty group that this broker coordinates. Its configs stay, as in Kafka. Blocks.
    public void delete(String group, RequestContext context) {
        if (!ShareQueues.isName(group)) {
            throw Errors.GROUP_ID_NOT_FOUND.exception();
        }
        requireCoordinator(group, context);
        var view = require(group);
        requireEmpty(group, view);
        if (view.kind() == QueueView.Kind.SHARE_GROUP && GroupConfigKey.anyIsSet(view.settings())) {
            var mark = QueueSettings.newBuilder().putShareConfigs(QueueView.MARK, QueueView.MARK_CONFIGS);
            queues.alter(
                    AlterQueueRequest.newBuilder()
                            .setQueue(group)
                            .addAllRemoveTopics(view.topics())
                            .setSettings(mark)
                            .build(),
                    context);
        } else {
            queues.delete(group, context);
        }
    }

    /// Sends acknowledgements without a fetch, and then ends the session if the request says so.
    CompletableFuture<Void> acknowledge(
            ShareSessions.Session session, Acknowledgements acknowledgements, boolean closes) {
        var sent = acknowledgements.send(broker.entries().queues(), session.group());
        return closes ? sent.thenCompose(_ -> sessions.close(session)) : sent;
    }

    CompletableFuture<Acknowledgements.Renewal> renewal(String group, boolean isAnnounced) {
        if (!isAnnounced) {
            return CompletableFuture.completedFuture(Acknowledgements.Renewal.NOT_ANNOUNCED);
        }
        return settings(group)
                .thenApply(settings -> Boolean.parseBoolean(GroupConfigKey.RENEW.value(settings))
                        ? Acknowledgements.Renewal.ALLOWED
                        : Acknowledgements.Renewal.DISABLED);
    }

    CompletableFuture<Integer> leaseMillis(ShareSessions.Session session) {
        var known = session.leaseMillis();
        return known.isPresent()
                ? CompletableFuture.completedFuture(known.getAsInt())
                : settings(session.group()).thenApply(GroupConfigKey.LOCK_DURATION::number);
    }

    /// Returns the defaults if the coordinator does not answer. The request's next coordinator call reports the error.
    private CompletableFuture<QueueSettings> settings(String group) {
        return queues.recent(group).exceptionally(_ -> QueueView.MISSING).thenApply(QueueView::settings);
    }
}
