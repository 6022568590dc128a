package io.weirlog.server.grpc.auth;

import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.Status;
import io.weirlog.server.grpc.AbortableCall;
import io.weirlog.v1.Problem;
import io.weirlog.wire.Framed;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// An authenticated call. Its service gets the permitted requests; the first forbidden one ends the call.
///
/// The login or a right may end while a call is in progress. [AuthorizedStreams] then ends a stream. A unary call is
/// checked again when its request arrives, which a quota or the client may delay, and before its response leaves.
final class AuthorizedCall<Q, R> extends SimpleForwardingServerCallListener<Q> {
    private final AbortableCall<Q, R> call;
    private final CallAuthorizer callAuthorizer;
    private final AuthorizedStreams open;
    /// Returns the problem if the login or a right has ended. Only a unary call has this check.
    private final Optional<Supplier<Optional<Problem>>> lapse;
    private boolean refused;

    private AuthorizedCall(
            ServerCall.Listener<Q> service,
            AbortableCall<Q, R> call,
            CallAuthorizer callAuthorizer,
            AuthorizedStreams open,
            Optional<Supplier<Optional<Problem>>> lapse) {
        super(service);
        this.call = call;
        this.callAuthorizer = callAuthorizer;
        this.open = open;
        this.lapse = lapse;
    }

    static <Q, R> ServerCall.Listener<Q> begin(
            ServerCall<Q, R> call,
            Metadata headers,
            ServerCallHandler<Q, R> next,
            CallAuthorizer callAuthorizer,
            Context context,
            AuthorizedStreams open) {
        var judged = new AbortableCall<>(tellingEnd(call, callAuthorizer));
        if (call.getMethodDescriptor().getType() != MethodType.UNARY) {
            open.opened(judged, callAuthorizer);
            var service = Contexts.interceptCall(context, judged, headers, next);
            return new AuthorizedCall<>(service, judged, callAuthorizer, open, Optional.empty());
        }
        var lapse = open.check(callAuthorizer);
        // Do not recheck the response to a write: a refusal would wrongly tell the client that nothing was written.
        var answering = callAuthorizer.writes() ? judged : checkingResponse(judged, lapse);
        var service = Contexts.interceptCall(context, answering, headers, next);
        return new AuthorizedCall<>(service, judged, callAuthorizer, open, Optional.of(lapse));
    }

    private static <Q, R> ServerCall<Q, R> checkingResponse(
            AbortableCall<Q, R> call, Supplier<Optional<Problem>> lapse) {
        return new SimpleForwardingServerCall<>(call) {
            @Override
            public void sendMessage(R response) {
                lapse.get().ifPresentOrElse(call::end, () -> call.sendMessage(response));
            }
        };
    }

    private static <Q, R> ServerCall<Q, R> tellingEnd(ServerCall<Q, R> call, CallAuthorizer callAuthorizer) {
        return new SimpleForwardingServerCall<>(call) {
            @Override
            public void sendMessage(R response) {
                callAuthorizer.answered(response);
                super.sendMessage(response);
            }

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
            super.onMessage(request); // The request was unreadable, and the client has got an error.
            return;
        }
        if (refused) {
            release(request);
            return;
        }
        boolean checkedLater = lapse.isEmpty() || !callAuthorizer.writes();
        var refusal = lapse.flatMap(Supplier::get).or(() -> callAuthorizer.refusal(request, checkedLater));
        if (refusal.isEmpty()) {
            // A write may still wait for its quota, so its rights are checked again after that wait.
            lapse.ifPresent(check -> callAuthorizer
                    .authentication()
                    .origin()
                    .recheckedBy(() -> check.get().or(() -> callAuthorizer.refusal(request, false))));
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

    /// Reports an aborted call as cancelled, so that the service releases its stream.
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
        if (lapse.isEmpty()) {
            open.closed(call);
        }
    }
}
