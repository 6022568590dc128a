package io.weirlog.server.peer;

import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.netty.channel.ChannelOption;
import io.weirlog.internal.v1.BrokerServiceGrpc;
import io.weirlog.metadata.image.Endpoint;
import io.weirlog.server.tls.NodeTls;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/// One connection to each other node that is talked to. Thread-safe.
public final class NodeConnections implements AutoCloseable {
    static final int MESSAGE_BYTES_MAX = 16 << 20;

    /// A node that has moved leaves an address at which nobody answers, and its name is looked up again only after
    /// that.
    private static final Duration CONNECT_MAX = Duration.ofSeconds(5);

    private static final Duration KEEP_ALIVE_TIME = Duration.ofSeconds(10);
    private static final Duration KEEP_ALIVE_TIMEOUT = Duration.ofSeconds(5);
    private static final Duration CLOSE_WAIT_MAX = Duration.ofSeconds(2);

    private final NodeTls tls;
    private final Executor executor;
    private final Map<Endpoint, ManagedChannel> channels = new ConcurrentHashMap<>();
    private volatile boolean closed;

    /// @param executor runs what answers call back
    public NodeConnections(NodeTls tls, Executor executor) {
        this.tls = tls;
        this.executor = executor;
    }

    public ManagedChannel channel(Endpoint node) {
        if (closed) {
            throw new IllegalStateException("the node's connections are closed");
        }
        return channels.computeIfAbsent(node, this::open);
    }

    private ManagedChannel open(Endpoint node) {
        return tls.channel(node)
                .userAgent("weirlog-node")
                .executor(executor)
                .maxInboundMessageSize(MESSAGE_BYTES_MAX)
                .withOption(ChannelOption.CONNECT_TIMEOUT_MILLIS, (int) CONNECT_MAX.toMillis())
                .keepAliveTime(KEEP_ALIVE_TIME.toMillis(), TimeUnit.MILLISECONDS)
                .keepAliveTimeout(KEEP_ALIVE_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
                // Whether a call may be repeated is decided by its caller.
                .disableRetry()
                .intercept(new IdleRaceRetry(), new MisdirectedCalls(() -> connectAnew(node)))
                .build();
    }

    /// Another node answers there: the next call looks the name up again.
    public void connectAnew(Endpoint node) {
        var channel = channels.get(node);
        if (channel != null) {
            channel.enterIdle();
        }
    }

    /// For a call to a broker that is in service. If an earlier call could not reach it, as while it started, this
    /// one waits for a new connection instead of failing like the last.
    public BrokerServiceGrpc.BrokerServiceBlockingStub brokerService(Endpoint broker, Duration waitMax) {
        var channel = channel(broker);
        channel.resetConnectBackoff();
        return BrokerServiceGrpc.newBlockingStub(channel)
                .withWaitForReady()
                .withDeadlineAfter(waitMax.toMillis(), TimeUnit.MILLISECONDS);
    }

    /// The next call tries at once to connect again. Without this it would fail like the last one for as long as
    /// gRPC's own growing delay lasts, and once more while the new connection is being made.
    public void retryNow(Endpoint node) {
        var channel = channels.get(node);
        if (channel != null && channel.getState(false) == ConnectivityState.TRANSIENT_FAILURE) {
            channel.enterIdle();
        }
    }

    @Override
    public void close() {
        closed = true;
        channels.values().forEach(ManagedChannel::shutdownNow);
        long deadlineNanos = System.nanoTime() + CLOSE_WAIT_MAX.toNanos();
        try {
            for (var channel : channels.values()) {
                channel.awaitTermination(Math.max(0, deadlineNanos - System.nanoTime()), TimeUnit.NANOSECONDS);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
