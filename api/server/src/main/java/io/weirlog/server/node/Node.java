package io.weirlog.server.node;

import io.grpc.BindableService;
import io.micrometer.core.instrument.Gauge;
import io.weirlog.common.BrokerId;
import io.weirlog.memory.FixedPool;
import io.weirlog.memory.HeapAccount;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.metadata.access.AccessToken;
import io.weirlog.metadata.image.Endpoint;
import io.weirlog.server.BuildInfo;
import io.weirlog.server.ListenerNames;
import io.weirlog.server.NodeStartException;
import io.weirlog.server.Timers;
import io.weirlog.server.config.AdvertisedHosts;
import io.weirlog.server.config.LiveConfig;
import io.weirlog.server.config.NodeConfig;
import io.weirlog.server.config.Role;
import io.weirlog.server.controller.OwnRoom;
import io.weirlog.server.grpc.auth.AccessControl;
import io.weirlog.server.http.Readiness;
import io.weirlog.server.listener.ClientPort;
import io.weirlog.server.memory.AccountMeters;
import io.weirlog.server.memory.MemoryPlan;
import io.weirlog.server.memory.Pool;
import io.weirlog.server.metrics.NodeMeters;
import io.weirlog.server.network.InboundRequestLimiter;
import io.weirlog.server.node.directory.NodeDirectory;
import io.weirlog.server.peer.InternalListener;
import io.weirlog.server.peer.NodeIdentity;
import io.weirlog.server.replication.ReplicationApi;
import io.weirlog.server.security.OpenListener;
import io.weirlog.server.security.OpenPorts;
import io.weirlog.server.security.SecretFiles;
import io.weirlog.server.security.TokenFiles;
import io.weirlog.server.status.ClockWatch;
import io.weirlog.server.status.NodeApi;
import io.weirlog.server.status.NodeReports;
import io.weirlog.server.status.OpenFileLimit;
import io.weirlog.server.status.SetupReporter;
import io.weirlog.server.tls.NodeTls;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// One node: a voter of the metadata quorum, a broker, or both. Wires the parts by hand and closes them in the opposite
/// order.
public final class Node implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Node.class);
    private static final long LAST_TASKS_SECONDS_MAX = 2;

    private static final Readiness.State.NotReady JOINING = new Readiness.State.NotReady("the node joins the metadata");

    private final NodeConfig config;
    private final ResourceStack resources = new ResourceStack();
    private final String clusterId;
    private final NodeMetadata metadata;
    private final InternalListener internal;
    private final Optional<NodeBroker> broker;
    private final AtomicReference<Readiness> readiness = new AtomicReference<>(() -> JOINING);
    private final AtomicReference<Optional<AccessControl>> access = new AtomicReference<>(Optional.empty());
    private final AtomicReference<Supplier<MetadataImage>> image = new AtomicReference<>(() -> MetadataImage.EMPTY);
    private final NodeHttp http;
    private final CompletableFuture<Throwable> failure = new CompletableFuture<>();
    private volatile boolean closed;

    private Node(LiveConfig live, List<ClientPort> ports) throws NodeStartException {
        this.config = live.started();
        // Check this before opening anything: a node must not start if a configured protocol is unavailable.
        var protocols = ClientProtocols.configured(config, ports);
        try {
            var directory = resources.opened(NodeDirectory.open(
                    config.dataDir(),
                    config.logs().directories(),
                    config.nodeId(),
                    config.clusterId(),
                    !config.joinsOthers()));
            clusterId = directory.clusterId();
            var identity = new NodeIdentity(
                    clusterId, config.nodeId(), () -> image.get().get());
            var executor = Executors.newVirtualThreadPerTaskExecutor();
            resources.opened((AutoCloseable) () -> stop(executor));
            var meters = resources.opened(new NodeMeters(config.nodeId()));
            Gauge.builder("weirlog.version", () -> 1)
                    .description("1, labelled with the running version")
                    .tag("version", BuildInfo.VERSION)
                    .register(meters.registry());
            var account = new HeapAccount(
                    FixedPool.HEAP_BYTES, OpenFileLimit.ofThisProcess().orElse(Long.MAX_VALUE), executor);
            var memory = new MemoryPlan(config, account);
            memory.measure(meters.registry());
            meters.beforeScrape(new AccountMeters(account, meters.registry())::refresh);
            var ownHost = reachable(config.cluster().internalHost());
            var tls = resources.opened(
                    NodeTls.open(config.network().tls(), new NodeTls.Own(ownHost, internalName()), meters.registry()));
            var tokens = resources.opened(TokenFiles.open(
                    config.network().auth().adminTokenFile(),
                    config.network().http().metricsTokenFile()));
            SecretFiles.readableByAll(config)
                    .forEach((key, file) ->
                            LOG.warn("every user of this machine can read {} ({}): run chmod o= on it", file, key));
            http = resources.opened(new NodeHttp(
                    config, memory, meters, tls, () -> readiness.get().state(), access::get));
            metadata = resources.opened(new NodeMetadata(
                    live, identity, tls, directory.metadata(), executor, meters.registry(), this::waits));
            readiness.set(() -> JOINING);
            image.set(metadata.feed()::image);
            watch(metadata.failure());
            var offered = new ArrayList<>(metadata.services());
            offered.add(metadata.settings()::definition);
            var setup = new SetupReporter(live, tls, tokens, http.schemasEndpoint(), this::dueTokens);
            Gauge.builder("weirlog.access.tokens.due", () -> dueTokens().size())
                    .description("Tokens that this node's clients use, and that are near their end or past it")
                    .register(meters.registry());
            var api = new NodeApi(identity, tls, config, consoleAddress().orElse(""), setup::report, account);
            offered.add(api::definition);
            internal = resources.opened(listen(config, memory, tls, offered, executor));
            resources.opened(metadata.listening(new Endpoint(ownHost, internal.port())));
            var clock = metadata.liveConfig().clock();
            var control = resources.opened(AccessControl.open(
                    config.network().auth(), tokens, metadata.feed(), clock, meters.registry(), executor));
            access.set(Optional.of(control));
            broker = config.is(Role.BROKER)
                    ? Optional.of(resources.opened(new NodeBroker(
                            config,
                            identity,
                            directory.cleanStop(),
                            metadata,
                            meters,
                            new BrokerServices.Dependencies(executor, meters.registry(), control, api, memory),
                            protocols)))
                    : Optional.empty();
            broker.ifPresent(part -> {
                part.internalServices().forEach(internal::add);
                internal.serve(part.replication()::follow);
            });
            joinMetadata();
            readiness.set(broker.map(part -> (Readiness) part::readiness).orElse(metadata::readiness));
            if (broker.isPresent()) {
                watch(broker.get().failure());
                http.serve(broker.get());
                broker.get().start(new Endpoint(internalName(), internal.port()));
            } else {
                reportRoom(config, account);
                watchClock(new NodeReports(identity, api, metadata.controllers(), metadata.connections(), executor));
            }
            metadata.ballast()
                    .keep(
                            config.logs().diskBallastBytesMax(),
                            () -> live.current().logs().diskReserveBytes());
            AdvertisedHosts.warnings(
                            config.nodeId(),
                            Map.of(ListenerNames.INTERNAL, new Endpoint(internalName(), internal.port())))
                    .forEach(LOG::warn);
            OpenPorts.notices(config).forEach(notice -> LOG.info("{}", notice));
            OpenListener.of(config).forEach(open -> LOG.info("{}", open.notice("this broker")));
            if (tls.mode().isTransitional()) {
                LOG.warn(
                        "tls.mode is {}: this node still accepts plain text from clients and nodes; finish the change"
                                + " with tls.mode on",
                        tls.mode().value());
            }
            LOG.info("node {} of cluster {} is ready at {}", config.nodeId(), clusterId, clientAddress());
        } catch (NodeStartException | RuntimeException | Error e) {
            resources.close();
            throw e;
        }
    }

    private List<AccessToken> dueTokens() {
        return access.get().map(control -> control.authenticator().dueTokens()).orElse(List.of());
    }

    /// The installer and an operator ask the probe long before they read the log.
    private void waits(String why) {
        readiness.set(() -> new Readiness.State.NotReady(JOINING.why() + ": " + why));
    }

    /// A broker reports its own room. A controller without one holds the metadata too.
    private void reportRoom(NodeConfig config, HeapAccount account) {
        var timer = Timers.named("weirlog-room");
        resources.opened((AutoCloseable) timer::shutdownNow);
        var feed = metadata.feed();
        resources.opened(feed.subscribe(new OwnRoom(config.nodeId(), account, feed, metadata.client(), timer)));
    }

    /// A broker has its own watch. A controller without one needs the right time for the trash.
    private void watchClock(NodeReports nodes) {
        var timer = Timers.named("weirlog-clock-watch");
        resources.opened((AutoCloseable) timer::shutdownNow);
        resources.opened(new ClockWatch(metadata.liveConfig().clock(), nodes, metadata.feed()::image, timer));
    }

    /// Interrupts the remaining tasks after a short wait, because the parts they could wait for are already closed.
    private static void stop(ExecutorService executor) throws InterruptedException {
        executor.shutdown();
        if (!executor.awaitTermination(LAST_TASKS_SECONDS_MAX, TimeUnit.SECONDS)) {
            executor.shutdownNow();
        }
    }

    /// Starts a node and returns when it serves.
    public static Node start(NodeConfig config) throws NodeStartException {
        return start(config, List.of());
    }

    /// Starts a node that can serve additional client protocols.
    ///
    /// @param ports the protocol modules; only the configured ones are opened
    public static Node start(NodeConfig config, List<ClientPort> ports) throws NodeStartException {
        return start(new LiveConfig(config), ports);
    }

    /// Starts a node for a caller that also watches the live settings, such as logger levels.
    public static Node start(LiveConfig config, List<ClientPort> ports) throws NodeStartException {
        return new Node(config, ports);
    }

    private void watch(CompletableFuture<Throwable> source) {
        var _ = source.thenAccept(failure::complete);
    }

    private void joinMetadata() throws NodeStartException {
        var raftPort = metadata.raftPort();
        if (raftPort.isPresent()) {
            metadata.join(
                    new Endpoint(internalName(), internal.port()), new Endpoint(internalName(), raftPort.getAsInt()));
        }
    }

    /// Opens the port for other nodes.
    static InternalListener listen(
            NodeConfig config, MemoryPlan memory, NodeTls tls, List<BindableService> services, Executor executor)
            throws NodeStartException {
        var host = config.cluster().internalHost();
        int port = config.network().internalPort();
        var limiter = new InboundRequestLimiter(memory.of(Pool.INTERNAL), Optional.empty());
        var streams = ReplicationApi.streams();
        try {
            return new InternalListener(
                    new InetSocketAddress(host, port),
                    tls.internalPort(limiter, streams),
                    limiter,
                    streams,
                    services,
                    executor,
                    NodeBroker.messageBytesMax(config.limits()),
                    config.limits().relayMaxInFlight());
        } catch (IOException e) {
            throw new NodeStartException(
                    "cannot listen for other nodes on " + host + ":" + port
                            + ": is the port in use? Give another with internal.port (" + e.getMessage() + ")",
                    e);
        }
    }

    /// The name by which other nodes reach this one.
    private String internalName() {
        var cluster = config.cluster();
        return cluster.internalAdvertisedHost()
                .or(() -> cluster.controllers().size() > 1
                        ? cluster.controller(config.nodeId()).map(NodeConfig.Controller::host)
                        : Optional.empty())
                .orElseGet(() -> advertisedHost(config));
    }

    /// Returns the address at which a node reaches itself: the bound host, or loopback if that is a wildcard.
    private static String reachable(String boundHost) {
        return AdvertisedHosts.isWildcard(boundHost)
                ? InetAddress.getLoopbackAddress().getHostAddress()
                : boundHost;
    }

    static String advertisedHost(NodeConfig config) {
        var bound = config.network().clientHost();
        return config.network()
                .advertisedHost()
                .orElseGet(() -> AdvertisedHosts.isWildcard(bound) ? localHostName() : bound);
    }

    static String localHostName() {
        try {
            return InetAddress.getLocalHost().getHostName();
        } catch (UnknownHostException e) {
            return "localhost";
        }
    }

    /// Returns the client port, or the internal port if the node is not a broker.
    public int clientPort() {
        return broker.map(NodeBroker::clientPort).orElseGet(internal::port);
    }

    /// Returns the client address as "host:port", or the internal address if the node is not a broker.
    public String clientAddress() {
        return broker.map(NodeBroker::clientAddress)
                .orElseGet(() -> new Endpoint(internalName(), internal.port()).toString());
    }

    /// Returns a listener's advertised "host:port", or empty if the node has no such listener.
    public Optional<String> address(String listener) {
        return broker.flatMap(part -> part.endpoint(listener)).map(Endpoint::toString);
    }

    /// The port for metrics and probes, if there is one.
    public OptionalInt httpPort() {
        return http.port();
    }

    /// Returns the console's URL; empty if there is no console.
    public Optional<String> consoleAddress() {
        return http.consoleAddress();
    }

    /// Returns the URL of the schema registry's REST routes, without a slash at its end; empty if it is off.
    public Optional<String> schemasAddress() {
        return http.schemasAddress();
    }

    public String clusterId() {
        return clusterId;
    }

    public BrokerId nodeId() {
        return config.nodeId();
    }

    boolean isRunning() {
        return !closed && !failure.isDone();
    }

    MetadataImage image() {
        return image.get().get();
    }

    Optional<BrokerContext> brokerContext() {
        return broker.map(NodeBroker::context);
    }

    /// Completes with the cause if the node cannot go on; it should then be closed.
    public CompletableFuture<Throwable> failure() {
        return failure.copy();
    }

    /// Stops gracefully: hands over leaderships, notifies open streams, finishes in-flight appends and closes the logs
    /// cleanly.
    @Override
    public synchronized void close() {
        if (!closed) {
            closed = true;
            if (broker.isPresent()) {
                broker.get().drain();
            } else {
                metadata.awaitDispensable(config.shutdownGrace());
                metadata.handOver();
            }
            resources.close();
        }
    }
}
