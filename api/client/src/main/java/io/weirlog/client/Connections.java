package io.weirlog.client;

import io.grpc.CallOptions;
import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.MetadataUtils;
import io.grpc.stub.StreamObserver;
import io.netty.channel.ChannelOption;
import io.netty.channel.WriteBufferWaterMark;
import io.weirlog.v1.ClusterServiceGrpc;
import io.weirlog.v1.DescribeClusterRequest;
import io.weirlog.v1.DescribeClusterResponse;
import io.weirlog.v1.Problem;
import java.time.Duration;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Keeps one HTTP/2 connection to each broker in use. Thread-safe.
final class Connections implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Connections.class);
    /// The write buffer holds a few batches, because a smaller one would split each batch into several writes.
    private static final WriteBufferWaterMark WRITE_BUFFER = new WriteBufferWaterMark(256 * 1024, 1024 * 1024);
    private static final Duration KEEP_ALIVE_TIME = Duration.ofSeconds(30);
    private static final Duration KEEP_ALIVE_TIMEOUT = Duration.ofSeconds(10);
    private static final Duration IDLE_TIMEOUT = Duration.ofMinutes(5);
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(5);
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(5);
    private static final Duration LEARN_TIMEOUT = Duration.ofSeconds(5);

    private final ClientConfig config;
    private static final Metadata.Key<String> CLIENT_ID =
            Metadata.Key.of("weirlog-client-id", Metadata.ASCII_STRING_MARSHALLER);

    private final ConcurrentMap<Address, ManagedChannel> channels = new ConcurrentHashMap<>();
    private final AvoidedAddresses avoided = new AvoidedAddresses();
    private final ClusterIdentity identity;
    private final Counters counters = new Counters();
    private final KnownBrokers brokers;
    private final CountDownLatch closed = new CountDownLatch(1);

    Connections(ClientConfig config) {
        this.config = config;
        this.identity = new ClusterIdentity(config.sameCluster());
        this.brokers = new KnownBrokers(config.bootstrap());
    }

    ClientConfig config() {
        return config;
    }

    ClusterIdentity cluster() {
        return identity;
    }

    Counters counters() {
        return counters;
    }

    /// Returns the broker to use for requests that any broker can serve.
    Address any() {
        return brokers.current();
    }

    /// Returns a random bootstrap address, so that clients with the same list spread over its brokers.
    Address random() {
        var address = config.bootstrap()
                .get(ThreadLocalRandom.current().nextInt(config.bootstrap().size()));
        return isWorthTrying(address) ? address : any();
    }

    /// Returns whether a connection to the broker is open. Otherwise begins to connect, or marks it as unreachable.
    boolean connect(Address address) {
        var channel = channel(address);
        var state = channel.getState(true);
        if (state == ConnectivityState.TRANSIENT_FAILURE) {
            unreachable(address, channel);
        }
        return state == ConnectivityState.READY;
    }

    /// Returns the number of brokers from which [#any] chooses.
    int brokerCount() {
        return brokers.count();
    }

    ManagedChannel channel(Address address) {
        if (isClosed()) {
            throw new IllegalStateException("the client is closed");
        }
        return channels.computeIfAbsent(address, this::open);
    }

    private ManagedChannel open(Address address) {
        return config.tls()
                .map(secure -> secure.to(address))
                .orElseGet(() -> TunedNegotiator.plaintext(address.channel()))
                .withOption(ChannelOption.CONNECT_TIMEOUT_MILLIS, (int) CONNECT_TIMEOUT.toMillis())
                .withOption(ChannelOption.WRITE_BUFFER_WATER_MARK, WRITE_BUFFER)
                .userAgent("weirlog-java")
                .intercept(new EndedCallGuard())
                .intercept(
                        new ClusterGuard(identity, address, config.bootstrap().contains(address)))
                .intercept(MetadataUtils.newAttachHeadersInterceptor(name()))
                .maxInboundMessageSize(config.maxMessageBytes())
                .flowControlWindow(ConnectionWindow.BYTES_MIN)
                .keepAliveTime(KEEP_ALIVE_TIME.toNanos(), TimeUnit.NANOSECONDS)
                .keepAliveTimeout(KEEP_ALIVE_TIMEOUT.toNanos(), TimeUnit.NANOSECONDS)
                .idleTimeout(IDLE_TIMEOUT.toNanos(), TimeUnit.NANOSECONDS)
                // Callbacks only enqueue messages, which costs less than a thread hop.
                .directExecutor()
                // This client has its own retry policy, and gRPC's retries would buffer every message.
                .disableRetry()
                .intercept(config.login().map(login -> login.perChannel().get()).stream()
                        .toList())
                .build();
    }

    /// Returns the client id header, which quotas use. It is omitted unless the id is printable ASCII. A stream's first
    /// message also carries the id, without that restriction.
    private Metadata name() {
        var headers = new Metadata();
        if (config.clientId().chars().allMatch(c -> c >= ' ' && c <= '~')) {
            headers.put(CLIENT_ID, config.clientId());
        }
        return headers;
    }

    /// Takes the failure of a whole call or stream, and leaves the broker if another one may do better.
    void failed(Address address, ManagedChannel channel, Problem problem) {
        if (RetryPolicy.isConnectionLoss(problem)) {
            unreachable(address, channel);
        } else if (RetryPolicy.isOutOfService(problem)) {
            // The retries of a client that waits for a whole cluster's start must not prolong the avoidance.
            if (avoided.isWorthTrying(address, System.nanoTime())) {
                avoided.failed(address, System.nanoTime());
            }
            lookElsewhere(address);
            // A new connection to the same address may reach another broker.
            discard(address, channel);
        } else if (RetryPolicy.mayBeLocal(problem)) {
            brokers.refused(address);
        }
    }

    /// Marks a broker as unreachable or stopping, so that others are tried first. Discards the channel, so that the
    /// next attempt skips gRPC's reconnect backoff. Calls in progress continue.
    void unreachable(Address address, ManagedChannel channel) {
        avoid(address);
        discard(address, channel);
    }

    private void discard(Address address, ManagedChannel channel) {
        if (channels.remove(address, channel)) {
            channel.shutdown();
        }
    }

    /// Makes requests prefer other brokers for a while.
    void avoid(Address address) {
        avoided.failed(address, System.nanoTime());
        lookElsewhere(address);
    }

    /// Switches requests that any broker can serve away from this one, which may be hanging.
    void lookElsewhere(Address address) {
        brokers.next(address);
    }

    /// Records that a broker responded. Periodically fetches the broker list from it, for failover.
    void reached(Address address) {
        avoided.reached(address);
        if (!config.bootstrapOnly() && brokers.takeDue(System.nanoTime()) && !isClosed()) {
            var call = channel(address)
                    .newCall(
                            ClusterServiceGrpc.getDescribeClusterMethod(),
                            CallOptions.DEFAULT.withDeadlineAfter(LEARN_TIMEOUT.toNanos(), TimeUnit.NANOSECONDS));
            ClientCalls.asyncUnaryCall(call, DescribeClusterRequest.getDefaultInstance(), new Learner());
        }
    }

    private final class Learner implements StreamObserver<DescribeClusterResponse> {
        @Override
        public void onNext(DescribeClusterResponse cluster) {
            brokers.learn(cluster.getBrokersList().stream()
                    .flatMap(broker -> Address.tryParse(broker.getAddress()).stream())
                    .toList());
        }

        @Override
        public void onError(Throwable failure) {
            LOG.debug("the cluster's brokers are not known yet", failure);
        }

        @Override
        public void onCompleted() {
            // onNext has handled the only response.
        }
    }

    /// Returns false for a learned address that the options forbid, or that has recently led to another cluster.
    boolean mayUse(Address address) {
        return config.bootstrapOnly() ? config.bootstrap().contains(address) : !identity.isForeign(address);
    }

    boolean isWorthTrying(Address address) {
        return mayUse(address) && avoided.isWorthTrying(address, System.nanoTime());
    }

    boolean isClosed() {
        return closed.getCount() == 0;
    }

    /// Sleeps until the time has passed or the client is closed.
    ///
    /// @throws IllegalStateException if the client was closed meanwhile
    void pause(long millis) throws InterruptedException {
        if (closed.await(millis, TimeUnit.MILLISECONDS)) {
            throw new IllegalStateException("the client is closed");
        }
    }

    @Override
    public void close() {
        closed.countDown();
        channels.values().forEach(ManagedChannel::shutdownNow);
        var deadlineNanos = System.nanoTime() + CLOSE_TIMEOUT.toNanos();
        try {
            for (var channel : channels.values()) {
                channel.awaitTermination(Math.max(0, deadlineNanos - System.nanoTime()), TimeUnit.NANOSECONDS);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
