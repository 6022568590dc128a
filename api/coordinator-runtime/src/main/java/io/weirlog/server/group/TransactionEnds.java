package io.weirlog.server.group;

import io.weirlog.common.TopicPartition;
import io.weirlog.coordinator.group.GroupReply;
import io.weirlog.coordinator.group.GroupRequest;
import io.weirlog.record.TransactionMarker;
import io.weirlog.replication.append.MarkerAppendResult;
import io.weirlog.server.Timers;
import io.weirlog.server.coordinator.Answer;
import io.weirlog.server.coordinator.Coordinators;
import io.weirlog.server.partition.TopicLookup;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/// Delivers transaction markers to the group coordinators of this broker.
public final class TransactionEnds {
    private final Coordinators<GroupRequest, GroupReply> coordinators;
    private final TopicLookup topics;

    public TransactionEnds(Coordinators<GroupRequest, GroupReply> coordinators, TopicLookup topics) {
        this.coordinators = coordinators;
        this.topics = topics;
    }

    /// Commits or drops a producer's offsets in a partition of `__offsets`, and reports success as `AlreadyWritten`.
    ///
    /// @param deadlineNanos the deadline on the clock of [System#nanoTime]
    public CompletableFuture<MarkerAppendResult> end(int partition, TransactionMarker marker, long deadlineNanos) {
        var topic = OffsetsTopic.in(topics.image());
        if (topic.isEmpty()) {
            return CompletableFuture.completedFuture(new MarkerAppendResult.NotLeader());
        }
        return Timers.completeOnTimeout(
                end(coordinators, new TopicPartition(topic.get().id(), partition), marker),
                new MarkerAppendResult.Unknown(),
                Math.max(0, deadlineNanos - System.nanoTime()),
                TimeUnit.NANOSECONDS);
    }

    /// Like the method above, without a deadline.
    static CompletableFuture<MarkerAppendResult> end(
            Coordinators<GroupRequest, GroupReply> coordinators, TopicPartition partition, TransactionMarker marker) {
        var commits = switch (marker.outcome()) {
            case ABORT -> false;
            case COMMIT -> true;
        };
        var request = new GroupRequest.EndTransaction(marker.producerId(), marker.coordinatorEpoch(), commits);
        return coordinators.ask(partition, request).thenApply(answer -> outcome(marker, answer));
    }

    private static MarkerAppendResult outcome(TransactionMarker marker, Answer<GroupReply> answer) {
        return switch (answer) {
            // If this broker was the coordinator when the request arrived, the marker may have been applied.
            case Answer.NotCoordinator<GroupReply>() -> new MarkerAppendResult.NotLeader();
            case Answer.Given<GroupReply>(GroupReply.TransactionEnded(var last)) ->
                last == marker.coordinatorEpoch()
                        ? new MarkerAppendResult.AlreadyWritten()
                        : new MarkerAppendResult.CoordinatorFenced(last);
            case Answer.Given<GroupReply>(var reply) -> new MarkerAppendResult.Failed(reply.toString());
        };
    }
}
