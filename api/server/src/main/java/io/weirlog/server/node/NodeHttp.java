package io.weirlog.server.node;

import io.weirlog.metadata.image.Endpoint;
import io.weirlog.server.NodeStartException;
import io.weirlog.server.config.AuthMode;
import io.weirlog.server.config.ConfigKey;
import io.weirlog.server.config.HttpConfig;
import io.weirlog.server.config.NodeConfig;
import io.weirlog.server.config.NodeKeys;
import io.weirlog.server.config.Role;
import io.weirlog.server.config.TlsMode;
import io.weirlog.server.grpc.auth.AccessControl;
import io.weirlog.server.http.HttpLogins;
import io.weirlog.server.http.HttpPort;
import io.weirlog.server.http.JsonApi;
import io.weirlog.server.http.Readiness;
import io.weirlog.server.http.RestPort;
import io.weirlog.server.http.registry.RegistryApi;
import io.weirlog.server.memory.MemoryPlan;
import io.weirlog.server.metrics.NodeMeters;
import io.weirlog.server.tls.NodeTls;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A node's ports for HTTP: `http.port` and `schemas.port`. They answer probes while the node still starts.
final class NodeHttp implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(NodeHttp.class);

    private final NodeConfig config;
    private final MemoryPlan plan;
    private final Readiness readiness;
    private final HttpLogins logins;
    private final ResourceStack resources = new ResourceStack();
    private final Optional<HttpPort> http;
    private final Optional<RestPort> schemas;

    /// @param access supplies nothing while the node starts
    NodeHttp(
            NodeConfig config,
            MemoryPlan plan,
            NodeMeters meters,
            NodeTls tls,
            Readiness readiness,
            Supplier<Optional<AccessControl>> access)
            throws NodeStartException {
        this.config = config;
        this.plan = plan;
        this.readiness = readiness;
        var network = config.network();
        logins = new HttpLogins(network.auth().mode(), network.http().plaintextMetrics(), access);
        try {
            http = openHttp(meters, tls);
            schemas = openSchemas(tls);
        } catch (NodeStartException | RuntimeException | Error e) {
            resources.close();
            throw e;
        }
    }

    /// Starts the JSON API, the console and the registry's routes, as configured. All need a broker.
    void serve(NodeBroker served) {
        var network = config.network();
        boolean console = servesConsole();
        var names = Stream.of(Node.advertisedHost(config), network.clientHost(), Node.localHostName())
                .map(name -> name.toLowerCase(Locale.ROOT))
                .collect(Collectors.toSet());
        schemas.ifPresent(port -> {
            var memory = port.serve(served.localClients(), names, plan);
            served.monitor().measure("schemas", memory::getAsLong);
            LOG.info("the schema registry is at {}", schemasAddress().orElseThrow());
        });
        http.ifPresent(port -> {
            if (console) {
                port.serveConsole();
                LOG.info("the console is at {}", consoleAddress().orElseThrow());
            }
            if (servesRecords() || console) {
                var api = new JsonApi(served.localClients(), served.schemas(), names, network.http(), plan);
                served.monitor().measure("http", api::bytesInUse);
                port.serve(api);
            }
            if (servesRecords() && network.auth().mode() != AuthMode.ON) {
                LOG.info("topics and records are served over HTTP too, to any client that can reach that port");
            }
        });
    }

    private boolean servesRecords() {
        return config.is(Role.BROKER) && config.network().http().records() != HttpConfig.Records.NONE;
    }

    /// Whether this node serves the console. A cluster that requires TLS does not serve it over plain HTTP.
    private boolean servesConsole() {
        var network = config.network();
        return config.is(Role.BROKER)
                && network.http().console()
                && (network.http().tls() || network.tlsMode() != TlsMode.ON);
    }

    private String httpAddress(String host, HttpPort port) {
        return (config.network().http().tls() ? "https://" : "http://") + new Endpoint(host, port.port());
    }

    private Optional<HttpPort> openHttp(NodeMeters meters, NodeTls tls) throws NodeStartException {
        var port = config.network().httpPort();
        if (port.isEmpty()) {
            return Optional.empty();
        }
        var host = config.network().clientHost();
        try {
            var address = new InetSocketAddress(host, port.getAsInt());
            var opened = resources.opened(HttpPort.open(
                    address,
                    meters,
                    readiness,
                    logins,
                    config.network().http().tls() ? tls.httpPort() : Optional.empty(),
                    plan));
            if (servesRecords() || servesConsole()) {
                opened.expectApi();
            }
            LOG.info("metrics and probes are at {}", httpAddress(host, opened));
            return Optional.of(opened);
        } catch (IOException e) {
            throw cannotListen(port.getAsInt(), NodeKeys.HTTP_PORT, e);
        }
    }

    /// The registry's port follows `tls.mode` as the client port does, because its clients send their passwords.
    private Optional<RestPort> openSchemas(NodeTls tls) throws NodeStartException {
        var port = config.coordination().schemas().port();
        if (port.isEmpty() || !config.is(Role.BROKER)) {
            return Optional.empty();
        }
        var address = new InetSocketAddress(config.network().clientHost(), port.getAsInt());
        try {
            return Optional.of(resources.opened(new RestPort(
                    plan.account(), address, new RegistryApi(plan.account()), readiness, logins, tls.httpPort())));
        } catch (IOException e) {
            throw cannotListen(port.getAsInt(), NodeKeys.SCHEMAS_PORT, e);
        }
    }

    private NodeStartException cannotListen(int port, ConfigKey<?> key, IOException cause) {
        return new NodeStartException(
                "cannot listen for HTTP on %s:%d: is the port in use? Give another with %s, or 'off' (%s)"
                        .formatted(config.network().clientHost(), port, key.name(), cause.getMessage()),
                cause);
    }

    OptionalInt port() {
        return http.map(port -> OptionalInt.of(port.port())).orElseGet(OptionalInt::empty);
    }

    Optional<String> consoleAddress() {
        return http.filter(_ -> servesConsole()).map(port -> httpAddress(Node.advertisedHost(config), port) + "/");
    }

    Optional<String> schemasAddress() {
        var scheme = config.network().tlsMode() == TlsMode.OFF ? "http://" : "https://";
        return schemasEndpoint().map(address -> scheme + address);
    }

    Optional<Endpoint> schemasEndpoint() {
        return schemas.map(port -> new Endpoint(Node.advertisedHost(config), port.port()));
    }

    @Override
    public void close() {
        resources.close();
    }
}
