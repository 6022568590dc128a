package io.weirlog.kafka;

import io.micrometer.core.instrument.MeterRegistry;
import io.weirlog.client.NewTopic;
import io.weirlog.client.WeirlogClient;
import io.weirlog.server.NodeStartException;
import io.weirlog.server.config.AuthMode;
import io.weirlog.server.config.ConfigKeys;
import io.weirlog.server.config.ConfigResult;
import io.weirlog.server.config.ConfigSources;
import io.weirlog.server.config.NodeConfigLoader;
import io.weirlog.server.node.ClientListener;
import io.weirlog.server.node.ClientPort;
import io.weirlog.server.node.Node;
import io.weirlog.server.node.ServedBroker;
import io.weirlog.server.security.Guard;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/// A real node in this process that serves Kafka's clients, and a client of its own protocol.
final class KafkaNode implements AutoCloseable {
    /// Of a super user, at nodes with `auth.mode=on`.
    static final String ADMIN_TOKEN = "a-token-that-nobody-can-guess-".repeat(2);

    private final Node node;
    private final KafkaListener listener;
    private final ApiRights rights;
    private final MeterRegistry meters;
    final WeirlogClient client;

    private KafkaNode(Node node, OpenedPort port, WeirlogClient.Builder client) {
        this.node = node;
        this.listener = Objects.requireNonNull(port.listener);
        this.rights = Objects.requireNonNull(port.rights);
        this.meters = Objects.requireNonNull(port.meters);
        this.client = client.bootstrap(node.clientAddress()).build();
    }

    static ConfigSources config(Path folder) {
        return ConfigSources.NONE
                .withFlag(ConfigKeys.DATA_DIR, folder.toString())
                .withFlag(ConfigKeys.CLIENT_HOST, "127.0.0.1")
                .withFlag(ConfigKeys.CLIENT_PORT, "0")
                .withFlag(ConfigKeys.INTERNAL_PORT, "0")
                .withFlag(ConfigKeys.RAFT_PORT, "0")
                .withFlag(ConfigKeys.HTTP_PORT, "off")
                .withFlag(ConfigKeys.KAFKA_PORT, "0")
                .withFlag(ConfigKeys.GROUP_INITIAL_REBALANCE_DELAY_MS, "0");
    }

    static KafkaNode start(Path folder) throws NodeStartException {
        return start(config(folder));
    }

    static KafkaNode start(ConfigSources sources) throws NodeStartException {
        return start(sources, WeirlogClient.builder());
    }

    /// With a port for Kafka's clients at which they have to log in, and have the rights that the guard gives. Other
    /// ports are open, so that a test can make users there.
    static KafkaNode guarded(Path folder, Guard guard) throws NodeStartException {
        return start(config(folder), WeirlogClient.builder(), Optional.of(guard));
    }

    /// With `auth.mode=on` at all ports. [#client] is a super user's.
    static KafkaNode enforcing(Path folder) throws IOException, NodeStartException {
        var file = Files.writeString(folder.resolve("admin-token"), ADMIN_TOKEN);
        return start(
                config(folder.resolve("data"))
                        .withFlag(ConfigKeys.AUTH_MODE, "on")
                        .withFlag(ConfigKeys.AUTH_ADMIN_TOKEN_FILE, file.toString()),
                WeirlogClient.builder().token(ADMIN_TOKEN));
    }

    static KafkaNode start(ConfigSources sources, WeirlogClient.Builder client) throws NodeStartException {
        return start(sources, client, Optional.empty());
    }

    private static KafkaNode start(ConfigSources sources, WeirlogClient.Builder client, Optional<Guard> guard)
            throws NodeStartException {
        var config = switch (NodeConfigLoader.load(sources)) {
            case ConfigResult.Valid valid -> valid.config();
            case ConfigResult.Invalid(var problems) -> throw new IllegalStateException(problems.toString());
        };
        var opened = new OpenedPort(guard);
        return new KafkaNode(Node.start(config, List.of(opened)), opened, client);
    }

    /// Remembers the listener that the node has opened.
    private static final class OpenedPort implements ClientPort {
        private final KafkaPort real = new KafkaPort();
        private final Optional<Guard> guard;
        private @Nullable KafkaListener listener;
        private @Nullable ApiRights rights;
        private @Nullable MeterRegistry meters;

        private OpenedPort(Optional<Guard> guard) {
            this.guard = guard;
        }

        @Override
        public String name() {
            return real.name();
        }

        @Override
        public ClientListener open(InetSocketAddress address, ServedBroker broker) throws IOException {
            var opened = guard.isPresent()
                    ? openGuarded(address, broker, guard.get())
                    : (KafkaListener) real.open(address, broker);
            listener = opened;
            rights = new ApiRights(new TopicNaming(broker.topics()), false);
            meters = broker.means().meters();
            return opened;
        }
    }

    private static KafkaListener openGuarded(InetSocketAddress address, ServedBroker broker, Guard guard)
            throws IOException {
        return new KafkaListener(
                broker.means().network().bootstrap(),
                address,
                KafkaListener.Answering.of(broker, guard, AuthMode.ON),
                KafkaListener.Bounds.of(broker),
                broker.means().tls());
    }

    /// For `bootstrap.servers`.
    String address() {
        return "127.0.0.1:" + port();
    }

    int port() {
        return listener.port();
    }

    ServedApis apis() {
        return listener.apis();
    }

    /// What each of them needs.
    ApiRights rights() {
        return rights;
    }

    MeterRegistry meters() {
        return meters;
    }

    Wire connect() throws IOException {
        return new Wire(port());
    }

    void create(String topic, int partitions) {
        create(topic, partitions, Map.of());
    }

    void create(String topic, int partitions, Map<String, String> configs) {
        client.admin().createTopic(new NewTopic(topic, partitions, 1, configs));
    }

    /// As gRPC clients are told it.
    Uuid topicId(String topic) {
        return ClusterView.uuid(client.admin().describeTopic(topic).id());
    }

    @Override
    public void close() {
        client.close();
        node.close();
    }
}
