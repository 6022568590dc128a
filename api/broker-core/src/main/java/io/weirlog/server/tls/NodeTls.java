package io.weirlog.server.tls;

import static io.netty.handler.ssl.ApplicationProtocolNames.HTTP_2;

import io.grpc.ServerCredentials;
import io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.InternalNettyServerCredentials;
import io.grpc.netty.NettyChannelBuilder;
import io.micrometer.core.instrument.MeterRegistry;
import io.netty.channel.Channel;
import io.netty.handler.ssl.ApplicationProtocolConfig;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import io.weirlog.internal.v1.DueCertificate;
import io.weirlog.metadata.QuorumTls;
import io.weirlog.metadata.image.Endpoint;
import io.weirlog.server.ListenerNames;
import io.weirlog.server.MeterSet;
import io.weirlog.server.NodeStartException;
import io.weirlog.server.config.ListenerConfig;
import io.weirlog.server.config.NodeConfig;
import io.weirlog.server.config.TlsMode;
import io.weirlog.server.network.ClientConnections;
import io.weirlog.server.network.InboundRequestLimiter;
import io.weirlog.tls.TlsContext;
import io.weirlog.tls.TlsFileException;
import io.weirlog.tls.TlsKeys;
import java.security.cert.X509Certificate;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import javax.net.ssl.SSLException;
import javax.net.ssl.X509ExtendedTrustManager;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Provides TLS for a node's ports and for its connections to other nodes, or plain text if TLS is off.
///
/// On connections between nodes, a certificate must also be marked as a node's: a client certificate from the same
/// authority is rejected. A transitional [TlsMode] checks TLS connections exactly as `on` does.
public final class NodeTls implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(NodeTls.class);

    private static final String RAFT_PORT = "raft";
    private static final String HTTP_PORT = "http";

    private final RefusedConnections refusals;
    private final Optional<Active> active;
    private final TlsMode mode;
    private final PlaintextConnections plaintext;
    private final MeterSet meters;
    private final MeterRegistry registry;
    private final List<CertificateReloader> listenerWatches = new CopyOnWriteArrayList<>();
    private volatile boolean plaintextListener;

    /// @param clients the TLS context for gRPC, which negotiates HTTP/2 in the handshake
    /// @param otherClients the context for other protocols
    /// @param outgoingRaw the context for [RawStreams]
    private record Active(
            NodeConfig.Tls config,
            TlsKeys keys,
            Own own,
            SslContext clients,
            SslContext otherClients,
            TlsContext nodes,
            SslContext outgoing,
            TlsContext outgoingRaw,
            CertificateReloader watch) {}

    /// The address at which the node connects to itself, and the host name in its certificate.
    public record Own(String address, String name) {}

    private NodeTls(RefusedConnections refusals, Optional<Active> active, MeterRegistry registry) {
        this.refusals = refusals;
        this.active = active;
        this.registry = registry;
        this.mode = active.map(tls -> tls.config().mode()).orElse(TlsMode.OFF);
        this.plaintext = new PlaintextConnections(mode, registry);
        this.meters = new MeterSet(registry);
        if (active.isPresent()) {
            meters.gauge("weirlog.tls.mode", "1, labelled with the node's tls.mode", () -> 1, "mode", mode.value());
        }
    }

    public static NodeTls off(MeterRegistry meters) {
        return new NodeTls(new RefusedConnections(meters), Optional.empty(), meters);
    }

    /// Reads the files, and starts watching them.
    public static NodeTls open(Optional<NodeConfig.Tls> config, Own own, MeterRegistry meters)
            throws NodeStartException {
        if (config.isEmpty()) {
            return off(meters);
        }
        var refusals = new RefusedConnections(meters);
        var tls = config.get();
        try {
            var keys = TlsKeys.open(tls.files());
            checkOwnIdentity(tls, keys);
            var auth = clientAuth(tls.clientAuth());
            var clients = forClients(negotiating(keys, server(tls, keys, keys.trustManager(), auth), HTTP_2), auth);
            var others = withoutNegotiation(tls, keys, auth);
            var forNodes = server(tls, keys, NodeTrust.incoming(keys, tls.nodeIdentity()), ClientAuth.REQUIRE);
            var incoming = negotiating(keys, forNodes, HTTP_2, RawStreams.PROTOCOL);
            var outgoing =
                    negotiating(keys, client(tls, keys, refusals), HTTP_2).forAnyPeer();
            var raw = negotiating(keys, client(tls, keys, refusals), RawStreams.PROTOCOL);
            LOG.info("TLS uses {} for clients and {} for replication", engine(clients), engine(raw));
            raw.jdkSetting().ifPresent(setting -> LOG.info("TLS does not use BoringSSL, because {}", setting));
            var watch = new CertificateReloader(
                    CertificateReloader.NODE, keys, tls.reloadInterval(), InstantSource.system(), meters);
            return new NodeTls(
                    refusals,
                    Optional.of(new Active(tls, keys, own, clients, others, incoming, outgoing, raw, watch)),
                    meters);
        } catch (TlsFileException e) {
            throw new NodeStartException("TLS is on, but " + e.getMessage(), e);
        } catch (SSLException e) {
            throw new NodeStartException("TLS cannot be set up: " + e.getMessage(), e);
        }
    }

    private static String engine(SslContext context) {
        return context instanceof TlsContext both && both.isNative() ? "BoringSSL" : "the JDK";
    }

    /// A client's type of key matters only at a port that asks for its certificate.
    private static SslContext forClients(TlsContext context, ClientAuth auth) {
        return auth == ClientAuth.NONE ? context : context.forAnyPeer();
    }

    private static SslContext withoutNegotiation(NodeConfig.Tls tls, TlsKeys keys, ClientAuth auth)
            throws SSLException {
        return forClients(new TlsContext(keys, server(tls, keys, keys.trustManager(), auth)), auth);
    }

    private static void checkOwnIdentity(NodeConfig.Tls tls, TlsKeys keys) throws NodeStartException {
        var own = keys.current().own().orElseThrow();
        var objection = NodeTrust.objection(own.certificate(), tls.nodeIdentity());
        if (objection.isPresent()) {
            throw new NodeStartException("TLS is on, but the certificate in "
                    + tls.files().own().orElseThrow().certificate() + " " + objection.get()
                    + ": other nodes would refuse this one");
        }
    }

    private static ClientAuth clientAuth(NodeConfig.ClientAuth auth) {
        return switch (auth) {
            case NONE -> ClientAuth.NONE;
            case OPTIONAL -> ClientAuth.OPTIONAL;
            case REQUIRED -> ClientAuth.REQUIRE;
        };
    }

    private static SslContextBuilder server(
            NodeConfig.Tls tls, TlsKeys keys, X509ExtendedTrustManager trust, ClientAuth auth) {
        return SslContextBuilder.forServer(keys.keyManager())
                .trustManager(trust)
                .clientAuth(auth)
                .protocols(tls.versionMin().protocols());
    }

    private static SslContextBuilder client(NodeConfig.Tls tls, TlsKeys keys, RefusedConnections refusals) {
        return SslContextBuilder.forClient()
                .keyManager(keys.keyManager())
                .trustManager(NodeTrust.outgoing("other nodes'", keys, tls.nodeIdentity(), refusals))
                .endpointIdentificationAlgorithm("HTTPS")
                .protocols(tls.versionMin().protocols());
    }

    /// Returns a context with gRPC's ciphers whose handshake chooses one of `protocols`.
    private static TlsContext negotiating(TlsKeys keys, SslContextBuilder builder, String... protocols)
            throws SSLException {
        var alpn = new ApplicationProtocolConfig(
                ApplicationProtocolConfig.Protocol.ALPN,
                ApplicationProtocolConfig.SelectorFailureBehavior.NO_ADVERTISE,
                ApplicationProtocolConfig.SelectedListenerFailureBehavior.ACCEPT,
                protocols);
        return new TlsContext(
                keys, GrpcSslContexts.configure(builder, SslProvider.JDK).applicationProtocolConfig(alpn));
    }

    /// Returns the server credentials of the gRPC client port.
    public ServerCredentials clientPort(ClientConnections connections, InboundRequestLimiter limiter) {
        return port(
                ListenerNames.CLIENT, active.map(Active::clients), connections::tryEnter, limiter, Optional.empty());
    }

    /// Returns the TLS setup of the HTTP port; empty if TLS is off.
    public Optional<HttpTls> httpPort() throws NodeStartException {
        if (active.isEmpty()) {
            return Optional.empty();
        }
        var tls = active.get();
        var auth = tls.config().clientAuth();
        var asked = auth == NodeConfig.ClientAuth.NONE ? ClientAuth.NONE : ClientAuth.OPTIONAL;
        try {
            // The native engine closes both directions at once, so a client that half-closes would get no answer.
            var context = withoutNegotiation(tls.config(), tls.keys(), asked);
            return Optional.of(new HttpTls(
                    context instanceof TlsContext both ? both.jdk() : context,
                    auth == NodeConfig.ClientAuth.REQUIRED,
                    (peer, failure) -> refusals.tell(HTTP_PORT, peer, failure),
                    policy(HTTP_PORT)::admitPlaintextRequest));
        } catch (SSLException e) {
            throw new NodeStartException("TLS cannot be set up: " + e.getMessage(), e);
        }
    }

    /// Returns the TLS setup of a client port with a protocol other than gRPC.
    public ListenerTls listener(ListenerConfig listener) throws TlsFileException, SSLException {
        var policy = new PortPolicy(listener.endpoint(), listener.tlsMode(), plaintext, refusals);
        if (active.isPresent() && listener.tlsMode() == TlsMode.OFF) {
            plaintextListener = true;
        }
        if (listener.ownTls().isEmpty()) {
            return new ListenerTls(
                    active.filter(_ -> listener.tlsMode() != TlsMode.OFF).map(Active::otherClients), policy);
        }
        var tls = listener.ownTls().get();
        var keys = TlsKeys.open(tls.files());
        listenerWatches.add(new CertificateReloader(
                listener.endpoint(), keys, tls.reloadInterval(), InstantSource.system(), registry));
        return new ListenerTls(Optional.of(withoutNegotiation(tls, keys, clientAuth(tls.clientAuth()))), policy);
    }

    /// Returns the server credentials of the internal port.
    ///
    /// @param streams get the connections that do not speak HTTP/2
    public ServerCredentials internalPort(InboundRequestLimiter limiter, RawStreams streams) {
        return port(
                ListenerNames.INTERNAL,
                active.map(tls -> tls.nodes().forAnyPeer()),
                PortNegotiator.Gate.OPEN,
                limiter,
                Optional.of(streams));
    }

    /// Returns whether a listener switches off the node's TLS.
    public boolean hasPlaintextListener() {
        return plaintextListener;
    }

    /// Returns the authorities that the node trusts now; none if TLS is off.
    public List<X509Certificate> authorities() {
        return active.map(tls -> tls.keys().current().authorities()).orElse(List.of());
    }

    /// Returns the certificates of the node and of its listeners that are near their end, or past it.
    public List<DueCertificate> dueCertificates() {
        return Stream.concat(active.map(Active::watch).stream(), listenerWatches.stream())
                .flatMap(CertificateReloader::due)
                .toList();
    }

    public TlsMode mode() {
        return mode;
    }

    /// Returns the open connections without TLS by listener, while the mode is transitional.
    public Map<String, Integer> plaintextConnections() {
        return plaintext.open();
    }

    private PortPolicy policy(String port) {
        return new PortPolicy(port, mode, plaintext, refusals);
    }

    private ServerCredentials port(
            String name,
            Optional<SslContext> context,
            PortNegotiator.Gate gate,
            InboundRequestLimiter limiter,
            Optional<RawStreams> streams) {
        Optional<SslContext> raw = streams.flatMap(_ -> active).map(Active::nodes);
        return InternalNettyServerCredentials.create(
                new PortNegotiator(policy(name), context, raw, gate, limiter, streams));
    }

    /// Returns a channel builder for the internal port of any node, including this one.
    public NettyChannelBuilder channel(Endpoint node) {
        var builder = builder(node);
        if (active.isEmpty() || !mode.connectsWithTls()) {
            return builder.usePlaintext();
        }
        var own = active.get().own();
        if (node.host().equals(own.address())) {
            // The certificate covers the name that other nodes use, not the loopback address.
            builder.overrideAuthority(new Endpoint(own.name(), node.port()).toString());
        }
        return builder.sslContext(active.get().outgoing());
    }

    /// Secures a new connection to another node's [RawStreams], if the mode connects with TLS.
    ///
    /// @param needsJdk whether both ends must use the JDK's engine, which knows all types of keys
    public void secure(Channel connection, Endpoint node, boolean needsJdk) {
        if (active.isPresent() && mode.connectsWithTls()) {
            var own = active.get().own();
            var name = node.host().equals(own.address()) ? own.name() : node.host();
            var raw = active.get().outgoingRaw();
            var handler = (needsJdk ? raw.jdk() : raw).newHandler(connection.alloc(), name, node.port());
            if (needsJdk) {
                ClientHello.askForJdk(handler.engine());
            }
            connection.pipeline().addFirst(handler);
        }
    }

    private static NettyChannelBuilder builder(Endpoint node) {
        try {
            return NettyChannelBuilder.forAddress(node.host(), node.port());
        } catch (IllegalArgumentException odd) {
            return OddHostNames.channel(node.host(), node.port());
        }
    }

    /// Returns the TLS setup of the Raft port; empty if TLS is off.
    public Optional<QuorumTls> quorum() {
        return active.map(tls -> new QuorumTls(
                tls.keys().keyManager(),
                NodeTrust.outgoing(RAFT_PORT, tls.keys(), tls.config().nodeIdentity(), refusals),
                tls.config().versionMin().protocols(),
                mode.connectsWithTls(),
                policy(RAFT_PORT)));
    }

    @Override
    public void close() {
        meters.close();
        plaintext.close();
        listenerWatches.forEach(CertificateReloader::close);
        active.ifPresent(tls -> tls.watch().close());
    }
}
