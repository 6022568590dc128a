package io.weirlog.client;

import io.grpc.CallOptions;
import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.netty.NettyChannelBuilder;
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
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/// Keeps one HTTP/2 connection to each broker in use, and chooses the brokers that [BrokerWatcher] has no verdict
/// against. Thread-safe.
final class Connections implements AutoCloseable {
    private static final DeferredLog LOG = new DeferredLog(Connections.class);
    /// The write buffer holds a few batches, because a smaller one would split each batch into several writes.
    private static final WriteBufferWaterMark WRITE_BUFFER = new WriteBufferWaterMark(256 * 1024, 1024 * 1024);
    private static final Duration KEEP_ALIVE_TIME = Duration.ofSeconds(30);
    private static final Duration KEEP_ALIVE_TIMEOUT = Duration.ofSeconds(10);
    private static final Duration IDLE_TIMEOUT = Duration.ofMinutes(5);
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(5);
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(5);
    private static final Duration LEARN_TIMEOUT = Duration.ofSeconds(5);

    /// A former site gets this long to answer the calls in flight, so that their outcomes are known.
    private static final long LEAVE_MILLIS = 3_000;

    private final ClientConfig config;
    private static final Metadata.Key<String> CLIENT_ID =
            Metadata.Key.of("weirlog-client-id", Metadata.ASCII_STRING_MARSHALLER);
    private static final Metadata.Key<String> REHEARSAL =
            Metadata.Key.of("weirlog-rehearsal", Metadata.ASCII_STRING_MARSHALLER);

    private final ConcurrentMap<Address, Connection> channels = new ConcurrentHashMap<>();
    /// The discarded connections, whose calls may still be open.
    private final Set<Connection> discarded = ConcurrentHashMap.newKeySet();

    /// The spare connections to addresses that have no other. The first call at such an address takes its spare over,
    /// because a broker's limits may allow this client only one connection.
    private final ConcurrentMap<Address, Connection> offered = new ConcurrentHashMap<>();

    private final AvoidedAddresses avoided = AvoidedAddresses.unreachable();
    private final ClusterIdentity identity;
    private final Counters counters = new Counters();
    private final KnownBrokers brokers;
    private final SiteFollower sites;
    private final CountDownLatch closed = new CountDownLatch(1);
    private final BrokerWatcher watcher = new BrokerWatcher(this);
    private volatile Set<Address> fenced = Set.of();
    private volatile Set<Address> shunned = Set.of();

    Connections(ClientConfig config) {
        this.config = config;
        this.identity = new ClusterIdentity(config.sameCluster());
        this.brokers = new KnownBrokers(config.bootstrap(), this::isPassedOver);
        this.sites = new SiteFollower(this);
    }

    ClientConfig config() {
        return config;
    }

    ClusterIdentity cluster() {
        return identity;
    }

    SiteFollower sites() {
        return sites;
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
        return mayRelay(address) ? address : any();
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
        return connection(address);
    }

    Connection connection(Address address) {
        checkOpen();
        return channels.computeIfAbsent(address, this::open);
    }

    private Connection open(Address address) {
        var spare = offered.remove(address);
        return spare != null && spare.claim() ? spare : create(address, false);
    }

    private Connection create(Address address, boolean isSpare) {
        var site = sites.site();
        return new Connection(
                address, site, onSlowFrame -> build(address, site, onSlowFrame), isSpare, watcher::called);
    }

    /// Returns a new connection for a watch, which must [#release] it.
    Connection spare(Address address) {
        var spare = create(address, true);
        if (!channels.containsKey(address)) {
            offered.putIfAbsent(address, spare);
        }
        return spare;
    }

    /// Takes the end of a watch. A channel that has failed to connect refuses calls during gRPC's backoff, even if its
    /// broker is back. So a watch must not leave such a channel to later calls.
    void release(Connection connection) {
        offered.remove(connection.address(), connection);
        if (connection.claim()) {
            connection.shutdownNow();
            return;
        }
        var state = connection.getState(false);
        if (state != ConnectivityState.READY && !(state == ConnectivityState.CONNECTING && connection.hasCalls())) {
            discard(connection.address(), connection);
        }
    }

    /// Returns a new channel that sends no login and may lead to any cluster.
    ManagedChannel anonymous(Address address) {
        return transport(address, () -> {}).directExecutor().build();
    }

    private NettyChannelBuilder transport(Address address, Runnable onSlowFrame) {
        return config.tls()
                .map(secure -> secure.to(address, onSlowFrame))
                .orElseGet(() -> TunedNegotiator.plaintext(address.channel(), onSlowFrame))
                .withOption(ChannelOption.CONNECT_TIMEOUT_MILLIS, (int) CONNECT_TIMEOUT.toMillis())
                .withOption(ChannelOption.WRITE_BUFFER_WATER_MARK, WRITE_BUFFER)
                .userAgent("weirlog-java");
    }

    private ManagedChannel build(Address address, int site, Runnable onSlowFrame) {
        return transport(address, onSlowFrame)
                .intercept(new EndedCallGuard())
                .intercept(new SiteGuard(sites, config, address, site))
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
        if (config.rehearsal()) {
            headers.put(REHEARSAL, "true");
        }
        return headers;
    }

    /// Takes the failure of a whole call or stream, and leaves the broker if another one may do better.
    void failed(Address address, ManagedChannel channel, Problem problem) {
        if (isOfFormerSite(channel)) {
            discard(address, channel);
            return;
        }
        if (BrokerVerdict.SHUNNED.caused(problem)) {
            return; // The broker works, and may still lead partitions.
        }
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

    /// Makes the next call at this address use a new connection. Calls in progress continue.
    void discard(Address address, ManagedChannel channel) {
        if (channel instanceof Connection connection && channels.remove(address, connection)) {
            keepUntilClosed(connection.shutdown());
        }
    }

    /// Gives a connection's future calls to another connection to the same address.
    void replace(Connection former, Connection next) {
        var replaced = channels.put(former.address(), next);
        if (replaced != null) {
            replaced.replace();
            keepUntilClosed(replaced);
        }
        if (isClosed()) {
            next.shutdownNow();
        }
    }

    boolean isOfFormerSite(ManagedChannel channel) {
        return channel instanceof Connection connection && connection.site() != sites.site();
    }

    /// Chooses among the given addresses that do not lead to the other site.
    void chooseAgain() {
        var own = config.bootstrap().stream()
                .filter(address -> !sites.isElsewhere(address))
                .toList();
        brokers.give(own.isEmpty() ? config.bootstrap() : own);
    }

    void forgetBrokers() {
        config.bootstrap().forEach(avoided::reached);
        fenced = Set.of();
        shunned = Set.of();
        brokers.forget();
        chooseAgain();
    }

    /// Takes the connections to former sites out of use, and ends their remaining calls soon.
    void leaveFormerSites() {
        var former = all().stream().filter(this::isOfFormerSite).toList();
        for (var connection : former) {
            if (channels.remove(connection.address(), connection)) {
                keepUntilClosed(connection);
            }
        }
        CompletableFuture.delayedExecutor(LEAVE_MILLIS, TimeUnit.MILLISECONDS)
                .execute(() -> former.forEach(Connection::shutdownNow));
    }

    private void keepUntilClosed(Connection connection) {
        discarded.removeIf(other -> !other.hasCalls());
        discarded.add(connection);
    }

    Collection<Connection> inUse() {
        return channels.values();
    }

    /// Returns the connections that may have open calls.
    List<Connection> all() {
        return Stream.concat(channels.values().stream(), discarded.stream()).toList();
    }

    /// Takes the addresses of the brokers that are fenced, and of those that should not relay.
    void route(Set<Address> nowFenced, Set<Address> nowShunned) {
        fenced = nowFenced;
        shunned = nowShunned;
        var current = any();
        if (isPassedOver(current)) {
            lookElsewhere(current);
        }
    }

    private boolean isPassedOver(Address address) {
        return isFenced(address)
                || (shunned.contains(address) && known().stream().anyMatch(this::mayRelay));
    }

    boolean isFenced(Address address) {
        return fenced.contains(address);
    }

    /// Forgets the failures of a broker that is back in service.
    void forgive(Address address) {
        avoided.reached(address);
    }

    /// Returns the bootstrap addresses and the learned ones.
    List<Address> known() {
        return brokers.all();
    }

    /// Returns the address of each broker; empty while unknown.
    List<Address> advertised() {
        return brokers.advertised();
    }

    void learn(List<Address> advertised) {
        if (!config.bootstrapOnly() && !advertised.isEmpty()) {
            brokers.learn(advertised);
        }
    }

    /// Makes requests prefer other brokers for a while.
    void avoid(Address address) {
        avoided.failed(address, System.nanoTime());
        lookElsewhere(address);
    }

    /// Switches requests that any broker can serve away from this one, if there is no verdict against another.
    void lookElsewhere(Address address) {
        brokers.next(address);
    }

    /// Switches such requests away from a broker that may be hanging.
    void silent(Address address) {
        brokers.silent(address);
    }

    /// Records that a broker responded. Periodically fetches the broker list from it, for failover.
    void reached(Address address) {
        avoided.reached(address);
        if (!config.bootstrapOnly()
                && !sites.isElsewhere(address)
                && brokers.takeDue(System.nanoTime())
                && !isClosed()) {
            var call = channel(address)
                    .newCall(
                            ClusterServiceGrpc.getDescribeClusterMethod(),
                            CallOptions.DEFAULT.withDeadlineAfter(LEARN_TIMEOUT.toNanos(), TimeUnit.NANOSECONDS));
            ClientCalls.asyncUnaryCall(call, DescribeClusterRequest.getDefaultInstance(), new Learner());
        }
    }

    private final class Learner implements StreamObserver<DescribeClusterResponse> {
        private final int site = sites.site();

        @Override
        public void onNext(DescribeClusterResponse cluster) {
            if (site == sites.site()) {
                brokers.learn(cluster.getBrokersList().stream()
                        .flatMap(broker -> Address.tryParse(broker.getAddress()).stream())
                        .toList());
            }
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

    /// Returns false for the other site's addresses, and for a learned one that the options forbid or that has recently
    /// led to another cluster.
    boolean mayUse(Address address) {
        return !sites.isElsewhere(address)
                && (config.bootstrapOnly() ? config.bootstrap().contains(address) : !identity.isForeign(address));
    }

    boolean isWorthTrying(Address address) {
        return mayUse(address) && !isFenced(address) && avoided.isWorthTrying(address, System.nanoTime());
    }

    /// Returns whether the address is a good choice for a request that other brokers could serve too.
    boolean mayRelay(Address address) {
        return isWorthTrying(address) && !shunned.contains(address);
    }

    void checkOpen() {
        if (isClosed()) {
            throw new IllegalStateException("the client is closed");
        }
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
        watcher.wake();
        channels.values().forEach(ManagedChannel::shutdownNow);
        var deadlineNanos = System.nanoTime() + CLOSE_TIMEOUT.toNanos();
        try {
            for (var channel : channels.values()) {
                channel.awaitTermination(Math.max(0, deadlineNanos - System.nanoTime()), TimeUnit.NANOSECONDS);
            }
            DeferredLog.drain();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
