package io.weirlog.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.common.BrokerId;
import io.weirlog.metadata.image.Endpoint;
import io.weirlog.server.config.NodeConfig;
import io.weirlog.server.config.NodeKeys;
import io.weirlog.server.config.SecurityKeys;
import io.weirlog.server.fixture.NodeSetup;
import io.weirlog.server.fixture.TestAuthority;
import io.weirlog.server.fixture.TestCluster;
import io.weirlog.server.fixture.TestNode;
import io.weirlog.server.listener.ClientListener;
import io.weirlog.server.listener.ClientPort;
import io.weirlog.server.listener.ServedBroker;
import io.weirlog.server.node.Node;
import io.weirlog.server.request.ClientIdentity;
import io.weirlog.tls.TlsKeys;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import javax.net.SocketFactory;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// A second port for clients beside that for gRPC.
@Timeout(120)
class ClientPortTest {
    private static final int MAX_SECONDS = 30;

    private final LinePort port = new LinePort();

    @Test
    @Tag("slow")
    void aPortThatCannotBeLinkedLeavesNothingOpen(@TempDir Path folder) throws Exception {
        var unlinked = new ClientPort() {
            @Override
            public String name() {
                return ListenerNames.KAFKA;
            }

            @Override
            public ClientListener open(InetSocketAddress address, ServedBroker broker) {
                throw new NoClassDefFoundError("a library of another version");
            }
        };
        var config =
                new TestCluster(folder, 1, 1).with(NodeKeys.KAFKA_PORT, "0").config(1);
        assertThrows(
                NoClassDefFoundError.class,
                () -> Node.start(config, List.of(unlinked)).close());
        // It needs the same folder and the same ports.
        Node.start(config, List.of(port)).close();
    }

    @Test
    @Tag("slow")
    void itServesWithItsBrokerAndAllBrokersKnowWhere(@TempDir Path folder) throws Exception {
        var other = new LinePort();
        var cluster = new TestCluster(folder, 2, 1)
                .with(NodeKeys.KAFKA_PORT, "0")
                .with(2, NodeKeys.KAFKA_ADVERTISED_HOST, "localhost")
                .with(2, NodeKeys.KAFKA_ADVERTISED_PORT, "9092");
        try (var first = TestNode.start(cluster.config(1), List.of(port));
                var second = TestNode.start(cluster.config(2), List.of(other))) {
            assertEquals(List.of("open, unknown", "serve, in service"), port.life);
            assertEquals(port.life, other.life);
            first.createTopic("orders", 1, Map.of());

            var topics = other.broker.join().topics();
            var endpoint = topics.endpoint(new BrokerId(1), ListenerNames.KAFKA).orElseThrow();
            try (var client = new Client(endpoint)) {
                client.send("topics?");
                assertEquals("orders", client.receive());
            }
            assertEquals(
                    Optional.of(first.node.clientAddress()),
                    topics.endpoint(new BrokerId(1), ListenerNames.CLIENT).map(Endpoint::toString));
            assertEquals(
                    Optional.of(new Endpoint("localhost", 9092)),
                    port.broker.join().topics().endpoint(new BrokerId(2), ListenerNames.KAFKA));
            assertEquals(Optional.empty(), topics.endpoint(new BrokerId(3), ListenerNames.KAFKA));
            second.append("orders", 0, "also for clients of gRPC");
        }
    }

    @Test
    void portsOpenServeAndDrainInOneOrderAndCloseInTheOther(@TempDir Path folder) throws Exception {
        var recording = new RecordingPort(new ArrayList<>());
        var config = new TestCluster(folder, 1, 1)
                .with(NodeKeys.KAFKA_PORT, "0")
                .with(NodeKeys.KAFKA_EXTERNAL_PORT, "0")
                .with(NodeKeys.KAFKA_EXTERNAL_ADVERTISED_HOST, "localhost")
                .with(NodeKeys.KAFKA_EXTERNAL_ADVERTISED_PORT, "9094")
                .config(1);
        try (var node = Node.start(config, List.of(recording))) {
            assertEquals(Optional.of(node.clientAddress()), node.address(ListenerNames.CLIENT));
            assertEquals(Optional.of("127.0.0.1:" + RecordingPort.BOUND), node.address(ListenerNames.KAFKA));
            assertEquals(Optional.of("localhost:9094"), node.address(ListenerNames.KAFKA_EXTERNAL));
            assertEquals(Optional.empty(), node.address("another"));
        }
        assertEquals(
                List.of(
                        "open kafka",
                        "open kafka-external",
                        "serve kafka",
                        "serve kafka-external",
                        "drain kafka",
                        "drain kafka-external",
                        "close kafka-external",
                        "close kafka"),
                recording.calls());
    }

    /// Whatever it needs of the broker is there until then.
    @Test
    @Tag("slow")
    void aStopWaitsForItsRequests(@TempDir Path folder) throws Exception {
        var config = withKafka(folder, 0);
        try (var node = TestNode.start(config, List.of(port))) {
            node.createTopic("orders", 1, Map.of());
            var topics = port.broker.join().topics();
            var endpoint = topics.endpoint(topics.self(), ListenerNames.KAFKA).orElseThrow();
            CompletableFuture<Void> stopped;
            try (var client = new Client(endpoint)) {
                client.send("last");
                port.lastCame.get(MAX_SECONDS, TimeUnit.SECONDS);
                stopped = CompletableFuture.runAsync(node.node::close);
                assertEquals("orders", client.receive());
            }
            stopped.get(MAX_SECONDS, TimeUnit.SECONDS);
        }
        assertEquals(List.of("drain", "close, all have left"), port.life.subList(2, port.life.size()));
    }

    @Test
    @Tag("slow")
    void itIsSecuredLikeTheOther(@TempDir Path folder) throws Exception {
        var authority = TestAuthority.in(folder);
        var node = authority.node();
        var own = node.own().orElseThrow();
        var config = new TestCluster(folder, 1, 1)
                .with(NodeKeys.KAFKA_PORT, "0")
                .with(SecurityKeys.TLS_MODE, "on")
                .with(SecurityKeys.TLS_CLIENT_AUTH, "required")
                .with(SecurityKeys.TLS_CERTIFICATE, own.certificate().toString())
                .with(SecurityKeys.TLS_KEY, own.key().toString())
                .with(SecurityKeys.TLS_CA, node.authorities().toString())
                .config(1);
        var keys = TlsKeys.open(authority.client("alice"));
        var tls = SSLContext.getInstance("TLS");
        tls.init(new KeyManager[] {keys.keyManager()}, new TrustManager[] {keys.trustManager()}, null);
        try (var _ = Node.start(config, List.of(port))) {
            var topics = port.broker.join().topics();
            var endpoint = topics.endpoint(topics.self(), ListenerNames.KAFKA).orElseThrow();
            try (var client = new Client(tls.getSocketFactory(), endpoint)) {
                client.send("who");
                assertEquals(new ClientIdentity.Principal.Certificate("CN=alice").toString(), client.receive());
            }
        }
    }

    @Test
    void aNodeThatCannotServeKafkaRefusesToStart(@TempDir Path folder) throws IOException {
        var config = withKafka(folder, 0);
        assertRefused(config, List.of(), "kafka.port is set, but");
        try (var files = Files.list(folder)) {
            assertEquals(0, files.count());
        }
    }

    @Test
    @Tag("slow")
    void itsPortMayBeInUse(@TempDir Path folder) throws IOException {
        try (var taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            var config = withKafka(folder, taken.getLocalPort());
            assertRefused(
                    config,
                    List.of(port),
                    "cannot listen on 127.0.0.1:" + taken.getLocalPort()
                            + ": is the port in use? Give another with kafka.port");
        }
    }

    private static void assertRefused(NodeConfig config, List<ClientPort> ports, String beginning) {
        var message = String.valueOf(assertThrows(NodeStartException.class, () -> Node.start(config, ports))
                .getMessage());
        assertTrue(message.startsWith(beginning), message);
    }

    @Test
    @Tag("slow")
    void itIsNotOpenedUnlessConfigured(@TempDir Path folder) throws Exception {
        try (var node = TestNode.start(NodeConfig.embedded(folder), List.of(port))) {
            node.createTopic("orders", 1, Map.of());
            assertEquals(List.of(), port.life);
        }
    }

    private static NodeConfig withKafka(Path folder, int port) {
        return NodeSetup.in(folder)
                .with(NodeKeys.KAFKA_PORT, String.valueOf(port))
                .config();
    }

    /// Binds nothing, and notes the calls to its listeners.
    private record RecordingPort(List<String> calls) implements ClientPort {
        static final int BOUND = 9092;

        @Override
        public String name() {
            return ListenerNames.KAFKA;
        }

        @Override
        public ClientListener open(InetSocketAddress address, ServedBroker broker) {
            calls.add("open " + broker.listener());
            return new ClientListener() {
                @Override
                public int port() {
                    return BOUND;
                }

                @Override
                public void serve() {
                    calls.add("serve " + broker.listener());
                }

                @Override
                public void drain(Duration grace) {
                    calls.add("drain " + broker.listener());
                }

                @Override
                public void close(Duration grace) {
                    calls.add("close " + broker.listener());
                }
            };
        }
    }

    /// Speaks lines.
    private record Client(Socket socket) implements AutoCloseable {
        Client(Endpoint endpoint) throws IOException {
            this(SocketFactory.getDefault(), endpoint);
        }

        Client(SocketFactory sockets, Endpoint endpoint) throws IOException {
            this(sockets.createSocket(endpoint.host(), endpoint.port()));
            socket.setSoTimeout((int) TimeUnit.SECONDS.toMillis(MAX_SECONDS));
        }

        void send(String line) throws IOException {
            socket.getOutputStream().write((line + "\n").getBytes(StandardCharsets.UTF_8));
        }

        String receive() throws IOException {
            return new BufferedReader(new InputStreamReader(socket.getInputStream(), StandardCharsets.UTF_8))
                    .readLine();
        }

        @Override
        public void close() throws IOException {
            socket.close();
        }
    }
}
