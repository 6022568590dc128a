package io.weirlog.server.peer;

import io.grpc.Channel;
import io.grpc.ClientInterceptor;
import io.grpc.ClientInterceptors;
import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.netty.channel.ChannelOption;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollChannelOption;
import io.weirlog.common.BrokerId;
import io.weirlog.internal.v1.BrokerServiceGrpc;
import io.weirlog.metadata.MetadataFeed;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.metadata.MetadataListener;
import io.weirlog.metadata.command.MetadataEvent;
import io.weirlog.metadata.image.BrokerImage;
import io.weirlog.metadata.image.Endpoint;
import io.weirlog.server.ListenerNames;
import io.weirlog.server.tls.NodeTls;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Keeps one connection to each node that this node calls. When the cluster fences a broker, the calls to it end at
/// once, as if its process had been killed. A silent connection gets a successor ([#replaceSilent]). Thread-safe.
public final class NodeConnections implements AutoCloseable {
    static final int MESSAGE_BYTES_MAX = 16 << 20;

    /// The longest connect timeout. A moved node's old address does not respond, and its name is resolved again only
    /// after the timeout.
    private static final Duration CONNECT_MAX = Duration.ofSeconds(5);

    /// The interval of TCP's own keepalive. A replaced connection has no probes, but may still carry waiting streams.
    private static final int TCP_KEEP_ALIVE_SECONDS = 1;

    private static final Duration KEEP_ALIVE_TIME = Duration.ofSeconds(10);
    private static final Duration KEEP_ALIVE_TIMEOUT_MAX = Duration.ofSeconds(5);
    private static final Duration CLOSE_WAIT_MAX = Duration.ofSeconds(2);

    private final NodeTls tls;
    private final Executor executor;
    private final int unacknowledgedMillisMax;
    private final int connectMillisMax;
    private final Map<Endpoint, Peer> peers = new ConcurrentHashMap<>();
    private final AtomicLong generations = new AtomicLong();
    private final PendingCalls pending = new PendingCalls();
    private volatile Supplier<MetadataImage> metadata = () -> MetadataImage.EMPTY;
    private volatile Set<BrokerId> givenUp = Set.of();
    private volatile boolean closed;

    private final class Peer {
        final CallErrors errors;
        final SignsOfLife signs = new SignsOfLife();
        final AtomicLong successors = new AtomicLong();
        final ManagedChannel channel;
        volatile long generation = generations.incrementAndGet();

        Peer(Endpoint node) {
            errors = new CallErrors(node, this::connectAnew);
            channel = open(node, errors, signs);
        }

        void connectAnew() {
            channel.enterIdle();
            generation = generations.incrementAndGet();
        }
    }

    /// Opens connections with the longest timeouts, for calls that no client waits for.
    ///
    /// @param executor runs response callbacks
    public NodeConnections(NodeTls tls, Executor executor) {
        this(tls, executor, Integer.MAX_VALUE);
    }

    /// @param brokenMillis Linux closes a connection whose packets the other host has not acknowledged for this long.
    ///     A host behind a narrow link acknowledges them. So does that of a paused process, while it has room
    public NodeConnections(NodeTls tls, Executor executor, long brokenMillis) {
        this.unacknowledgedMillisMax = (int) Math.min(brokenMillis, KEEP_ALIVE_TIMEOUT_MAX.toMillis());
        // A longer timeout would let TCP pause for seconds between its attempts.
        this.connectMillisMax = (int) Math.min(brokenMillis * 4 / 5, CONNECT_MAX.toMillis());
        this.tls = tls;
        this.executor = executor;
    }

    /// Follows the fencings and leader changes in the metadata, until the result is closed.
    public MetadataFeed.Subscription follow(MetadataFeed feed) {
        metadata = feed::image;
        return feed.subscribe(new Changes());
    }

    private final class Changes implements MetadataListener {
        private List<BrokerImage> inService = List.of();
        private Set<Endpoint> registered = Set.of();

        @Override
        public void onSnapshot(MetadataImage image) {
            // A fenced broker's connection may lead nowhere, and would delay the calls after the broker's return.
            inService.stream()
                    .filter(broker -> !isInService(broker, image))
                    .flatMap(broker -> Stream.ofNullable(broker.endpoints().get(ListenerNames.INTERNAL)))
                    .forEach(NodeConnections.this::connectAnew);
            inService =
                    image.brokers().stream().filter(broker -> !broker.fenced()).toList();
            forgetFormerAddresses(image);
            pending.check();
        }

        /// A broker may have another address after each start. Open calls end by themselves.
        private void forgetFormerAddresses(MetadataImage image) {
            var present = image.brokers().stream()
                    .flatMap(broker -> Stream.ofNullable(broker.endpoints().get(ListenerNames.INTERNAL)))
                    .collect(Collectors.toSet());
            for (var address : registered) {
                var former = present.contains(address) ? null : peers.remove(address);
                if (former != null) {
                    former.channel.shutdown();
                }
            }
            registered = present;
        }

        @Override
        public void onEvents(MetadataImage image, List<MetadataEvent> events) {
            if (events.stream().anyMatch(Changes::concernsCalls)) {
                onSnapshot(image);
            }
        }

        private static boolean concernsCalls(MetadataEvent event) {
            return event instanceof MetadataEvent.BrokerChanged
                    || event instanceof MetadataEvent.BrokerRegistered
                    || event instanceof MetadataEvent.BrokerUnregistered
                    || event instanceof MetadataEvent.PartitionChanged;
        }
    }

    /// Ends the calls of [#toBroker] to these brokers, and fails new ones at once, until another set is given.
    public void giveUp(Set<BrokerId> brokers) {
        if (!brokers.equals(givenUp)) {
            givenUp = Set.copyOf(brokers);
            pending.check();
        }
    }

    public boolean hasGivenUp(BrokerId broker) {
        return givenUp.contains(broker);
    }

    /// Returns whether this incarnation of the broker is in service.
    private static boolean isInService(BrokerImage broker, MetadataImage image) {
        return image.broker(broker.id())
                .filter(now -> !now.fenced() && now.epoch().equals(broker.epoch()))
                .isPresent();
    }

    /// Returns whether this incarnation of the broker has failed. A stopping broker asks for its fencing, and its last
    /// answers may arrive later than that news.
    private static boolean hasFailed(BrokerImage broker, MetadataImage image) {
        return image.broker(broker.id())
                .filter(now -> (!now.fenced() || now.draining()) && now.epoch().equals(broker.epoch()))
                .isEmpty();
    }

    /// Returns a channel for one request or stream, whose calls end when the broker is fenced without a drain. A node
    /// that is not in service now is called like any other, because a starting broker is asked for its logs.
    public Channel toBroker(BrokerId id, Endpoint address) {
        return toLeader(id, address, () -> true);
    }

    /// As [#toBroker], but the calls also end when the broker loses the partitions that they are about. It cannot say
    /// so itself if its link to this node is broken.
    ///
    /// @param leads whether the newest metadata still name this broker as the leader; must not block
    public Channel toLeader(BrokerId id, Endpoint address, BooleanSupplier leads) {
        var serving = metadata.get().broker(id).filter(broker -> !broker.fenced());
        return ClientInterceptors.intercept(channel(address), pending.until(() -> {
            if (serving.isPresent() && hasFailed(serving.get(), metadata.get())) {
                return Optional.of("broker " + id + " was fenced");
            }
            if (hasGivenUp(id)) {
                return Optional.of("the link to broker " + id + " is broken");
            }
            return leads.getAsBoolean() ? Optional.empty() : Optional.of("broker " + id + " is no longer the leader");
        }));
    }

    /// Returns a channel whose calls do not depend on the metadata, as heartbeats and the controllers' own calls need.
    public ManagedChannel channel(Endpoint node) {
        if (closed) {
            throw new IllegalStateException("the node's connections are closed");
        }
        return peers.computeIfAbsent(node, Peer::new).channel;
    }

    private ManagedChannel open(Endpoint node, ClientInterceptor... watchers) {
        var builder = tls.channel(node);
        if (Epoll.isAvailable()) {
            builder.withOption(EpollChannelOption.TCP_KEEPIDLE, TCP_KEEP_ALIVE_SECONDS)
                    .withOption(EpollChannelOption.TCP_KEEPINTVL, TCP_KEEP_ALIVE_SECONDS);
        }
        return builder.userAgent("weirlog-node")
                .executor(executor)
                .maxInboundMessageSize(MESSAGE_BYTES_MAX)
                .withOption(ChannelOption.CONNECT_TIMEOUT_MILLIS, connectMillisMax)
                .keepAliveTime(KEEP_ALIVE_TIME.toMillis(), TimeUnit.MILLISECONDS)
                // gRPC makes this the socket's TCP_USER_TIMEOUT, and overwrites a channel option of that name.
                .keepAliveTimeout(unacknowledgedMillisMax, TimeUnit.MILLISECONDS)
                // Whether a call may be repeated is decided by its caller.
                .disableRetry()
                .intercept(new IdleRaceRetry())
                .intercept(watchers)
                .build();
    }

    private Optional<Peer> peer(Endpoint node) {
        return Optional.ofNullable(peers.get(node));
    }

    /// Returns a number that changes whenever the connection to the node is replaced on purpose.
    long generation(Endpoint node) {
        return peer(node).map(peer -> peer.generation).orElse(0L);
    }

    /// Counts an answer on a lasting stream like a call that has succeeded.
    void heardFrom(Endpoint node) {
        peer(node).ifPresent(peer -> {
            peer.signs.note();
            peer.errors.clear();
        });
    }

    /// Returns the node's address with the last error of the calls to it.
    public Contact contact(BrokerId node, Endpoint address) {
        var error = peer(address).flatMap(peer -> peer.errors.last());
        return new Contact(node, address.toString(), error.orElse("no call has failed"));
    }

    /// Drops a connection that leads to the wrong node, so that the next call resolves the name again.
    public void connectAnew(Endpoint node) {
        peer(node).ifPresent(Peer::connectAnew);
    }

    /// Gives a connection whose probe or heartbeat has waited too long a successor, which takes all new calls. A
    /// firewall may have forgotten the connection, or TCP may be waiting ever longer to repeat a lost packet.
    ///
    /// Open calls stay, because the other node may only be slow. The old connection closes with its last call,
    /// when its packets stay unacknowledged, or by its keepalive. A connection that is still being established is
    /// kept, so that a slow handshake can finish. So is one with [SignsOfLife].
    public void replaceSilent(Endpoint node) {
        var peer = peers.get(node);
        if (peer != null && peer.channel.getState(false) == ConnectivityState.READY && !peer.signs.areRecent()) {
            peer.connectAnew();
            peer.successors.incrementAndGet();
        }
    }

    /// Returns how often [#replaceSilent] has replaced the connection to the node.
    public long successors(Endpoint node) {
        return peer(node).map(peer -> peer.successors.get()).orElse(0L);
    }

    /// Returns a stub for an unfenced broker. If an earlier call could not connect, for example during the broker's
    /// start, the stub waits for a new connection instead of failing fast.
    public BrokerServiceGrpc.BrokerServiceBlockingStub brokerService(BrokerId id, Endpoint address, Duration waitMax) {
        return leaderService(id, address, () -> true, waitMax);
    }

    /// As [#brokerService], over a channel of [#toLeader].
    BrokerServiceGrpc.BrokerServiceBlockingStub leaderService(
            BrokerId id, Endpoint address, BooleanSupplier leads, Duration waitMax) {
        channel(address).resetConnectBackoff();
        return BrokerServiceGrpc.newBlockingStub(toLeader(id, address, leads))
                .withWaitForReady()
                .withDeadlineAfter(waitMax.toMillis(), TimeUnit.MILLISECONDS);
    }

    /// Makes the next call reconnect at once. Otherwise calls would fail throughout gRPC's reconnect backoff, and again
    /// while the new connection is being established.
    public void retryNow(Endpoint node) {
        peer(node)
                .filter(peer -> peer.channel.getState(false) == ConnectivityState.TRANSIENT_FAILURE)
                .ifPresent(Peer::connectAnew);
    }

    @Override
    public void close() {
        closed = true;
        peers.values().forEach(peer -> peer.channel.shutdownNow());
        long deadlineNanos = System.nanoTime() + CLOSE_WAIT_MAX.toNanos();
        try {
            for (var peer : peers.values()) {
                peer.channel.awaitTermination(Math.max(0, deadlineNanos - System.nanoTime()), TimeUnit.NANOSECONDS);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
