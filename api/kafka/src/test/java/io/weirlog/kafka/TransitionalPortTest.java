package io.weirlog.kafka;

import static io.weirlog.fixture.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.fixture.FreePorts;
import io.weirlog.server.NodeStartException;
import io.weirlog.server.config.NodeKeys;
import io.weirlog.server.config.RequestKeys;
import io.weirlog.server.config.SecurityKeys;
import io.weirlog.server.fixture.LogLines;
import io.weirlog.server.fixture.NodeSetup;
import io.weirlog.server.fixture.TestAuthority;
import io.weirlog.server.fixture.TestNode;
import io.weirlog.server.tls.DevelopmentCa;
import io.weirlog.v1.ListClientsRequest;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.SslAuthenticationException;
import org.apache.kafka.common.errors.UnsupportedSaslMechanismException;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// With `tls.mode=allow` each connection decides between plain text and TLS.
@Tag("slow")
@Timeout(120)
class TransitionalPortTest {
    @AutoClose
    private static TestNode node;

    private static DevelopmentCa authority;
    private static List<Integer> nodePorts;

    @BeforeAll
    static void start(@TempDir Path folder) throws NodeStartException, IOException {
        var signer = TestAuthority.in(folder);
        authority = signer.authority();
        var files = signer.node();
        nodePorts = FreePorts.next(3);
        node = KafkaSetup.in(folder.resolve("data"))
                .with(SecurityKeys.TLS_MODE, "allow")
                .with(
                        SecurityKeys.TLS_CERTIFICATE,
                        files.own().orElseThrow().certificate().toString())
                .with(SecurityKeys.TLS_KEY, files.own().orElseThrow().key().toString())
                .with(SecurityKeys.TLS_CA, files.authorities().toString())
                .with(SecurityKeys.TLS_CLIENT_AUTH, "required")
                .with(NodeKeys.HTTP_PORT, "0")
                .with(NodeKeys.INTERNAL_PORT, nodePorts.get(0).toString())
                .with(NodeKeys.RAFT_PORT, nodePorts.get(1).toString())
                .with(NodeKeys.KAFKA_EXTERNAL_PORT, nodePorts.get(2).toString())
                .with(NodeKeys.KAFKA_EXTERNAL_ADVERTISED_HOST, "localhost")
                .start();
    }

    private static Map<String, Object> tls() {
        return tls(new DevelopmentCa.Validity(Instant.now(), Duration.ofDays(1)));
    }

    private static Map<String, Object> tls(DevelopmentCa.Validity validity) {
        return Logged.certificate(authority, "client", validity);
    }

    private static String address(String listener) {
        return node.node.address(listener).orElseThrow();
    }

    private static Admin admin(String listener, String clientId, Map<String, Object> security) {
        var configs = new HashMap<>(security);
        configs.put("bootstrap.servers", address(listener));
        configs.put("client.id", clientId);
        return Admin.create(configs);
    }

    private static double metric(String name, String label) throws IOException {
        var url = URI.create("http://127.0.0.1:" + node.node.httpPort().orElseThrow() + "/metrics");
        try (var in = url.toURL().openStream()) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8)
                    .lines()
                    .filter(line -> line.startsWith(name + "{") && line.contains(label))
                    .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' ') + 1)))
                    .findFirst()
                    .orElse(Double.NaN);
        }
    }

    /// Only connections in plain text may send slices of files directly.
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void recordsPassBetweenClientsWithAndWithoutTls(boolean writerUsesTls) {
        var topic = "records-" + writerUsesTls;
        node.create(topic, 1);
        var values =
                IntStream.range(0, 50).mapToObj(i -> i + "-".repeat(40_000)).toList();
        try (var producer = KafkaClients.producer(node, writerUsesTls ? tls() : Map.of());
                var consumer = KafkaClients.consumer(node, writerUsesTls ? Map.of() : tls())) {
            values.forEach(value -> {
                var _ = producer.send(new ProducerRecord<>(topic, value));
            });
            consumer.assign(List.of(new TopicPartition(topic, 0)));
            var read = KafkaClients.poll(consumer, values.size());
            assertEquals(values, read.stream().map(ConsumerRecord::value).toList());
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"kafka", "kafka-external"})
    void clientsInPlainTextAreCountedAndListed(String listener) throws Exception {
        var label = "listener=\"" + listener + "\"";
        var open = "weirlog_tls_plaintext_connections_open";
        try (var secure = admin(listener, "secure", tls())) {
            secure.describeCluster().nodes().get();
            await(() -> metric(open, label) == 0);
            var accepted = metric("weirlog_tls_plaintext_connections_accepted_total", label);
            try (var plain = admin(listener, "plain", Map.of())) {
                plain.describeCluster().nodes().get();
                assertTrue(metric(open, label) > 0);
                assertTrue(metric("weirlog_tls_plaintext_connections_accepted_total", label) > accepted);
                await(() -> clients(listener).containsAll(List.of("plain true", "secure false")));
            }
            await(() -> metric(open, label) == 0);
        }
        assertEquals(1, metric("weirlog_tls_mode", "mode=\"allow\""));
    }

    private static List<String> clients(String listener) {
        return node.cluster().listClients(ListClientsRequest.getDefaultInstance()).getClientsList().stream()
                .filter(client -> client.getListener().equals(listener))
                .map(client -> client.getClientId() + " " + client.getPlaintext())
                .toList();
    }

    @Test
    void aPlainPasswordIsAcceptedOnlyOnAConnectionWithTls() throws Exception {
        node.client().admin().access().createUser("ann", "secret".toCharArray());
        var configs = new HashMap<>(tls());
        configs.put("sasl.mechanism", "PLAIN");
        configs.put(
                "sasl.jaas.config",
                "org.apache.kafka.common.security.plain.PlainLoginModule required username=ann password=secret;");
        configs.put("security.protocol", "SASL_SSL");
        try (var admin = Admins.of(node, configs)) {
            assertEquals(1, admin.describeCluster().nodes().get().size());
        }
        configs.put("security.protocol", "SASL_PLAINTEXT");
        try (var admin = Admins.of(node, configs)) {
            Admins.refused(
                    UnsupportedSaslMechanismException.class,
                    admin.describeCluster().nodes());
        }
    }

    @Test
    void anExpiredCertificateIsRefusedAndCounted() throws Exception {
        var over = new DevelopmentCa.Validity(Instant.now().minus(Duration.ofDays(2)), Duration.ofDays(1));
        try (var log = LogLines.collect();
                var admin = admin("kafka", "late", tls(over))) {
            var refused = assertThrows(
                    ExecutionException.class,
                    () -> admin.describeCluster().nodes().get());
            assertInstanceOf(SslAuthenticationException.class, refused.getCause());
            await(() -> !log.containing("has expired").isEmpty());
            log.onlyWithAll("at the kafka port", "the certificate of CN=client, or one above it, has expired");
            await(() -> metric("weirlog_tls_refused_connections_total", "port=\"kafka\",reason=\"expired\"") > 0);
        }
    }

    @Test
    void silentConnectionsGiveWayToUsers(@TempDir Path folder) throws Exception {
        int connectionsMax = 10;
        var files = TestAuthority.in(folder).node();
        var own = files.own().orElseThrow();
        var connections = new ArrayList<Wire>();
        try (var small = KafkaSetup.enforcing(folder)
                .with(SecurityKeys.TLS_MODE, "allow")
                .with(SecurityKeys.TLS_CERTIFICATE, own.certificate().toString())
                .with(SecurityKeys.TLS_KEY, own.key().toString())
                .with(SecurityKeys.TLS_CA, files.authorities().toString())
                .with(RequestKeys.CLIENT_MAX_CONNECTIONS, Integer.toString(connectionsMax))
                .start()) {
            var meters = KafkaSide.of(small).meters();
            for (int i = 1; i <= connectionsMax; i++) {
                connections.add(Wire.to(small));
            }
            await(() -> meters.get("weirlog.connections.open").gauge().value() == connectionsMax);
            try (var user = Wire.to(small)) {
                assertEquals(Errors.NONE, Logged.in(user, NodeSetup.ADMIN_TOKEN).error());
            }
        } finally {
            for (var connection : connections) {
                connection.close();
            }
        }
    }

    @Test
    void everyPortClosesAConnectionThatStaysSilent() throws IOException {
        var ports = new ArrayList<>(nodePorts);
        ports.addAll(List.of(node.clientPort(), KafkaSide.of(node).port()));
        var sockets = new ArrayList<Socket>();
        try {
            for (int port : ports) {
                sockets.add(new Socket(InetAddress.getLoopbackAddress(), port));
            }
            for (var socket : sockets) {
                socket.setSoTimeout(60_000);
                assertEquals(-1, socket.getInputStream().read(), socket::toString);
            }
        } finally {
            for (var socket : sockets) {
                socket.close();
            }
        }
    }
}
