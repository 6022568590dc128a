package io.weirlog.server.grpc;

import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.weirlog.server.config.NodeConfig;
import io.weirlog.server.metrics.RequestMonitor;
import io.weirlog.server.network.ClientConnections;
import io.weirlog.server.network.InboundRequest;
import io.weirlog.server.request.AddressShares;
import io.weirlog.server.request.RequestOrigin;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/// Puts each call's [RequestOrigin] into its context, limits the open calls of each address, and measures the calls.
public final class MonitoringInterceptor implements ServerInterceptor {
    private final RequestMonitor monitor;
    private final AddressShares calls;
    /// Background calls have the same limit once more, so that they never displace a program's calls.
    private final AddressShares backgroundCalls;

    public MonitoringInterceptor(RequestMonitor monitor, NodeConfig.Limits limits) {
        this.monitor = monitor;
        this.calls = new AddressShares(limits.clients().callsPerAddressMax());
        this.backgroundCalls = new AddressShares(limits.clients().callsPerAddressMax());
    }

    @Override
    public <Q, R> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
        var origin = RequestOrigin.of(call.getAttributes(), headers);
        var arriving = Optional.ofNullable(InboundRequest.KEY.get());
        // Methods without a login have their own limit, and do not count against the limit of their address.
        var client = Optional.of(origin.client())
                .filter(_ -> arriving.filter(InboundRequest::isOpen).isEmpty());
        var isBackground = RpcTable.isBackground(call.getMethodDescriptor());
        var peers = isBackground ? backgroundCalls : calls;
        if (!peers.tryTake(client, 1)) {
            monitor.callRefused();
            return ClientConnections.refuse(call, "calls that one address has open (client.max.calls.per.address)");
        }
        Consumer<Status.Code> measured =
                isBackground ? _ -> {} : monitor.callOpened(call.getMethodDescriptor(), origin);
        var over = new AtomicBoolean();
        // A call may seem to end twice: a client can cancel it while it is being answered.
        Consumer<Status.Code> ended = code -> {
            if (over.compareAndSet(false, true)) {
                peers.giveBack(client, 1);
                measured.accept(code);
            }
        };
        var answering = new SimpleForwardingServerCall<>(call) {
            volatile boolean closed;

            @Override
            public void close(Status status, Metadata trailers) {
                closed = true;
                arriving.ifPresent(InboundRequest::answered);
                super.close(status, trailers);
                ended.accept(status.getCode());
            }
        };
        var context = Context.current().withValue(RequestOrigin.KEY, origin);
        return new SimpleForwardingServerCallListener<>(Contexts.interceptCall(context, answering, headers, next)) {
            @Override
            public void onCancel() {
                ended.accept(Status.Code.CANCELLED);
                super.onCancel();
            }

            // Treats a completion that the service did not cause as a cancellation. gRPC itself closes a call with an
            // unreadable message, and then reports a normal completion. The stream and its group member would otherwise
            // outlive the client.
            @Override
            public void onComplete() {
                if (answering.closed) {
                    super.onComplete();
                } else {
                    ended.accept(Status.Code.UNKNOWN);
                    super.onCancel();
                }
            }
        };
    }
}
