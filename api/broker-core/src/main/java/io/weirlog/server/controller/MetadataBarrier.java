package io.weirlog.server.controller;

import io.grpc.Context;
import io.weirlog.common.BrokerId;
import io.weirlog.internal.v1.ControllerServiceGrpc;
import io.weirlog.internal.v1.MetadataIndexRequest;
import io.weirlog.internal.v1.MetadataIndexResponse;
import io.weirlog.server.peer.NodeConnections;
import io.weirlog.server.peer.NodeIdentity;
import io.weirlog.server.request.ServiceBuilder;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Waits until this node's metadata include every acknowledged change: it asks the active controller for its index, and
/// waits for the feed to reach it.
///
/// Callers that arrive while a request is in flight share the next one, because the current answer may be too old for
/// them. Thread-safe.
public final class MetadataBarrier {
    private static final Duration CALL_MAX = Duration.ofSeconds(2);
    private static final Duration FEED_MAX = Duration.ofSeconds(1);
    /// A second call is needed if the first controller is not the active one, or has failed.
    private static final int CALLS_MAX = 2;

    private static final Duration ANSWER_MAX = CALL_MAX.multipliedBy(CALLS_MAX);

    private final NodeIdentity identity;
    private final Controllers controllers;
    private final NodeConnections connections;
    private final IndexWaiters waiters;
    private final Optional<Supplier<CompletableFuture<Long>>> own;
    private boolean asking;
    private @Nullable CompletableFuture<Long> next;

    /// @param own asks this node's own member of the quorum, if it has one
    public MetadataBarrier(
            NodeIdentity identity,
            Controllers controllers,
            NodeConnections connections,
            IndexWaiters waiters,
            Optional<Supplier<CompletableFuture<Long>>> own) {
        this.identity = identity;
        this.controllers = controllers;
        this.connections = connections;
        this.waiters = waiters;
        this.own = own;
    }

    /// Completes once this node has all metadata changes that were acknowledged before this call. Fails if no active
    /// controller answers, or on a timeout.
    public CompletableFuture<Void> reached() {
        CompletableFuture<Long> answer;
        synchronized (this) {
            if (next == null) {
                next = new CompletableFuture<>();
            }
            answer = next;
        }
        askNext();
        return answer.thenCompose(index -> waiters.reached(index, FEED_MAX));
    }

    private void askNext() {
        CompletableFuture<Long> answer;
        synchronized (this) {
            if (asking || next == null) {
                return;
            }
            asking = true;
            answer = next;
            next = null;
        }
        // Without a timeout, a hung request would block all later callers.
        var _ = ask(CALLS_MAX)
                .orTimeout(ANSWER_MAX.toMillis(), TimeUnit.MILLISECONDS)
                .whenComplete((index, failure) -> {
                    synchronized (this) {
                        asking = false;
                    }
                    askNext();
                    if (failure == null) {
                        answer.complete(index);
                    } else {
                        answer.completeExceptionally(failure);
                    }
                });
    }

    private CompletableFuture<Long> ask(int callsLeft) {
        if (own.isPresent() && controllers.active().equals(Optional.of(identity.nodeId()))) {
            return own.get().get();
        }
        return callOrForget(controllers.candidate()).thenCompose(answer -> {
            if (answer.hasIndex()) {
                return CompletableFuture.completedFuture(answer.getIndex());
            }
            controllers.tell(
                    answer.hasActiveNodeId() && answer.getActiveNodeId() >= 0
                            ? Optional.of(new BrokerId(answer.getActiveNodeId()))
                            : Optional.empty());
            return callsLeft > 1
                    ? ask(callsLeft - 1)
                    : CompletableFuture.failedFuture(new IllegalStateException("no active controller answers"));
        });
    }

    /// A failed call counts as an answer that names no active controller, so the next call goes to another one.
    private CompletableFuture<MetadataIndexResponse> callOrForget(BrokerId node) {
        return call(node).exceptionally(_ -> MetadataIndexResponse.getDefaultInstance());
    }

    private CompletableFuture<MetadataIndexResponse> call(BrokerId node) {
        var request = MetadataIndexRequest.newBuilder()
                .setCaller(identity.callerTo(node))
                .build();
        try {
            var stub = ControllerServiceGrpc.newStub(connections.toBroker(node, controllers.address(node)))
                    .withDeadlineAfter(CALL_MAX.toMillis(), TimeUnit.MILLISECONDS);
            // Use the root context: the current client call may end early, and other callers share this answer.
            return ServiceBuilder.responseOf(answer -> Context.ROOT.run(() -> stub.metadataIndex(request, answer)));
        } catch (IllegalStateException e) {
            // The node is stopping, or the controller was removed at this moment.
            return CompletableFuture.failedFuture(e);
        }
    }
}
