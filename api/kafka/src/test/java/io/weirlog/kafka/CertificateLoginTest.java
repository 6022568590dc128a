package io.weirlog.kafka;

import static io.weirlog.fixture.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.client.AccessOperation;
import io.weirlog.client.AccessRule;
import io.weirlog.client.ResourceType;
import io.weirlog.server.config.SecurityKeys;
import io.weirlog.server.fixture.LogLines;
import io.weirlog.server.fixture.TestNode;
import io.weirlog.server.tls.DevelopmentCa;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.errors.AuthorizationException;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Kafka's clients show a certificate to a node with `auth.mode=on`.
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Timeout(60)
@Tag("slow")
class CertificateLoginTest {
    @SuppressWarnings("TimeInStaticInitializer") // The certificates are for this run.
    private static final DevelopmentCa.Validity VALID = new DevelopmentCa.Validity(Instant.now(), Duration.ofDays(1));

    private static final DevelopmentCa AUTHORITY = DevelopmentCa.create("Test CA", VALID);

    @AutoClose
    private static TestNode node;

    @BeforeAll
    static void start(@TempDir Path folder) throws Exception {
        node = KafkaSetup.mutualTls(folder, AUTHORITY, "app-root", VALID)
                .with(SecurityKeys.AUTH_MODE, "on")
                .with(SecurityKeys.AUTH_SUPER_USERS, "root")
                .with(SecurityKeys.AUTH_CERTIFICATE_RULES, "RULE:^CN=app-(.*)$/$1/L")
                .start();
        node.create("orders", 1);
        var access = node.client().admin().access();
        access.createUser("ann", "secret".toCharArray());
        var rule = AccessRule.allow("ann", AccessOperation.WRITE, ResourceType.TOPIC, "orders");
        access.alterRules(List.of(), List.of(rule), false);
    }

    private static Map<String, Object> showing(String commonName) {
        return new HashMap<>(Logged.certificate(AUTHORITY, commonName, VALID));
    }

    private static RecordMetadata write(Map<String, Object> configs) throws ExecutionException, InterruptedException {
        try (var producer = KafkaClients.producer(node, configs)) {
            return producer.send(new ProducerRecord<>("orders", "one")).get();
        }
    }

    @Test
    void aCertificateHasTheRightsOfItsUser() throws Exception {
        assertTrue(write(showing("app-Ann")).hasOffset());
    }

    @Test
    void aUserWithoutTheRightIsRefused() {
        var refused = assertThrows(ExecutionException.class, () -> write(showing("app-bob")));
        assertInstanceOf(AuthorizationException.class, refused.getCause());
    }

    /// Kafka's protocol has no error for a client that does not use SASL, so only the broker can give the reason.
    /// Runs first, because the port logs only one disconnection a minute.
    @Test
    @Order(1)
    void aCertificateWithoutAMappingIsReportedByItsSubject() {
        try (var log = LogLines.collect();
                var trail = LogLines.trail()) {
            var admin = Admins.of(node, showing("ann"));
            try {
                var names = admin.listTopics().names();
                var reason = "the certificate of CN=ann maps to no user (auth.certificate.rules)";
                await(() -> log.containing("was disconnected").toString().contains(reason));
                await(() -> !trail.containing(reason).isEmpty());
                assertFalse(names.isDone());
            } finally {
                admin.close(Duration.ZERO);
            }
        }
    }

    @Test
    void aCertificateWithoutAMappingDoesNotHinderAPassword() throws Exception {
        var configs = showing("laptop");
        configs.putAll(Logged.scram("SCRAM-SHA-256", "ann", "secret"));
        configs.put("security.protocol", "SASL_SSL");
        try (var trail = LogLines.trail()) {
            assertTrue(write(configs).hasOffset());
            assertEquals(List.of(), trail.containing("CN=laptop"));
        }
    }
}
