package io.weirlog.server.grpc;

import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.weirlog.server.request.ServiceBuilder;
import io.weirlog.v1.Problem;

/// A call that another thread may close while its service still sends. Later messages are dropped.
public final class AbortableCall<Q, R> extends SimpleForwardingServerCall<Q, R> {
    private boolean ended;
    private volatile boolean fromOutside;

    public AbortableCall(ServerCall<Q, R> call) {
        super(call);
    }

    @Override
    public synchronized void sendHeaders(Metadata headers) {
        if (!ended) {
            super.sendHeaders(headers);
        }
    }

    @Override
    public synchronized void sendMessage(R message) {
        if (!ended) {
            super.sendMessage(message);
        }
    }

    @Override
    public synchronized void close(Status status, Metadata trailers) {
        if (!ended) {
            ended = true;
            super.close(status, trailers);
        }
    }

    /// Closes the call with the problem as its status.
    public synchronized void end(Problem problem) {
        if (!ended) {
            fromOutside = true;
            ServiceBuilder.refuse(this, problem);
        }
    }

    /// Returns whether the call was closed without the service's knowledge.
    public boolean wasEndedFromOutside() {
        return fromOutside;
    }
}
