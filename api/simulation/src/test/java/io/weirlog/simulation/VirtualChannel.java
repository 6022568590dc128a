package io.weirlog.simulation;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ClientInterceptors;
import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/// A test's connection to a port for clients. It has a state, and its calls end when it is closed.
final class VirtualChannel extends SimChannel {
    private final Supplier<Optional<Server>> server;
    private final List<SimClientCall<?, ?>> calls = new ArrayList<>();
    private final Channel intercepted;
    private boolean closed;

    VirtualChannel(ClusterSim cluster, Supplier<Optional<Server>> server, List<ClientInterceptor> interceptors) {
        super(cluster, server);
        this.server = server;
        var plain = new SimChannel(cluster, server) {
            @Override
            public <Q, R> ClientCall<Q, R> newCall(MethodDescriptor<Q, R> method, CallOptions options) {
                var call = new SimClientCall<>(cluster, closed ? Optional::empty : server, method, options);
                calls.removeIf(SimClientCall::isClosed);
                calls.add(call);
                return call;
            }
        };
        this.intercepted = ClientInterceptors.intercept(plain, interceptors);
    }

    @Override
    public <Q, R> ClientCall<Q, R> newCall(MethodDescriptor<Q, R> method, CallOptions options) {
        return intercepted.newCall(method, options);
    }

    @Override
    public ConnectivityState getState(boolean requestConnection) {
        if (closed) {
            return ConnectivityState.SHUTDOWN;
        }
        return server.get().isPresent() ? ConnectivityState.READY : ConnectivityState.TRANSIENT_FAILURE;
    }

    @Override
    public ManagedChannel shutdown() {
        closed = true;
        return this;
    }

    @Override
    public ManagedChannel shutdownNow() {
        calls.forEach(call -> call.abort(Status.UNAVAILABLE.withDescription("Channel shutdownNow invoked")));
        return shutdown();
    }

    @Override
    public boolean isShutdown() {
        return closed;
    }
}
