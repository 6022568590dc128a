package io.weirlog.server.queue;

import io.weirlog.common.TopicPartition;
import io.weirlog.coordinator.MemoryBudget;
import io.weirlog.coordinator.group.Topics;
import io.weirlog.coordinator.queue.QueueMachine;
import io.weirlog.coordinator.queue.message.Demand;
import io.weirlog.coordinator.queue.message.Offer;
import io.weirlog.coordinator.queue.message.QueueError;
import io.weirlog.coordinator.queue.message.QueueReply;
import io.weirlog.coordinator.queue.message.QueueRequest;
import io.weirlog.memory.Holder;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.server.InternalTopics;
import io.weirlog.server.coordinator.Answer;
import io.weirlog.server.coordinator.CoordinatorEvent;
import io.weirlog.server.coordinator.CoordinatorKind;
import io.weirlog.server.coordinator.CoordinatorMachine;
import io.weirlog.server.coordinator.CoordinatorTopic;
import io.weirlog.server.coordinator.FollowedTopics;
import io.weirlog.v1.Problem;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.Stream;

/// Plugs the queue coordinator into the generic coordinator runtime.
public final class QueueKind implements CoordinatorKind<QueueRequest, QueueReply> {
    private static final Subject SUBJECT = new Subject("queue", "queues", "queue");

    private final long memoryBytes;
    private final long heapBytes;
    private final BiFunction<Demand, Topics, CompletableFuture<Offer>> leaders;
    private final CompletableFuture<Mover> mover;
    private final FollowedTopics topics = new FollowedTopics(QueuesTopic.TOPIC);

    /// Copies the dying jobs of a coordinator to their dead topics, for as long as that coordinator lives.
    @FunctionalInterface
    public interface Mover {
        void serve(Function<QueueRequest, CompletableFuture<Answer<QueueReply>>> coordinator);
    }

    /// @param leaders answers a demand that was made under the given topics; it neither blocks nor fails
    public QueueKind(
            long memoryBytes,
            long heapBytes,
            BiFunction<Demand, Topics, CompletableFuture<Offer>> leaders,
            CompletableFuture<Mover> mover) {
        this.memoryBytes = memoryBytes;
        this.heapBytes = heapBytes;
        this.leaders = leaders;
        this.mover = mover;
    }

    @Override
    public void began(Function<QueueRequest, CompletableFuture<Answer<QueueReply>>> coordinator) {
        var _ = mover.thenAccept(ready -> ready.serve(coordinator));
    }

    @Override
    public CoordinatorTopic topic() {
        return QueuesTopic.TOPIC;
    }

    @Override
    public Holder holder() {
        return Holder.QUEUES;
    }

    @Override
    public Subject subject() {
        return SUBJECT;
    }

    @Override
    public CoordinatorMachine<QueueRequest, QueueReply> newMachine(MemoryBudget memory) {
        return new QueueMachineAdapter(new QueueMachine(memory), topics, leaders, new OfferWindow(heapBytes));
    }

    @Override
    public long memoryBytes() {
        return memoryBytes;
    }

    @Override
    public boolean sharesAppends(CoordinatorEvent<QueueRequest> event) {
        return true;
    }

    @Override
    public QueueReply loading(Duration since, String why) {
        return new QueueReply.Refused(
                QueueError.COORDINATOR_LOADING,
                "the queue's coordinator has been loading for %d ms: %s; try again".formatted(since.toMillis(), why));
    }

    @Override
    public QueueReply busy(int requestsMax) {
        return new QueueReply.Refused(
                QueueError.BUSY, "the queue's coordinator has " + requestsMax + " requests in flight: try again later");
    }

    /// Settlements are accepted even while nothing can be committed; otherwise the leases of finished and running jobs
    /// would expire. They write records only for open jobs, whose number is bounded.
    @Override
    public boolean needsCommit(QueueRequest request) {
        return switch (request) {
            case QueueRequest.Create _,
                    QueueRequest.Alter _,
                    QueueRequest.Seek _,
                    QueueRequest.Import _,
                    QueueRequest.Kick _,
                    QueueRequest.Control _,
                    QueueRequest.Delete _,
                    QueueRequest.TakeDying _,
                    QueueRequest.Hold _,
                    QueueRequest.EndTransaction _ -> true;
            case QueueRequest.Take take -> take.settlements().isEmpty();
            case QueueRequest.Settle _,
                    QueueRequest.SettleHeld _,
                    QueueRequest.Withdraw _,
                    QueueRequest.GiveBackAfter _,
                    QueueRequest.EndWait _,
                    QueueRequest.Offered _,
                    QueueRequest.Obstructed _,
                    QueueRequest.Describe _,
                    QueueRequest.Export _,
                    QueueRequest.CountApplied _,
                    QueueRequest.DescribeLosses _,
                    QueueRequest.ListQueues _ -> false;
        };
    }

    @Override
    public boolean isUrgent(QueueRequest request) {
        return request instanceof QueueRequest.Offered
                || request instanceof QueueRequest.TakeDying
                || request instanceof QueueRequest.EndTransaction
                || request instanceof QueueRequest.Withdraw
                || request instanceof QueueRequest.EndWait;
    }

    @Override
    public QueueReply cannotCommit() {
        return new QueueReply.Refused(
                QueueError.COORDINATOR_LOADING,
                "nothing can be committed: too few replicas of the queue's partition of " + InternalTopics.QUEUES
                        + " are in sync, or one of them is slow; try again");
    }

    @Override
    public Optional<Problem> refusal(QueueReply reply, String queue) {
        return reply instanceof QueueReply.Refused refused
                ? Optional.of(QueueProblems.of(refused, queue))
                : Optional.empty();
    }

    /// The broker that has looked up the positions may know topics that this one has yet to learn of.
    @Override
    public boolean needsNewestMetadata(MetadataImage image, QueueRequest request) {
        return positioned(request)
                .anyMatch(partition -> image.partition(partition).isEmpty());
    }

    /// Returns the partitions in which the request sets a position.
    static Stream<TopicPartition> positioned(QueueRequest request) {
        if (request instanceof QueueRequest.Create create) {
            return create.offsets().keySet().stream();
        }
        if (request instanceof QueueRequest.Alter alter) {
            return alter.offsets().keySet().stream();
        }
        if (request instanceof QueueRequest.Import imported) {
            return positioned(imported.seek());
        }
        return request instanceof QueueRequest.Seek seek ? seek.starts().keySet().stream() : Stream.empty();
    }

    @Override
    public void follow(MetadataImage image, boolean topicsChanged) {
        topics.follow(image, topicsChanged);
    }
}
