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

/// Keeps one connection to each node that this node calls. Thread-safe.
public final class NodeConnections implements AutoCloseable {
    static final int MESSAGE_BYTES_MAX = 16 << 20;

    /// The connect timeout. A moved node's old address does not respond, and its name is resolved again only after the
    /// timeout.
    private static final Duration CONNECT_MAX = Duration.ofSeconds(5);

    private static final Duration KEEP_ALIVE_TIME = Duration.ofSeconds(10);
    private static final Duration KEEP_ALIVE_TIMEOUT = Duration.ofSeconds(5);
    private static final Duration CLOSE_WAIT_MAX = Duration.ofSeconds(2);

    private final NodeTls tls;
    private final Executor executor;
    private final Map<Endpoint, ManagedChannel> channels = new ConcurrentHashMap<>();
    private volatile boolean closed;

    /// @param executor runs response callbacks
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

    /// Drops a connection that leads to the wrong node, so that the next call resolves the name again.
    public void connectAnew(Endpoint node) {
        var channel = channels.get(node);
        if (channel != null) {
            channel.enterIdle();
        }
    }

    /// Returns a stub for an unfenced broker. If an earlier call could not connect, for example during the broker's
    /// start, the stub waits for a new connection instead of failing fast.
    public BrokerServiceGrpc.BrokerServiceBlockingStub brokerService(Endpoint broker, Duration waitMax) {
        var channel = channel(broker);
        channel.resetConnectBackoff();
        return BrokerServiceGrpc.newBlockingStub(channel)
                .withWaitForReady()
                .withDeadlineAfter(waitMax.toMillis(), TimeUnit.MILLISECONDS);
    }

    /// Makes the next call reconnect at once. Otherwise calls would fail throughout gRPC's reconnect backoff, and again
    /// while the new connection is being established.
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
