package io.weirlog.server.grpc.auth;

import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.Status;
import io.weirlog.server.grpc.AbortableCall;
import io.weirlog.wire.Framed;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// An authenticated call. Its service gets the permitted requests; the first forbidden one ends the call.
final class AuthorizedCall<Q, R> extends SimpleForwardingServerCallListener<Q> {
    private final AbortableCall<Q, R> call;
    private final CallAuthorizer callAuthorizer;
    private final Optional<AuthorizedStreams> open;
    private boolean refused;

    private AuthorizedCall(
            ServerCall.Listener<Q> service,
            AbortableCall<Q, R> call,
            CallAuthorizer callAuthorizer,
            Optional<AuthorizedStreams> open) {
        super(service);
        this.call = call;
        this.callAuthorizer = callAuthorizer;
        this.open = open;
    }

    /// @param open where the call is looked at from time to time; empty if it is short
    static <Q, R> ServerCall.Listener<Q> begin(
            ServerCall<Q, R> call,
            Metadata headers,
            ServerCallHandler<Q, R> next,
            CallAuthorizer callAuthorizer,
            Context context,
            Optional<AuthorizedStreams> open) {
        var judged = new AbortableCall<>(tellingEnd(call, callAuthorizer));
        open.ifPresent(calls -> calls.opened(judged, callAuthorizer));
        return new AuthorizedCall<>(
                Contexts.interceptCall(context, judged, headers, next), judged, callAuthorizer, open);
    }

    private static <Q, R> ServerCall<Q, R> tellingEnd(ServerCall<Q, R> call, CallAuthorizer callAuthorizer) {
        return new SimpleForwardingServerCall<>(call) {
            @Override
            public void close(Status status, Metadata trailers) {
                super.close(status, trailers);
                callAuthorizer.ended(status);
            }
        };
    }

    @Override
    public void onMessage(@Nullable Q request) {
        if (request == null) {
            super.onMessage(request); // It could not be read, which the client has been told.
            return;
        }
        if (refused) {
            release(request);
            return;
        }
        var refusal = callAuthorizer.refusal(request, open.isPresent());
        if (refusal.isEmpty()) {
            super.onMessage(request);
        } else {
            refused = true;
            release(request);
            call.end(refusal.get());
        }
    }

    private static void release(Object request) {
        if (request instanceof Framed<?> framed) {
            framed.close();
        }
    }

    @Override
    public void onHalfClose() {
        if (!refused) {
            super.onHalfClose();
        }
    }

    /// A service that has begun a stream has to know that nobody listens any more.
    @Override
    public void onComplete() {
        over();
        if (call.wasEndedFromOutside()) {
            super.onCancel();
        } else {
            super.onComplete();
        }
    }

    @Override
    public void onCancel() {
        over();
        callAuthorizer.ended(Status.CANCELLED);
        super.onCancel();
    }

    private void over() {
        open.ifPresent(calls -> calls.closed(call));
    }
}
