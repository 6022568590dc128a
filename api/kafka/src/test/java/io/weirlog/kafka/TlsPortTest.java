package io.weirlog.kafka;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.server.NodeStartException;
import io.weirlog.server.fixture.TestNode;
import io.weirlog.server.tls.DevelopmentCa;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.protocol.ApiKeys;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A port that demands TLS, and certificates of its clients.
class TlsPortTest {
    @AutoClose
    private static TestNode node;

    private static Map<String, Object> security;

    @BeforeAll
    static void start(@TempDir Path folder) throws NodeStartException, IOException {
        var valid = new DevelopmentCa.Validity(Instant.now(), Duration.ofDays(1));
        var authority = DevelopmentCa.create("Test CA", valid);
        node = KafkaSetup.mutualTls(folder, authority, "node", valid).start();
        security = Logged.certificate(authority, "client", valid);
    }

    /// Slices of logs go another way here than without TLS.
    @Test
    void carriesRecords() throws Exception {
        node.create("secret", 1);
        var values =
                IntStream.range(0, 50).mapToObj(i -> i + "-".repeat(40_000)).toList();
        try (var producer = KafkaClients.producer(node, security);
                var consumer = KafkaClients.consumer(node, security)) {
            for (var value : values) {
                var _ = producer.send(new ProducerRecord<>("secret", value));
            }
            consumer.assign(List.of(new TopicPartition("secret", 0)));
            var read = KafkaClients.poll(consumer, values.size());
            assertEquals(values, read.stream().map(ConsumerRecord::value).toList());
        }
    }

    /// Nobody else reads the password.
    @Test
    void logsInByPlainPasswords() throws Exception {
        node.client().admin().access().createUser("ann", "secret".toCharArray());
        var configs = new HashMap<>(security);
        configs.put("security.protocol", "SASL_SSL");
        configs.put("sasl.mechanism", "PLAIN");
        configs.put(
                "sasl.jaas.config",
                "org.apache.kafka.common.security.plain.PlainLoginModule required username=ann password=secret;");
        try (var admin = Admins.of(node, configs)) {
            assertEquals(1, admin.describeCluster().nodes().get().size());
        }
    }

    @Test
    void disconnectsWhoComesWithout() throws IOException {
        try (var client = Wire.to(node)) {
            client.send(ApiKeys.API_VERSIONS, 3, Samples.request(ApiKeys.API_VERSIONS, 3));
            assertTrue(client.isClosed());
        }
    }
}
