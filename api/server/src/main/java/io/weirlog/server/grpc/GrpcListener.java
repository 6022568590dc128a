package io.weirlog.server.grpc;

import io.grpc.BindableService;
import io.grpc.Channel;
import io.grpc.Metadata;
import io.grpc.Server;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerCredentials;
import io.grpc.ServerInterceptor;
import io.grpc.ServerInterceptors;
import io.grpc.ServerServiceDefinition;
import io.grpc.ServerTransportFilter;
import io.grpc.health.v1.HealthCheckResponse.ServingStatus;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.protobuf.services.HealthStatusManager;
import io.grpc.protobuf.services.ProtoReflectionService;
import io.grpc.protobuf.services.ProtoReflectionServiceV1;
import io.weirlog.server.ServerProblems;
import io.weirlog.server.config.NodeConfig;
import io.weirlog.server.listener.ClientListener;
import io.weirlog.server.network.ClientThreads;
import io.weirlog.server.network.InboundRequestLimiter;
import io.weirlog.server.network.OutboundMessage;
import io.weirlog.server.network.ReceiveWindows;
import io.weirlog.server.network.RepeatRule;
import io.weirlog.server.network.RequestDecoder;
import io.weirlog.server.request.ServiceBuilder;
import io.weirlog.v1.Problem;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/// The client port: gRPC with health checks and reflection, all behind the same limits.
public final class GrpcListener implements ClientListener {
    private static final int METADATA_BYTES_MAX = 16 * 1024;
    /// Room in a message for everything that is not the batch.
    private static final int ENVELOPE_BYTES = 64 * 1024;

    /// A connection may open this many calls beyond its address's limit, so that they are refused with a reason. The
    /// client queues any further calls until others end.
    private static final int REFUSED_CALLS_MAX = 100;
    /// Limits calls that are cancelled right after they start. They cost work but count against no other limit.
    private static final int CANCELLED_CALLS_MAX = 20_000;

    private static final int CANCELLED_CALLS_SECONDS = 10;

    private final Server server;
    private final LocalCalls local;
    private final HealthStatusManager health = new HealthStatusManager();
    private final ShutdownInterceptor endless = new ShutdownInterceptor();
    private final OpenStreams streams;
    private volatile boolean serving;
    private volatile Early early = new Early(Set.of(), ServerProblems.starting());

    /// What the port does until it serves.
    private record Early(Set<String> methods, Problem refusal) {}

    /// @param limiter limits inbound requests, if `security` gives it access to the connections
    /// @param filters give each connection the state that its calls share
    /// @param guards interceptors for every call; the last one runs first
    /// @param streams the services' open streams, including those that other brokers forward
    public GrpcListener(
            InetSocketAddress address,
            ServerCredentials security,
            InboundRequestLimiter limiter,
            RequestDecoder readable,
            NodeConfig.Limits limits,
            List<ServerTransportFilter> filters,
            List<ServerInterceptor> guards,
            List<ServerServiceDefinition> services,
            OpenStreams streams,
            ClientThreads threads,
            Executor executor)
            throws IOException {
        this.streams = streams;
        // The answer to a ping gets most of the time, because a slow link must first deliver the data ahead of it.
        // gRPC pings no sooner than after 10 s, which lengthens every timeout below 30 s.
        var silenceMillis = limits.clients().silenceMax().toMillis();
        var builder = threads.serve(NettyServerBuilder.forAddress(address, security))
                // gRPC finds the method and cancels the context on this executor, so context listeners must not block.
                .directExecutor()
                .callExecutor(new ByMethod(executor))
                .intercept(new RepeatRule())
                .intercept(OutboundMessage.interceptor())
                .addStreamTracerFactory(limiter)
                .maxConcurrentCallsPerConnection(limits.clients().callsPerAddressMax() + REFUSED_CALLS_MAX)
                .maxRstFramesPerWindow(CANCELLED_CALLS_MAX, CANCELLED_CALLS_SECONDS)
                .maxInboundMessageSize(limits.maxRequestBytes() + ENVELOPE_BYTES)
                .maxInboundMetadataSize(METADATA_BYTES_MAX)
                .flowControlWindow(ReceiveWindows.BYTES_MIN)
                .permitKeepAliveTime(10, TimeUnit.SECONDS)
                .permitKeepAliveWithoutCalls(true)
                .keepAliveTime(silenceMillis / 3, TimeUnit.MILLISECONDS)
                .keepAliveTimeout(silenceMillis - silenceMillis / 3, TimeUnit.MILLISECONDS);
        filters.forEach(builder::addTransportFilter);
        for (var service :
                List.of(health.getHealthService(), ProtoReflectionServiceV1.newInstance(), olderReflection())) {
            var ending = ServerInterceptors.intercept(readable.guarded(service.bindService()), endless);
            builder.addService(ServerInterceptors.intercept(ending, guards));
        }
        var gated = services.stream()
                .map(readable::guarded)
                .map(service -> ServerInterceptors.intercept(service, guards))
                .map(service -> ServerInterceptors.intercept(service, new Gate()))
                .toList();
        gated.forEach(builder::addService);
        server = builder.build().start();
        local = new LocalCalls(gated, executor);
        health.setStatus(HealthStatusManager.SERVICE_NAME_ALL_SERVICES, ServingStatus.NOT_SERVING);
    }

    /// Returns the reflection service under its former name, the only one that older tools know.
    @SuppressWarnings("deprecation")
    private static BindableService olderReflection() {
        return ProtoReflectionService.newInstance();
    }

    /// Starts accepting calls. Until then the port is bound, but service calls fail with a retryable error.
    @Override
    public void serve() {
        serving = true;
        health.setStatus(HealthStatusManager.SERVICE_NAME_ALL_SERVICES, ServingStatus.SERVING);
    }

    /// Accepts the calls of these methods before [#serve], and answers the others with `refusal`.
    public void serveOnly(Set<String> methods, Problem refusal) {
        early = new Early(methods, refusal);
    }

    /// Turns calls away while the node is starting.
    private final class Gate implements ServerInterceptor {
        @Override
        public <Q, R> ServerCall.Listener<Q> interceptCall(
                ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
            var now = early;
            if (serving || now.methods().contains(call.getMethodDescriptor().getFullMethodName())) {
                return next.startCall(call, headers);
            }
            return ServiceBuilder.refuse(call, now.refusal());
        }
    }

    /// Returns an in-process channel to the same services.
    public Channel local() {
        return local.channel();
    }

    @Override
    public int port() {
        return server.getPort();
    }

    @Override
    public void drain(Duration grace) {
        streams.drain(grace);
        takeNothingNew();
    }

    private void takeNothingNew() {
        if (!server.isShutdown()) {
            health.enterTerminalState();
            endless.close();
            server.shutdown();
        }
    }

    @Override
    public void close(Duration grace) {
        long deadlineNanos = System.nanoTime() + grace.toNanos();
        takeNothingNew();
        local.close();
        try {
            if (!server.awaitTermination(grace.toMillis(), TimeUnit.MILLISECONDS)) {
                server.shutdownNow();
                server.awaitTermination(5, TimeUnit.SECONDS);
            }
            // This listener closes last, so the wait also covers the calls of other protocols.
            // It gets only a part of the grace, because it is in vain if no coordinator is left.
            streams.awaitUnfinished(Math.min(deadlineNanos - System.nanoTime(), grace.toNanos() / 3));
        } catch (InterruptedException e) {
            server.shutdownNow();
            Thread.currentThread().interrupt();
        }
    }
}
