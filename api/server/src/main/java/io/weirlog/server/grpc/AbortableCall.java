package io.weirlog.server.grpc;

import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.weirlog.server.request.ServiceBuilder;
import io.weirlog.v1.Problem;
import org.jspecify.annotations.Nullable;

/// A call that another thread may close while its service still sends. Later messages are dropped.
///
/// A send may wait for a disk, and a network thread may close the call. So a close never waits: it leaves its work to
/// the sending thread.
public final class AbortableCall<Q, R> extends SimpleForwardingServerCall<Q, R> {
    private boolean ended;
    private volatile boolean fromOutside;
    private boolean sending;
    private @Nullable Runnable closeAfterSend;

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
    public void sendMessage(R message) {
        if (beginSend()) {
            try {
                super.sendMessage(message);
            } finally {
                endSend();
            }
        }
    }

    private synchronized boolean beginSend() {
        sending = !ended;
        return sending;
    }

    private synchronized void endSend() {
        sending = false;
        if (closeAfterSend != null) {
            closeAfterSend.run();
        }
    }

    @Override
    public synchronized void close(Status status, Metadata trailers) {
        if (!ended) {
            ended = true;
            if (sending) {
                closeAfterSend = () -> super.close(status, trailers);
            } else {
                super.close(status, trailers);
            }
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
