package io.weirlog.server.http;

import io.grpc.Context;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.util.Optional;
import java.util.function.Supplier;

/// Ends the waits of a request when its client has left. The rest of the request still runs, so a change finishes.
/// Thread-safe.
///
/// A client that counts as gone may still read, so it gets the answer of a wait that has found nothing.
final class HttpCaller {
    private static final Context.Key<HttpCaller> KEY = Context.keyWithDefault("http-caller", new HttpCaller());

    private final Context.CancellableContext presence = Context.ROOT.withCancellation();

    /// Returns the client of the request that this thread serves. Outside a request, it never leaves.
    static HttpCaller current() {
        return KEY.get();
    }

    Context newRequestContext() {
        return Context.ROOT.withValue(KEY, this);
    }

    void leave() {
        presence.cancel(null);
    }

    boolean hasLeft() {
        return presence.isCancelled();
    }

    /// Makes a blocking call that waits. Returns empty if the call was cancelled because the client has left.
    <R> Optional<R> await(Supplier<R> call) {
        var previous = presence.attach();
        try {
            return hasLeft() ? Optional.empty() : Optional.of(call.get());
        } catch (StatusRuntimeException e) {
            if (hasLeft() && e.getStatus().getCode() == Status.Code.CANCELLED) {
                return Optional.empty();
            }
            throw e;
        } finally {
            presence.detach(previous);
        }
    }
}
