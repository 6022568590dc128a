package io.weirlog.server.controller;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.weirlog.common.BrokerId;
import io.weirlog.internal.v1.ControllerServiceGrpc;
import io.weirlog.internal.v1.ProposeRequest;
import io.weirlog.internal.v1.ProposeResponse;
import io.weirlog.metadata.Submission;
import io.weirlog.metadata.Submitter;
import io.weirlog.server.peer.NodeConnections;
import io.weirlog.server.peer.NodeIdentity;
import io.weirlog.server.request.ServiceBuilder;
import io.weirlog.wire.Problems;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/// Routes a command to the active controller, on this node or another.
public final class ProposalRouter implements Submitter {
    /// The timeout of one attempt. A controller that does not answer in time may no longer be active.
    private static final Duration ATTEMPT_MAX = Duration.ofSeconds(3);

    private final NodeIdentity identity;
    private final Controllers controllers;
    private final NodeConnections connections;
    /// This node's own controller, if the node has that role.
    private final Optional<Submitter> local;

    public ProposalRouter(
            NodeIdentity identity, Controllers controllers, NodeConnections connections, Optional<Submitter> local) {
        this.identity = identity;
        this.controllers = controllers;
        this.connections = connections;
        this.local = local;
    }

    @Override
    public CompletableFuture<Submission> submit(byte[] command) {
        var active = controllers.active();
        if (local.isPresent() && active.equals(Optional.of(identity.nodeId()))) {
            return local.get()
                    .submit(command)
                    .copy()
                    .completeOnTimeout(
                            new Submission.Unknown("this node's member of the quorum gave no answer within "
                                    + ATTEMPT_MAX.toSeconds() + " s"),
                            ATTEMPT_MAX.toMillis(),
                            TimeUnit.MILLISECONDS);
        }
        if (controllers.isVoter() && active.isEmpty()) {
            return CompletableFuture.completedFuture(
                    new Submission.NotAppended("no active controller is known right now"));
        }
        var bytes = UnsafeByteOperations.unsafeWrap(command);
        // A voter sends only to the active controller, and marks the request as relayed to prevent a further hop.
        return send(active.orElseGet(controllers::candidate), bytes, controllers.isVoter())
                .thenApply(ProposalMessages::submission);
    }

    /// Forwards another node's proposal to the active controller.
    CompletableFuture<ProposeResponse> passOn(BrokerId active, ByteString command) {
        return send(active, command, true);
    }

    private CompletableFuture<ProposeResponse> send(BrokerId node, ByteString command, boolean relayed) {
        var request = ProposeRequest.newBuilder()
                .setCaller(identity.callerTo(node))
                .setCommand(command)
                .setRelayed(relayed)
                .build();
        try {
            var address = controllers.address(node);
            var stub = ControllerServiceGrpc.newStub(connections.toBroker(node, address))
                    .withDeadlineAfter(ATTEMPT_MAX.toMillis(), TimeUnit.MILLISECONDS);
            return ServiceBuilder.<ProposeResponse>responseOf(answer -> stub.propose(request, answer))
                    .handle((response, failure) -> {
                        if (failure != null) {
                            controllers.failed(node);
                            connections.retryNow(address);
                            // gRPC does not say whether the call had reached the other side.
                            return ProposalMessages.response(
                                    new Submission.Unknown("controller " + node + " at " + address + ": "
                                            + Problems.fromThrowable(failure).getMessage()));
                        }
                        controllers.tell(
                                response.hasActiveNodeId() && response.getActiveNodeId() >= 0
                                        ? Optional.of(new BrokerId(response.getActiveNodeId()))
                                        : Optional.empty());
                        if (response.hasReply()) {
                            controllers.answered();
                        }
                        return response;
                    });
        } catch (IllegalStateException e) {
            // The node is stopping, or the controller was removed at this moment.
            return CompletableFuture.completedFuture(
                    ProposalMessages.response(new Submission.NotAppended(String.valueOf(e.getMessage()))));
        }
    }
}
