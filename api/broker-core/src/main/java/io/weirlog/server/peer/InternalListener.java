package io.weirlog.server.peer;

import io.grpc.BindableService;
import io.grpc.HandlerRegistry;
import io.grpc.Metadata;
import io.grpc.Server;
import io.grpc.ServerCall;
import io.grpc.ServerCallExecutorSupplier;
import io.grpc.ServerCredentials;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import io.grpc.netty.NettyServerBuilder;
import io.netty.channel.Channel;
import io.weirlog.internal.v1.ControllerServiceGrpc;
import io.weirlog.internal.v1.LinkServiceGrpc;
import io.weirlog.internal.v1.ReplicationServiceGrpc;
import io.weirlog.memory.FixedPool;
import io.weirlog.server.network.InboundRequestLimiter;
import io.weirlog.server.network.RequestDecoder;
import io.weirlog.server.tls.RawStreams;
import io.weirlog.v1.ProducerServiceGrpc;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/// The port for other nodes.
public final class InternalListener implements AutoCloseable {
    private static final int METADATA_BYTES_MAX = 16 * 1024;
    private static final long CLOSE_WAIT_SECONDS = 2;
    /// The keepalive interval. A paused or crashed node reads nothing, and unsent messages would fill the memory,
    /// because a leader sends every change of its watermarks.
    private static final long CALLER_ASKED_AFTER_SECONDS = 5;

    private static final long CALLER_ANSWER_SECONDS_MAX = 5;
    /// The allowance for a node's own calls: heartbeats, metadata and replication.
    private static final int OWN_CALLS_MAX = 1_000;

    private final Server server;
    private final RawStreams streams;
    private final LaterServices later = new LaterServices();
    private final RequestDecoder readable = new RequestDecoder(FixedPool.HEAP_BYTES);

    /// The services that are added after the port has opened.
    private static final class LaterServices extends HandlerRegistry {
        private final Map<String, ServerMethodDefinition<?, ?>> methods = new ConcurrentHashMap<>();

        @Override
        public @Nullable ServerMethodDefinition<?, ?> lookupMethod(String name, @Nullable String authority) {
            return methods.get(name);
        }
    }

    /// @param limiter limits inbound requests, provided that `security` shows it the connections
    /// @param streams get the connections that do not speak HTTP/2
    /// @param messageBytesMax the largest message that another node may send
    /// @param relayedCallsMax calls of clients that another node may pass on at the same time
    public InternalListener(
            InetSocketAddress address,
            ServerCredentials security,
            InboundRequestLimiter limiter,
            RawStreams streams,
            List<BindableService> services,
            Executor executor,
            int messageBytesMax,
            int relayedCallsMax)
            throws IOException {
        this.streams = streams;
        var builder = NettyServerBuilder.forAddress(address, security)
                .directExecutor()
                .callExecutor(new ByService(executor))
                .addStreamTracerFactory(limiter)
                .maxConcurrentCallsPerConnection(relayedCallsMax + OWN_CALLS_MAX)
                .maxInboundMessageSize(Math.max(NodeConnections.MESSAGE_BYTES_MAX, messageBytesMax))
                .maxInboundMetadataSize(METADATA_BYTES_MAX)
                .permitKeepAliveTime(5, TimeUnit.SECONDS)
                .permitKeepAliveWithoutCalls(true)
                .keepAliveTime(CALLER_ASKED_AFTER_SECONDS, TimeUnit.SECONDS)
                .keepAliveTimeout(CALLER_ANSWER_SECONDS_MAX, TimeUnit.SECONDS)
                .fallbackHandlerRegistry(later);
        services.forEach(service -> builder.addService(readable.guarded(service.bindService())));
        server = builder.build().start();
    }

    /// Runs replication, appends, heartbeats and probes on the network threads. They only pass messages on. This saves
    /// one thread handoff per batch, and heartbeats and probes never wait behind the work of clients.
    private record ByService(Executor others) implements ServerCallExecutorSupplier {
        @Override
        public <Q, R> @Nullable Executor getExecutor(ServerCall<Q, R> call, Metadata metadata) {
            var service = call.getMethodDescriptor().getServiceName();
            return ReplicationServiceGrpc.SERVICE_NAME.equals(service)
                            || LinkServiceGrpc.SERVICE_NAME.equals(service)
                            || ProducerServiceGrpc.SERVICE_NAME.equals(service)
                            || ControllerServiceGrpc.getHeartbeatMethod()
                                    .getFullMethodName()
                                    .equals(call.getMethodDescriptor().getFullMethodName())
                    ? null
                    : others;
        }
    }

    /// Adds a service to the open port.
    public void add(ServerServiceDefinition service) {
        for (var method : readable.guarded(service).getMethods()) {
            later.methods.put(method.getMethodDescriptor().getFullMethodName(), method);
        }
    }

    /// @param followers receives each new connection that is not HTTP/2, with the bytes already read from it
    public void serve(BiConsumer<Channel, Object> followers) {
        streams.serve(followers);
    }

    public int port() {
        return server.getPort();
    }

    @Override
    public void close() {
        server.shutdownNow();
        try {
            server.awaitTermination(CLOSE_WAIT_SECONDS, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
