package io.weirlog.bench.cluster;

import io.weirlog.fixture.FreePorts;
import io.weirlog.fixture.Kdc;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kerby.kerberos.kerb.KrbException;

/// A real Kafka with tiered storage, ACLs, TLS and every kind of login. The user `mover` has the rights that the manual
/// names, `clerk` only those on topics, and `shop` all.
final class SecuredKafka implements AutoCloseable {
    private static final String SECURITY = "org.apache.kafka.common.security.";
    private static final String PLAIN = SECURITY + "plain.PlainLoginModule required";
    private static final String SCRAM = SECURITY + "scram.ScramLoginModule required";
    private static final String OAUTH = SECURITY + "oauthbearer.OAuthBearerLoginModule required";

    private final TokenIssuer issuer = new TokenIssuer("mover");
    private final List<Integer> ports = List.of(FreePorts.next(), FreePorts.next(), FreePorts.next());
    private final Map<String, String> tls;
    private final Kdc kdc;
    private final String kerberosLogin;
    private final KafkaNodes nodes;
    /// A super user, on the listener that the broker itself uses.
    final Admin admin;

    SecuredKafka(Path folder) throws Exception {
        tls = KafkaNodes.tls(folder.resolve("tls"));
        kdc = new Kdc(folder.resolve("kdc"));
        kerberosLogin = kdc.login("mover");
        nodes = new KafkaNodes(folder, 1, Map.of(), "512m");
        tls.forEach((key, value) -> nodes.configure(1, key, value));
        configureStorage(Files.createDirectory(folder.resolve("store")));
        configureLogins();
        admin = Admin.create(nodes.kafkaClientConfig());
    }

    private void configure(String lines) {
        lines.lines().map(line -> line.split("=", 2)).forEach(pair -> nodes.configure(1, pair[0], pair[1]));
    }

    private void configureStorage(Path store) {
        for (var log : List.of(
                "offsets.topic",
                "transaction.state.log",
                "share.coordinator.state.topic",
                "rlmm.config.remote.log.metadata.topic")) {
            List.of(".replication.factor", ".min.isr", ".num.partitions")
                    .forEach(key -> nodes.configure(1, log + key, "1"));
        }
        configure("""
                remote.log.storage.system.enable=true
                remote.log.storage.manager.class.name=org.apache.kafka.server.log.remote.storage.LocalTieredStorage
                rsm.config.dir=%s
                remote.log.metadata.manager.listener.name=PLAINTEXT
                remote.log.manager.task.interval.ms=500
                log.initial.task.delay.ms=1000
                log.retention.check.interval.ms=1000
                log.cleaner.backoff.ms=500
                log.cleaner.dedupe.buffer.size=2097152
                group.initial.rebalance.delay.ms=0
                """.formatted(store));
    }

    private void configureLogins() throws Exception {
        var listeners = "PLAINTEXT://%s,SASL_SSL://%s,SSL://%s".formatted(nodes.address(1), address(0), address(1));
        configure("""
                listeners=%1$s,CONTROLLER://%2$s
                advertised.listeners=%1$s
                controller.quorum.voters=1@%2$s
                listener.security.protocol.map=PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT,SASL_SSL:SASL_SSL,SSL:SSL
                authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer
                super.users=User:ANONYMOUS;User:shop
                listener.name.ssl.ssl.client.auth=required
                ssl.principal.mapping.rules=RULE:^.+$/mover/
                sasl.enabled.mechanisms=PLAIN,SCRAM-SHA-256,SCRAM-SHA-512,OAUTHBEARER,GSSAPI
                sasl.kerberos.service.name=kafka
                sasl.oauthbearer.jwks.endpoint.url=%3$s
                sasl.oauthbearer.expected.audience=%4$s
                sasl.oauthbearer.expected.issuer=%4$s
                """.formatted(listeners, address(2), issuer.url("/keys"), TokenIssuer.NAME));
        Map.of(
                        "gssapi.sasl.jaas.config",
                        kdc.login(Kdc.onLoopback("kafka")),
                        "plain.sasl.jaas.config",
                        PLAIN + " user_mover=pencil user_clerk=pencil user_shop=pencil;",
                        "scram-sha-256.sasl.jaas.config",
                        SCRAM + ";",
                        "scram-sha-512.sasl.jaas.config",
                        SCRAM + ";",
                        "oauthbearer.sasl.jaas.config",
                        OAUTH + ";",
                        "oauthbearer.sasl.server.callback.handler.class",
                        SECURITY + "oauthbearer.OAuthBearerValidatorCallbackHandler")
                .forEach((key, value) -> nodes.configure(1, "listener.name.sasl_ssl." + key, value));
        nodes.setEnvironment(
                1,
                Map.of(
                        "JDK_JAVA_OPTIONS",
                        javaOptions() + " -Dorg.apache.kafka.sasl.oauthbearer.allowed.urls=" + issuer.url("/keys")));
    }

    /// Returns the options for a short-lived JVM that may use Kerberos.
    String javaOptions() {
        return "-XX:TieredStopAtLevel=1 -Djava.security.krb5.conf=" + kdc.config();
    }

    private String address(int listener) {
        return "127.0.0.1:" + ports.get(listener);
    }

    void start() throws Exception {
        nodes.startAll();
        for (var mechanism : List.of(ScramMechanism.SCRAM_SHA_256, ScramMechanism.SCRAM_SHA_512)) {
            admin.alterUserScramCredentials(List.of(new UserScramCredentialUpsertion(
                            "mover", new ScramCredentialInfo(mechanism, 4_096), "pencil")))
                    .all()
                    .get();
        }
        allow("clerk", ResourceType.TOPIC, "*", AclOperation.READ, AclOperation.DESCRIBE_CONFIGS);
        allow("mover", ResourceType.TOPIC, "*", AclOperation.READ, AclOperation.DESCRIBE_CONFIGS);
        allow("mover", ResourceType.GROUP, "*", AclOperation.DESCRIBE, AclOperation.DESCRIBE_CONFIGS);
        allow("mover", ResourceType.CLUSTER, "kafka-cluster", AclOperation.DESCRIBE);
    }

    private void allow(String user, ResourceType type, String name, AclOperation... operations) throws Exception {
        var resource = new ResourcePattern(type, name, PatternType.LITERAL);
        admin.createAcls(Stream.of(operations)
                        .map(one -> new AclBinding(
                                resource, new AccessControlEntry("User:" + user, "*", one, AclPermissionType.ALLOW)))
                        .toList())
                .all()
                .get();
    }

    /// Returns the properties of a client.
    ///
    /// @param mechanism a SASL mechanism, or `SSL` for a certificate. Only PLAIN has other users than `mover`
    Map<String, String> login(String user, String mechanism) {
        var properties = new HashMap<>(tls);
        if (mechanism.equals("SSL")) {
            properties.putAll(Map.of("bootstrap.servers", address(1), "security.protocol", "SSL"));
            return properties;
        }
        properties.keySet().removeIf(key -> key.startsWith("ssl.keystore."));
        properties.putAll(
                Map.of("bootstrap.servers", address(0), "security.protocol", "SASL_SSL", "sasl.mechanism", mechanism));
        var password = " username=" + user + " password=pencil;";
        properties.putAll(
                switch (mechanism) {
                    case "PLAIN" -> Map.of("sasl.jaas.config", PLAIN + password);
                    case "GSSAPI" -> Map.of("sasl.jaas.config", kerberosLogin, "sasl.kerberos.service.name", "kafka");
                    case "OAUTHBEARER" ->
                        Map.of(
                                "sasl.jaas.config", OAUTH + " clientId=mover clientSecret=pencil;",
                                "sasl.login.callback.handler.class",
                                        SECURITY + "oauthbearer.OAuthBearerLoginCallbackHandler",
                                "sasl.oauthbearer.token.endpoint.url", issuer.url("/token"));
                    default -> Map.of("sasl.jaas.config", SCRAM + password);
                });
        return properties;
    }

    @Override
    public void close() throws KrbException {
        admin.close();
        nodes.close();
        issuer.close();
        kdc.close();
    }
}
