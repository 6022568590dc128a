package io.weirlog.server.grpc;

import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.weirlog.server.ServerProblems;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/// Ends the calls of gRPC's own services when the node stops. A health watch never ends by itself, and the node waits
/// for all calls. Thread-safe.
final class ShutdownInterceptor implements ServerInterceptor, AutoCloseable {
    private final Set<AbortableCall<?, ?>> open = ConcurrentHashMap.newKeySet();
    private volatile boolean closed;

    @Override
    public <Q, R> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
        var ended = new AbortableCall<>(call);
        open.add(ended);
        if (closed) {
            ended.end(ServerProblems.shuttingDown());
        }
        return new SimpleForwardingServerCallListener<>(next.startCall(ended, headers)) {
            @Override
            public void onCancel() {
                open.remove(ended);
                super.onCancel();
            }

            @Override
            public void onComplete() {
                open.remove(ended);
                super.onComplete();
            }
        };
    }

    /// Ends all open and future calls.
    @Override
    public void close() {
        closed = true;
        open.forEach(call -> call.end(ServerProblems.shuttingDown()));
    }
}
