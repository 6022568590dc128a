package io.weirlog.kafka;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.weirlog.fixture.FreePorts;
import io.weirlog.server.config.NodeKeys;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.regex.Pattern;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Clients inside and outside of a network reach the same brokers at different addresses.
@Timeout(120)
class ExternalPortTest {
    private static final Pattern KAFKA_CLIENT =
            Pattern.compile("\"listener\": *\"(kafka[^\"]*)\"[^}]*\"connections\": *(\\d+)");

    @Test
    void theClientsOfEachPortAreSentToTheirOwnAddresses(@TempDir Path folder) throws Exception {
        var ports = FreePorts.next(2);
        var inside = "127.0.0.1:" + ports.getFirst();
        var outside = "localhost:" + ports.getLast();
        var setup = KafkaSetup.in(folder)
                .with(NodeKeys.KAFKA_PORT, ports.getFirst().toString())
                .with(NodeKeys.KAFKA_EXTERNAL_PORT, ports.getLast().toString())
                .with(NodeKeys.KAFKA_EXTERNAL_ADVERTISED_HOST, "localhost");
        try (var node = setup.start()) {
            node.create("orders", 1);
            assertEquals(inside, toldAt(inside));
            assertEquals(outside, toldAt(outside));

            write(inside, "from inside");
            write(outside, "from outside");
            assertEquals(List.of("from inside", "from outside"), read(outside));
        }
    }

    @Test
    void eachPortIsMeasuredAndListsItsOwnClients(@TempDir Path folder) throws Exception {
        var ports = FreePorts.next(3);
        var setup = KafkaSetup.in(folder)
                .with(NodeKeys.KAFKA_PORT, ports.get(0).toString())
                .with(NodeKeys.KAFKA_EXTERNAL_PORT, ports.get(1).toString())
                .with(NodeKeys.KAFKA_EXTERNAL_ADVERTISED_HOST, "localhost")
                .with(NodeKeys.HTTP_PORT, ports.get(2).toString());
        var metrics = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + ports.get(2) + "/metrics"))
                .build();
        var clients = HttpRequest.newBuilder(metrics.uri().resolve("/v1/ClusterService/ListClients"))
                .header("Content-Type", "application/json")
                .POST(HttpRequest.BodyPublishers.ofString("{}"))
                .build();
        try (var http = HttpClient.newHttpClient();
                var node = setup.start();
                var inside = new Wire(ports.get(0));
                var outside = new Wire(KafkaSide.of(node).port());
                var another = new Wire(KafkaSide.of(node).port())) {
            for (var client : List.of(inside, outside, another)) {
                client.ask(ApiKeys.API_VERSIONS, 0, Samples.request(ApiKeys.API_VERSIONS, 0));
            }
            var lines = http.send(metrics, HttpResponse.BodyHandlers.ofLines())
                    .body()
                    .filter(line -> line.startsWith("weirlog_kafka_connections_open{"))
                    .sorted()
                    .toList();
            assertEquals(
                    List.of(
                            "weirlog_kafka_connections_open{listener=\"kafka\",node=\"1\"} 1.0",
                            "weirlog_kafka_connections_open{listener=\"kafka-external\",node=\"1\"} 2.0"),
                    lines);

            var listed =
                    http.send(clients, HttpResponse.BodyHandlers.ofString()).body();
            var connections = KAFKA_CLIENT
                    .matcher(listed)
                    .results()
                    .map(client -> client.group(1) + " " + client.group(2))
                    .toList();
            assertEquals(List.of("kafka 1", "kafka-external 2"), connections, listed);
        }
    }

    private static String toldAt(String bootstrap) throws ExecutionException, InterruptedException {
        try (var admin = Admin.create(Map.of("bootstrap.servers", bootstrap))) {
            var brokers = admin.describeCluster().nodes().get();
            assertEquals(1, brokers.size());
            var broker = brokers.iterator().next();
            return broker.host() + ":" + broker.port();
        }
    }

    private static void write(String bootstrap, String value) throws ExecutionException, InterruptedException {
        try (var producer = new KafkaProducer<>(
                Map.of("bootstrap.servers", bootstrap), new StringSerializer(), new StringSerializer())) {
            producer.send(new ProducerRecord<>("orders", value)).get();
        }
    }

    /// As a member of a group, whose coordinator is an address too.
    private static List<String> read(String bootstrap) {
        var settings = Map.<String, Object>of(
                "bootstrap.servers", bootstrap, "group.id", "readers", "auto.offset.reset", "earliest");
        try (var consumer = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
            consumer.subscribe(List.of("orders"));
            return KafkaClients.poll(consumer, 2).stream()
                    .map(ConsumerRecord::value)
                    .toList();
        }
    }
}
