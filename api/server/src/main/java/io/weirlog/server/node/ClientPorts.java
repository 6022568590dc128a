package io.weirlog.server.node;

import io.grpc.Channel;
import io.grpc.ServerInterceptor;
import io.grpc.ServerServiceDefinition;
import io.micrometer.core.instrument.MeterRegistry;
import io.weirlog.memory.FixedPool;
import io.weirlog.metadata.image.Endpoint;
import io.weirlog.server.ListenerNames;
import io.weirlog.server.NodeFacts;
import io.weirlog.server.NodeStartException;
import io.weirlog.server.config.AdvertisedHosts;
import io.weirlog.server.config.LiveConfig;
import io.weirlog.server.config.NodeConfig;
import io.weirlog.server.grpc.ConnectionQuotaInterceptor;
import io.weirlog.server.grpc.GrpcListener;
import io.weirlog.server.grpc.MonitoringInterceptor;
import io.weirlog.server.grpc.OpenStreams;
import io.weirlog.server.grpc.QuotaInterceptor;
import io.weirlog.server.grpc.RpcTable;
import io.weirlog.server.grpc.UserMetricsInterceptor;
import io.weirlog.server.grpc.auth.AccessControl;
import io.weirlog.server.listener.ClientListener;
import io.weirlog.server.listener.ClientPort;
import io.weirlog.server.listener.ServedBroker;
import io.weirlog.server.memory.MemoryPlan;
import io.weirlog.server.memory.Pool;
import io.weirlog.server.metrics.RequestMonitor;
import io.weirlog.server.network.ClientConnections;
import io.weirlog.server.network.ClientThreads;
import io.weirlog.server.network.InboundRequestLimiter;
import io.weirlog.server.network.RequestDecoder;
import io.weirlog.server.partition.TopicLookup;
import io.weirlog.server.quota.ConnectionQuotas;
import io.weirlog.server.quota.Quotas;
import io.weirlog.server.request.IdentityInterceptor;
import io.weirlog.server.request.RequestOrigin;
import io.weirlog.server.tls.NodeTls;
import io.weirlog.v1.Problem;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Opens the ports at which a broker serves clients, and puts logins, limits and quotas in front of its services.
final class ClientPorts implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ClientPorts.class);

    private final NodeConfig config;
    private final LiveConfig live;
    private final Offer offer;
    private final Limits limits;
    private final Dependencies dependencies;
    private final ResourceStack resources = new ResourceStack();
    private final ClientThreads threads = resources.opened(new ClientThreads());
    private final ClientListeners listeners = resources.opened(new ClientListeners());
    private final GrpcListener grpc;

    /// The services that the broker offers to clients.
    ///
    /// @param opened receives the channel to the gRPC services
    /// @param entries creates the entry points for another protocol from a channel to the gRPC services
    record Offer(
            NodeFacts facts,
            TopicLookup topics,
            List<ServerServiceDefinition> services,
            OpenStreams streams,
            Consumer<Channel> opened,
            Function<Channel, ServedBroker.Entries> entries) {}

    /// The limits that all ports share.
    record Limits(
            AccessControl access,
            ClientConnections connections,
            ConnectionQuotas users,
            Quotas quotas,
            MemoryPlan memory) {}

    /// @param executor runs blocking tasks
    /// @param timers runs short tasks
    record Dependencies(
            ExecutorService executor,
            ScheduledExecutorService timers,
            MeterRegistry registry,
            RequestMonitor monitor,
            NodeTls tls) {}

    /// Listens for clients and turns them away until [#serve].
    ///
    /// @param protocols served besides gRPC
    ClientPorts(
            LiveConfig live,
            List<ClientProtocols.Protocol> protocols,
            Offer offer,
            Limits limits,
            Dependencies dependencies)
            throws NodeStartException {
        this.live = live;
        this.config = live.started();
        this.offer = offer;
        this.limits = limits;
        this.dependencies = dependencies;
        try {
            this.grpc = openGrpc(chargingThemselves(protocols));
            offer.opened().accept(grpc.local());
            for (var protocol : protocols) {
                openPorts(protocol, served(protocol, grpc.local()));
            }
            offer.streams().onInterrupt(interruption -> listeners.interrupt(interruption::ends));
        } catch (NodeStartException | RuntimeException | Error e) {
            resources.close();
            throw e;
        }
    }

    private GrpcListener openGrpc(Set<String> chargedElsewhere) throws NodeStartException {
        AccessControl.requireRows(offer.services());
        var access = limits.access();
        var connections = limits.connections();
        var monitor = dependencies.monitor();
        var arriving = limits.memory().of(Pool.ARRIVING);
        var limiter = new InboundRequestLimiter(
                arriving,
                access.authorizer().enforces()
                        ? Optional.of(new InboundRequestLimiter.Logins(connections, RpcTable::isOpen))
                        : Optional.empty());
        monitor.measure("arriving", arriving::bytesInUse);
        var filters = List.of(
                RequestOrigin.recognizing(ListenerNames.CLIENT, connections.clients()), access.connectionFilter());
        // Interceptors run in reverse list order.
        List<ServerInterceptor> guards = List.of(
                new QuotaInterceptor(limits.quotas(), chargedElsewhere, offer.streams()),
                InboundRequestLimiter.admitting(),
                new ConnectionQuotaInterceptor(limits.users(), chargedElsewhere),
                access.interceptor(dependencies.executor()),
                new IdentityInterceptor(
                        offer.facts().clusterId(),
                        config.nodeId(),
                        () -> offer.topics().image().clusterIdentity(),
                        () -> offer.topics().image().site()),
                new UserMetricsInterceptor(monitor.users(), chargedElsewhere),
                new MonitoringInterceptor(monitor, config.limits()),
                connections);
        return open(
                ClientProtocols.grpc(config),
                address -> new GrpcListener(
                        address,
                        dependencies.tls().clientPort(connections, limiter),
                        limiter,
                        new RequestDecoder(
                                FixedPool.HEAP_BYTES, limits.memory().account().work()),
                        config.limits(),
                        filters,
                        guards,
                        offer.services(),
                        offer.streams(),
                        threads,
                        dependencies.executor()));
    }

    private ServedBroker served(ClientProtocols.Protocol protocol, Channel services) {
        return new ServedBroker(
                protocol.module().name(),
                live,
                offer.facts(),
                offer.topics(),
                offer.entries().apply(services),
                new ServedBroker.Bounds(
                        limits.connections(),
                        limits.memory().of(Pool.KAFKA),
                        limits.memory().of(Pool.APPEND),
                        limits.quotas(),
                        limits.users()),
                limits.access().authenticator(),
                limits.access().authorizer(),
                new ServedBroker.Dependencies(
                        dependencies.executor(),
                        dependencies.timers(),
                        limits.access().clock(),
                        dependencies.registry(),
                        dependencies.monitor(),
                        threads,
                        dependencies.tls()));
    }

    /// The listeners of other protocols charge their clients themselves, also for their calls to the services.
    private static Set<String> chargingThemselves(List<ClientProtocols.Protocol> protocols) {
        return protocols.stream()
                .flatMap(protocol -> protocol.ports().stream())
                .map(ClientProtocols.Port::listener)
                .collect(Collectors.toSet());
    }

    private void openPorts(ClientProtocols.Protocol protocol, ServedBroker served) throws NodeStartException {
        var module = protocol.module();
        // All ports of a protocol share this memory.
        served.dependencies().requests().measure(module.name(), served.bounds().requests()::bytesInUse);
        for (var port : protocol.ports()) {
            var opened = open(port, address -> module.open(address, served.at(port.listener())));
            LOG.info("{} is {}", port.title(), endpoint(port, opened));
        }
    }

    /// Binds a port.
    @FunctionalInterface
    private interface Binding<L extends ClientListener> {
        L open(InetSocketAddress address) throws IOException;
    }

    /// Binds the port. From then on its listener serves, drains and closes with the others.
    private <L extends ClientListener> L open(ClientProtocols.Port port, Binding<L> binding) throws NodeStartException {
        var host = port.address().host();
        try {
            var opened = binding.open(new InetSocketAddress(host, port.address().port()));
            var endpoint = endpoint(port, opened);
            listeners.opened(port.listener(), endpoint, opened);
            AdvertisedHosts.warnings(config.nodeId(), Map.of(port.listener(), endpoint))
                    .forEach(LOG::warn);
            return opened;
        } catch (ClientPort.SetupException e) {
            throw new NodeStartException(port.title() + " cannot be opened: " + e.getMessage(), e);
        } catch (IOException e) {
            throw new NodeStartException(
                    "cannot listen on " + host + ":" + port.address().port()
                            + ": is the port in use? Give another with " + port.setting() + " (" + e.getMessage() + ")",
                    e);
        }
    }

    private Endpoint endpoint(ClientProtocols.Port port, ClientListener listener) {
        return new Endpoint(
                port.address().advertisedHost().orElseGet(() -> Node.advertisedHost(config)),
                port.address().advertisedPort().orElseGet(listener::port));
    }

    /// See [GrpcListener#serveOnly].
    void serveOnly(Set<String> methods, Problem refusal) {
        grpc.serveOnly(methods, refusal);
    }

    void serve() {
        listeners.serve();
    }

    /// Returns an in-process channel to the client services.
    Channel local() {
        return grpc.local();
    }

    /// The port for gRPC.
    int port() {
        return grpc.port();
    }

    /// Returns the advertised endpoints by listener name.
    Map<String, Endpoint> endpoints() {
        return listeners.endpoints();
    }

    /// Tells the clients that the node stops within `grace`.
    void drain(Duration grace) {
        listeners.drain(grace);
    }

    @Override
    public void close() {
        resources.close();
    }
}
