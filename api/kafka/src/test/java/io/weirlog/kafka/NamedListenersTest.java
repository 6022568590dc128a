package io.weirlog.kafka;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.security.auth.module.Krb5LoginModule;
import io.weirlog.client.AccessOperation;
import io.weirlog.client.AccessRule;
import io.weirlog.client.ResourceType;
import io.weirlog.client.TlsOptions;
import io.weirlog.fixture.Await;
import io.weirlog.fixture.FreePorts;
import io.weirlog.fixture.Kdc;
import io.weirlog.server.config.KeyRules;
import io.weirlog.server.config.NodeKeys;
import io.weirlog.server.config.SecurityKeys;
import io.weirlog.server.fixture.LogLines;
import io.weirlog.server.fixture.NodeSetup;
import io.weirlog.server.fixture.TestCluster;
import io.weirlog.server.tls.DevelopmentCa;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import javax.security.auth.Subject;
import javax.security.sasl.Sasl;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.errors.SaslAuthenticationException;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.errors.UnsupportedSaslMechanismException;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Each Kafka listener has its own address, TLS and logins.
@Timeout(120)
class NamedListenersTest {
    private static final Map<String, Object> ANN = Logged.scram("SCRAM-SHA-512", "ann", "secret");

    private final DevelopmentCa.Validity valid = new DevelopmentCa.Validity(Instant.now(), Duration.ofDays(1));
    private final DevelopmentCa authority = DevelopmentCa.create("Test CA", valid);
    private final int first = FreePorts.next();
    private final int second = FreePorts.next();
    private final int third = FreePorts.next();

    @TempDir
    private Path folder;

    @Test
    @Tag("slow")
    void oneNodeServesPlainTextScramAndKerberos() throws Exception {
        try (var kdc = new Kdc(folder.resolve("kdc"));
                var node = threeListeners(kdc).start()) {
            var access = node.client().admin().access();
            access.createUser("ann", "secret".toCharArray());
            for (var user : List.of("inside", "ann", "bob")) {
                node.create(user, 1);
                var rule = AccessRule.allow(user, AccessOperation.WRITE, ResourceType.TOPIC, user);
                access.alterRules(List.of(), List.of(rule), false);
            }
            var bob = kerberos(kdc.login("Bob/laptop"));
            assertActsAs("inside", "ann", at(first, Map.of()));
            assertActsAs("ann", "bob", at(second, encrypted(ANN)));
            assertActsAs("bob", "inside", at(third, bob));

            for (var misplaced : List.of(at(first, ANN), at(third, ANN), at(first, bob), at(second, encrypted(bob)))) {
                refused(UnsupportedSaslMechanismException.class, misplaced, "ann");
            }
            assertDisconnectsWithoutLogin(second);
            assertDisconnectsWithoutLogin(third);
            assertLoginFails("maps to no user", kerberos(kdc.login("eve")));
            assertLoginFails("auth.admin.token.file", kerberos(kdc.login("admin/laptop")));
            kdc.keytab(Kdc.onLoopback("other"));
            bob.put("sasl.kerberos.service.name", "other");
            assertLoginFails("Kerberos", bob);
            assertLogsInWithoutHeaders(kdc.keytab("old/laptop"), "old/laptop");
            var notices = node.client().admin().health().notices().toString();
            assertTrue(notices.contains("acts as the user 'inside'"), notices);
        }
    }

    /// Logs in as clients with version 0 of the handshake do. They send an empty message, and expect no last answer.
    private void assertLogsInWithoutHeaders(Path keytab, String principal) throws Exception {
        var subject = new Subject();
        var module = new Krb5LoginModule();
        module.initialize(
                subject,
                null,
                Map.of(),
                Map.of("useKeyTab", "true", "keyTab", keytab.toString(), "principal", principal));
        assertTrue(module.login() && module.commit());
        try (var client = new Wire(third)) {
            Logged.handshake(client, 0, "GSSAPI");
            var _ = Subject.callAs(subject, () -> {
                var host = Kdc.onLoopback("").substring(1);
                var sasl = Sasl.createSaslClient(
                        new String[] {"GSSAPI"}, null, "kafka", host, Map.of(Sasl.SERVER_AUTH, "true"), null);
                var challenge = new byte[0];
                while (!sasl.isComplete()) {
                    client.send(Wire.framed(ByteBuffer.wrap(sasl.evaluateChallenge(challenge))));
                    challenge = sasl.isComplete() ? challenge : Utils.toArray(client.readFrame());
                }
                return sasl;
            });
            assertEquals(
                    ApiKeys.METADATA,
                    client.ask(ApiKeys.METADATA, 1, Samples.request(ApiKeys.METADATA, 1))
                            .apiKey());
        }
    }

    private NodeSetup threeListeners(Kdc kdc) throws Exception {
        var own = authority.node("outside", List.of("127.0.0.1"), valid);
        var service = Kdc.onLoopback("kafka");
        return with(
                KafkaSetup.enforcing(folder).with(NodeKeys.KAFKA_PORT, Integer.toString(first)),
                "default.user=inside",
                "outside.port=" + second,
                "outside.tls.mode=on",
                "outside.tls.certificate=" + Files.writeString(folder.resolve("own.crt"), own.certificatePem()),
                "outside.tls.key=" + Files.writeString(folder.resolve("own.key"), own.keyPem()),
                "outside.mechanisms=SCRAM-SHA-512",
                "office.port=" + third,
                "office.mechanisms=GSSAPI",
                "office.kerberos.principal=" + service + "@" + Kdc.REALM,
                "office.kerberos.keytab=" + kdc.keytab(service),
                "office.kerberos.rules=RULE:[2:$1@$0](.*@WEIRLOG.TEST)s/@.*///L");
    }

    @Test
    void aListenerBehindAProxyRequiresPlainWithoutTls() throws Exception {
        try (var node = with(KafkaSetup.in(folder), "proxy.port=" + first, "proxy.mechanisms=PLAIN")
                .start()) {
            node.create("orders", 1);
            node.client().admin().access().createUser("ann", "secret".toCharArray());
            var plain = at(first, ANN);
            plain.put("sasl.mechanism", "PLAIN");
            plain.put(
                    "sasl.jaas.config",
                    "org.apache.kafka.common.security.plain.PlainLoginModule required username=ann password=secret;");
            assertWrites("orders", plain);
            assertDisconnectsWithoutLogin(first);
        }
    }

    @Test
    @Tag("slow")
    void listenersOfANodeWithTlsDecideWhetherACertificateLogsIn() throws Exception {
        var own = authority.node("node", List.of("127.0.0.1"), valid);
        var trusted = Files.writeString(folder.resolve("ca.crt"), authority.certificatePem());
        var setup = KafkaSetup.in(folder.resolve("data"))
                .with(SecurityKeys.TLS_MODE, "on")
                .with(SecurityKeys.TLS_CA, trusted.toString())
                .with(SecurityKeys.TLS_CLIENT_AUTH, "optional")
                .with(
                        SecurityKeys.TLS_CERTIFICATE,
                        Files.writeString(folder.resolve("crt"), own.certificatePem())
                                .toString())
                .with(
                        SecurityKeys.TLS_KEY,
                        Files.writeString(folder.resolve("key"), own.keyPem()).toString())
                .withClient(builder -> builder.tls(TlsOptions.trusting(trusted)));
        try (var node = with(
                                setup,
                                "a.port=" + first,
                                "a.tls.mode=off",
                                "b.port=" + second,
                                "b.mechanisms=none",
                                "c.port=" + third,
                                "c.mechanisms=PLAIN")
                        .start();
                var log = LogLines.collect()) {
            node.create("a", 1);
            node.create("b", 1);
            var showing = showing(own);
            assertWrites("a", at(first, Map.of()));
            assertWrites("b", at(second, showing));
            try (var _ = Admin.create(at(third, showing))) {
                Await.await(() -> !log.containing("its listener requires SASL").isEmpty());
            }
        }
    }

    @Test
    @Tag("slow")
    void aListenersRulesKeepItsAuthorityFromNamingASuperUser() throws Exception {
        var own = authority.node("node", List.of("127.0.0.1"), valid);
        var partner = DevelopmentCa.create("Partner CA", valid);
        var setup = KafkaSetup.enforcing(folder).with(SecurityKeys.AUTH_SUPER_USERS, "CN=root");
        for (var name : List.of("trusted", "partner")) {
            setup = with(
                    setup,
                    name + ".tls.mode=on",
                    name + ".tls.client.auth=required",
                    name + ".tls.certificate=" + Files.writeString(folder.resolve("own.crt"), own.certificatePem()),
                    name + ".tls.key=" + Files.writeString(folder.resolve("own.key"), own.keyPem()),
                    name + ".tls.ca=" + Files.writeString(folder.resolve("partner.crt"), partner.certificatePem()));
        }
        var rules = "partner.certificate.rules=RULE:^CN=(.*)$/partner-$1/";
        try (var node = with(setup, "trusted.port=" + first, "partner.port=" + second, rules)
                .start()) {
            node.create("partner-root", 1);
            node.create("payroll", 1);
            var rule = AccessRule.allow("partner-root", AccessOperation.WRITE, ResourceType.TOPIC, "partner-root");
            node.client().admin().access().alterRules(List.of(), List.of(rule), false);
            var root = showing(partner.client("root", valid));
            assertActsAs("partner-root", "payroll", at(second, root));
            assertWrites("payroll", at(first, root));
            var notices = node.client().admin().health().notices().toString();
            assertTrue(notices.contains("kafka.listeners.trusted.certificate.rules"), notices);
            assertFalse(notices.contains("partner"), notices);
        }
    }

    @Test
    @Tag("slow")
    void aListenerTakesItsRenewedCertificate() throws Exception {
        var own = authority.node("outside", List.of("127.0.0.1"), valid);
        var certificate = Files.writeString(folder.resolve("own.crt"), own.certificatePem());
        var key = Files.writeString(folder.resolve("own.key"), own.keyPem());
        var setup = with(
                KafkaSetup.in(folder.resolve("data")).with(SecurityKeys.TLS_RELOAD_INTERVAL, "20ms"),
                "outside.port=" + first,
                "outside.tls.mode=on",
                "outside.tls.certificate=" + certificate,
                "outside.tls.key=" + key);
        try (var node = setup.start();
                var log = LogLines.collect()) {
            node.create("orders", 1);
            var next = DevelopmentCa.create("Next CA", valid);
            var ending = new DevelopmentCa.Validity(Instant.now().minus(Duration.ofDays(89)), Duration.ofDays(90));
            var renewed = next.node("outside", List.of("127.0.0.1"), ending);
            Files.writeString(certificate, renewed.certificatePem());
            Files.writeString(key, renewed.keyPem());
            // Loading this certificate causes a warning, because it has only a day left.
            Await.await(() ->
                    !log.containing("certificate of kafka-outside expires").isEmpty());
            var client = at(first, encrypted(Map.of()));
            client.putAll(Map.of("security.protocol", "SSL", "ssl.truststore.certificates", next.certificatePem()));
            assertWrites("orders", client);
        }
    }

    @Test
    @Tag("slow")
    void aListenersRefusalIsNotRecordedAsObserved() throws Exception {
        var setup = KafkaSetup.enforcing(folder).with(SecurityKeys.AUTH_MODE, "observe");
        try (var _ = with(setup, "outside.port=" + first, "outside.mechanisms=SCRAM-SHA-512")
                        .start();
                var trail = LogLines.trail()) {
            assertDisconnectsWithoutLogin(first);
            Await.await(() -> !trail.containing("kafka-outside").isEmpty());
            trail.onlyWithAll("kafka-outside", "\"outcome\":\"refused\"");
        }
    }

    @Test
    @Tag("slow")
    void eachBrokerNamesTheListenerWithoutLoginsOfAnother() throws Exception {
        try (var cluster = KafkaSetup.cluster(folder, 2)
                .with(SecurityKeys.AUTH_SUPER_USERS, "root")
                .with(2, KeyRules.find("kafka.listeners.default.user").orElseThrow(), "root")
                .startAll()) {
            for (int id = 1; id <= 2; id++) {
                var notices = cluster.node(id).client().admin().health().notices().stream()
                        .filter(notice -> notice.contains("without a login"));
                assertEquals(
                        List.of("any client that reaches the listener kafka of broker 2 acts as the super user 'root'"
                                + " without a login"),
                        notices.toList());
            }
        }
    }

    @Test
    void aRefusedMechanismIsLogged() throws Exception {
        try (var node = KafkaSetup.in(folder).start();
                var log = LogLines.collect();
                var client = new Wire(KafkaSide.of(node).port())) {
            Logged.handshake(client, 1, "GSSAPI");
            log.onlyWithAll("'GSSAPI'", "SCRAM-SHA-256");
        }
    }

    @Test
    void anAdvertisedWildcardIsReportedAtTheStartAndInHealth() throws Exception {
        try (var log = LogLines.collect();
                var node = KafkaSetup.in(folder)
                        .with(NodeKeys.KAFKA_EXTERNAL_PORT, "0")
                        .with(NodeKeys.KAFKA_EXTERNAL_ADVERTISED_HOST, "0.0.0.0")
                        .start()) {
            log.only("kafka.external.advertised.host");
            var notices = node.client().admin().health().notices().toString();
            assertTrue(notices.contains("kafka.external.advertised.host"), notices);
        }
    }

    @Test
    @Tag("slow")
    void clientsGetEachBrokersAddressOfTheirListener() throws Exception {
        var ports = new ConcurrentHashMap<Path, Integer>();
        try (var cluster = new TestCluster(
                folder,
                3,
                1,
                home -> with(
                        KafkaSetup.in(home), "office.port=" + ports.computeIfAbsent(home, _ -> FreePorts.next())))) {
            cluster.startAll();
            var expected = ports.values().stream().sorted().toList();
            assertEquals(3, expected.size());
            for (var port : expected) {
                try (var admin = Admin.create(at(port, Map.of()))) {
                    Await.await(() ->
                            admin.describeCluster().nodes().toCompletionStage().toCompletableFuture().join().stream()
                                    .map(Node::port)
                                    .sorted()
                                    .toList()
                                    .equals(expected));
                }
            }
        }
    }

    private static NodeSetup with(NodeSetup base, String... settings) {
        var setup = base;
        for (var setting : settings) {
            var parts = setting.split("=", 2);
            setup = setup.with(KeyRules.find("kafka.listeners." + parts[0]).orElseThrow(), parts[1]);
        }
        return setup;
    }

    private static Map<String, Object> at(int port, Map<String, Object> login) {
        var all = new HashMap<>(login);
        all.put("bootstrap.servers", "127.0.0.1:" + port);
        return all;
    }

    private Map<String, Object> encrypted(Map<String, Object> login) {
        var all = new HashMap<>(login);
        all.put("security.protocol", "SASL_SSL");
        all.put("ssl.truststore.type", "PEM");
        all.put("ssl.truststore.certificates", authority.certificatePem());
        return all;
    }

    private Map<String, Object> showing(DevelopmentCa.Issued certificate) {
        var all = encrypted(Map.of("ssl.keystore.type", "PEM"));
        all.put("ssl.keystore.certificate.chain", certificate.certificatePem());
        all.put("ssl.keystore.key", certificate.keyPem());
        all.put("security.protocol", "SSL");
        return all;
    }

    private static Map<String, Object> kerberos(String login) {
        return new HashMap<>(Map.of(
                "security.protocol",
                "SASL_PLAINTEXT",
                "sasl.kerberos.service.name",
                "kafka",
                "sasl.jaas.config",
                login));
    }

    /// Each user may write only to the topic of its own name.
    private static void assertActsAs(String user, String other, Map<String, Object> client) throws Exception {
        assertWrites(user, client);
        refused(TopicAuthorizationException.class, client, other);
    }

    private static void assertWrites(String topic, Map<String, Object> client) throws Exception {
        try (var producer = new KafkaProducer<>(client, new StringSerializer(), new StringSerializer())) {
            assertEquals(
                    0, producer.send(new ProducerRecord<>(topic, "one")).get().offset());
        }
    }

    private void assertLoginFails(String reason, Map<String, Object> login) {
        var message = refused(SaslAuthenticationException.class, at(third, login), "bob");
        assertTrue(message.contains(reason), message);
    }

    private static String refused(Class<? extends Exception> expected, Map<String, Object> client, String topic) {
        try (var admin = Admin.create(client)) {
            return Admins.refused(expected, admin.describeTopics(List.of(topic)).allTopicNames());
        }
    }

    private static void assertDisconnectsWithoutLogin(int port) throws IOException {
        try (var client = new Wire(port)) {
            assertThrows(
                    IOException.class, () -> client.ask(ApiKeys.METADATA, 1, Samples.request(ApiKeys.METADATA, 1)));
        }
    }
}
