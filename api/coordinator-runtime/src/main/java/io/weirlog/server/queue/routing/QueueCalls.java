package io.weirlog.server.queue.routing;

import io.grpc.Context;
import io.weirlog.coordinator.queue.message.QueueLimits;
import io.weirlog.coordinator.queue.message.QueueReply;
import io.weirlog.coordinator.queue.message.QueueRequest;
import io.weirlog.internal.v1.ChangeQueueRequest;
import io.weirlog.internal.v1.ChangeQueueResponse;
import io.weirlog.server.coordinator.CallsInFlight;
import io.weirlog.server.coordinator.CoordinatorCall;
import io.weirlog.server.coordinator.CoordinatorCalls;
import io.weirlog.server.partition.TopicLookup;
import io.weirlog.server.queue.QueueProblems;
import io.weirlog.server.queue.QueuesTopic;
import io.weirlog.server.request.ProblemException;
import io.weirlog.v1.Problem;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/// Routes calls to the coordinator of their queue. A cluster without `__queues` has no queues, and only creating a
/// queue creates that topic. Thread-safe.
public final class QueueCalls implements AutoCloseable {
    /// How long a call looks for the coordinator. This is enough for the election of a new one.
    static final long SEARCH_MILLIS = 10_000;

    private final TopicLookup topics;
    private final CoordinatorCalls<QueueRequest, QueueReply> calls;
    private final CallsInFlight inFlight = new CallsInFlight();
    private final Consumer<CompletableFuture<?>> delayStop;

    /// @param delayStop makes a stopping node wait for a call
    public QueueCalls(
            TopicLookup topics,
            CoordinatorCalls<QueueRequest, QueueReply> calls,
            Consumer<CompletableFuture<?>> delayStop) {
        this.topics = topics;
        this.calls = calls;
        this.delayStop = delayStop;
    }

    public <M, A> CompletableFuture<A> call(CoordinatorCall<M, A, QueueRequest, QueueReply> call, M message) {
        return call(call, message, SEARCH_MILLIS);
    }

    public <M, A> CompletableFuture<A> call(
            CoordinatorCall<M, A, QueueRequest, QueueReply> call, M message, long waitMillisMax) {
        var queue = call.id().apply(message);
        if (hasTopic() && refusal(queue).isEmpty()) {
            return send(call, message, waitMillisMax);
        }
        return topics.newest().thenCompose(_ -> {
            ProblemException.throwIfPresent(refusal(queue));
            return hasTopic()
                    ? send(call, message, waitMillisMax)
                    : ProblemException.failed(QueueProblems.unknown(queue));
        });
    }

    /// As [#call], for a call that must not be lost when the node stops, although no client may wait for it.
    <M, A> CompletableFuture<A> callBeforeStop(CoordinatorCall<M, A, QueueRequest, QueueReply> call, M message) {
        var answer = call(call, message);
        delayStop.accept(answer);
        return answer;
    }

    CompletableFuture<ChangeQueueResponse> create(ChangeQueueRequest request) {
        return send(QueueRpcs.CHANGE, request, SEARCH_MILLIS);
    }

    /// Returns why there can be no queue of that name.
    Optional<Problem> refusal(String queue) {
        return queue.isEmpty() || queue.length() > QueueLimits.NAME_CHARS_MAX
                ? Optional.of(QueueProblems.invalidName(
                        queue,
                        "the name of a queue has 1 to " + QueueLimits.NAME_CHARS_MAX + " characters, not "
                                + queue.length()))
                : Optional.empty();
    }

    private boolean hasTopic() {
        return QueuesTopic.in(topics.image()).isPresent();
    }

    /// Sends the call outside the client's context, because leases must be returned even after the client has gone.
    private <M, A> CompletableFuture<A> send(
            CoordinatorCall<M, A, QueueRequest, QueueReply> call, M message, long waitMillisMax) {
        var previous = Context.ROOT.attach();
        try {
            return inFlight.untilClosed(calls.callFromHere(call, message, waitMillisMax));
        } finally {
            Context.ROOT.detach(previous);
        }
    }

    @Override
    public void close() {
        inFlight.close();
    }
}
