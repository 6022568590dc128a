package io.weirlog.server.grpc.plan;

import com.google.protobuf.Message;
import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.weirlog.wire.Changes;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;

/// Calls this broker's services within a client's call. Unlike a channel it keeps that call's context, so the client's
/// identity, quotas and deadline apply.
final class NestedCalls {
    private final Map<String, ServerMethodDefinition<?, ?>> methods = new HashMap<>();

    NestedCalls(List<ServerServiceDefinition> services) {
        services.forEach(service -> service.getMethods()
                .forEach(method ->
                        methods.putIfAbsent(method.getMethodDescriptor().getFullMethodName(), method)));
    }

    /// Blocks until the call has ended, and returns its responses.
    ///
    /// @throws StatusRuntimeException if the call fails
    <Q, R> List<R> call(MethodDescriptor<Q, R> method, Metadata headers, Q request) {
        var served = methods.get(method.getFullMethodName());
        if (served == null) {
            throw Status.UNIMPLEMENTED
                    .withDescription(method.getFullMethodName())
                    .asRuntimeException();
        }
        return call(method, served, headers, request);
    }

    /// Fails if the gate refuses calls of the method. It reaches no service.
    static <Q extends Message, R> void pass(ServerInterceptor gate, MethodDescriptor<Q, R> method, Metadata headers) {
        ServerCallHandler<Q, R> idle = (call, _) -> {
            call.close(Status.OK, new Metadata());
            return new ServerCall.Listener<>() {};
        };
        var gated = ServerMethodDefinition.create(method, (call, _) -> gate.interceptCall(call, headers, idle));
        call(method, gated, headers, Changes.prototype(method));
    }

    /// The messages are encoded, because a service may use other types for them than its clients.
    private static <Q, R, S, T> List<R> call(
            MethodDescriptor<Q, R> method, ServerMethodDefinition<S, T> served, Metadata headers, Q request) {
        var responses = new CopyOnWriteArrayList<R>();
        var ended = new CompletableFuture<StatusRuntimeException>();
        var call = new ServerCall<S, T>() {
            @Override
            public void request(int messages) {}

            @Override
            public void sendHeaders(Metadata unused) {}

            @Override
            public void sendMessage(T response) {
                responses.add(method.parseResponse(getMethodDescriptor().streamResponse(response)));
            }

            @Override
            public void close(Status status, Metadata trailers) {
                ended.complete(status.asRuntimeException(trailers));
            }

            @Override
            public boolean isCancelled() {
                return ended.isDone();
            }

            @Override
            public MethodDescriptor<S, T> getMethodDescriptor() {
                return served.getMethodDescriptor();
            }
        };
        var outer = Context.current();
        Context.CancellationListener cancel =
                _ -> ended.complete(Contexts.statusFromCancelled(outer).asRuntimeException());
        outer.addListener(cancel, Runnable::run);
        var listener = served.getServerCallHandler().startCall(call, headers);
        if (!ended.isDone()) {
            listener.onMessage(served.getMethodDescriptor().parseRequest(method.streamRequest(request)));
            listener.onHalfClose();
        }
        var outcome = ended.join();
        outer.removeListener(cancel);
        if (outer.isCancelled()) {
            listener.onCancel();
        } else {
            listener.onComplete();
        }
        if (!outcome.getStatus().isOk()) {
            throw outcome;
        }
        return responses;
    }
}
