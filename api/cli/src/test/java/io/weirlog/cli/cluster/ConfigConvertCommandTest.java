package io.weirlog.cli.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.cli.Console;
import io.weirlog.server.config.ConfigResult;
import io.weirlog.server.config.ConfigSources;
import io.weirlog.server.config.NodeConfigLoader;
import io.weirlog.server.security.OpenPorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ConfigConvertCommandTest {
    /// One broker that is its own controller, with the kinds of keys that a new installation of Kafka 4 has.
    private static final String LONE_BROKER = """
            # The only node.
            process.roles=broker,controller
            node.id=1
            controller.quorum.bootstrap.servers=localhost:9093
            listeners=PLAINTEXT://:9092,CONTROLLER://:9093
            advertised.listeners=PLAINTEXT://localhost:9092,CONTROLLER://localhost:9093
            controller.listener.names=CONTROLLER
            inter.broker.listener.name=PLAINTEXT
            listener.security.protocol.map=CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT,EXTERNAL:PLAINTEXT
            num.network.threads=3
            socket.request.max.bytes=104857600
            log.dirs=/srv/kafka
            num.partitions=1
            offsets.topic.replication.factor=1
            share.coordinator.state.topic.min.isr=1
            log.retention.hours=168
            log.segment.bytes=1073741824
            log.retention.check.interval.ms=300000
            """;

    /// Words that stand for several lines. The command copies Weirlog's own keys, as those of `+tls`.
    private static final Map<String, String> PARTS = Map.of(
            "+acls", "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer",
            "+tls", "tls.mode=on tls.certificate=node.crt tls.key=node.key tls.ca=ca.crt",
            "+scram", "listeners=SASL_PLAINTEXT://:9092 sasl.enabled.mechanisms=SCRAM-SHA-512",
            "+mutual", "listeners=SSL://:9092 ssl.client.auth=required",
            "+issuer", "sasl.oauthbearer.expected.issuer=https://a sasl.oauthbearer.expected.audience=all",
            "+oauth", "listeners=SASL_PLAINTEXT://:9092 sasl.enabled.mechanisms=OAUTHBEARER",
            "+signed",
                    "listener.name.sasl_plaintext.oauthbearer.sasl.server.callback.handler.class="
                            + "org.apache.kafka.common.security.oauthbearer.OAuthBearerValidatorCallbackHandler");

    @TempDir
    private Path folder;

    /// @param changes further lines, separated by spaces
    private Console convert(String changes) throws IOException {
        var lines = Stream.of(changes.split(" ", -1))
                .map(word -> PARTS.getOrDefault(word, word).replace(' ', '\n'))
                .collect(Collectors.joining("\n"));
        var file = Files.writeString(folder.resolve("server.properties"), LONE_BROKER + lines);
        return Console.run("config", "convert", file.toString());
    }

    @Test
    void aNodeAcceptsWhatTheCommandPrints() throws IOException {
        var converted = convert("").succeeded();
        assertFalse(converted.out().contains("no known key"), converted::out);
        var yaml = Files.writeString(folder.resolve("weirlog.yaml"), converted.out());
        var loaded = Console.run("server", "--config", yaml.toString(), "--print-config")
                .succeeded();
        assertTrue(loaded.out().contains("168h"), loaded::out);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            controller.quorum.bootstrap.servers=a:9093,b:9093,c:9093 | a cluster of its own
            zookeeper.connect=a:2181 offsets.topic.replication.factor=3 | a cluster of its own
            +acls super.users=User:ANONYMOUS | never a super user
            listeners=SASL_PLAINTEXT://:9092 sasl.enabled.mechanisms=PLAIN | auth.mode: is off
            broker.rack=${env:RACK} | broker.rack: has a variable
            sasl.oauthbearer.expected.issuer=https://a sasl.oauthbearer.expected.audience=a,b | one audience
            +acls +scram | ports for nodes
            +acls listeners=PLAINTEXT://127.0.0.1:9092 | ports for nodes
            +scram listeners=PLAINTEXT://127.0.0.1:9091,SASL_PLAINTEXT://:9092 | auth.mode: is off
            listeners=PLAINTEXT://10.0.0.1:9092,CONTROLLER://b:9093 controller.quorum.voters=1@b:9093 | internal.host
            process.roles=controller listeners=CONTROLLER://:1 listener.security.protocol.map=CONTROLLER:SSL | for nodes
            +acls +tls allow.everyone.if.no.acl.found=true | allow.everyone.if.no.acl.found: may decide
            +tls authorizer.class.name=org.example.Directory | authorizer.class.name
            +acls +tls super.users=User:ann;bob | 'bob'
            principal.builder.class=org.example.Names | principal.builder.class: may decide
            listener.name.plaintext.principal.builder.class=org.example.Names | principal.builder.class: may decide
            create.topic.policy.class.name=org.example.Policy | create.topic.policy.class.name: may decide
            max.connections.per.ip.overrides=10.0.0.9:0 | overrides: may decide
            delete.topic.enable=false | delete.topic.enable: may decide
            key.of.a.later.version=1 | key.of.a.later.version: may decide
            +acls +tls listeners=SSL://:9092 ssl.client.auth=requested | without a certificate
            +acls +tls +mutual listener.name.ssl.ssl.truststore.location=partner.jks | default.tls.ca
            +acls +tls +mutual listener.name.ssl.ssl.truststore.certificates=PEM | default.tls.ca
            +acls +tls +scram sasl.enabled.mechanisms=PLAIN | JAAS
            +acls +tls +scram listeners=PLAINTEXT://:9091,SASL_PLAINTEXT://10.0.0.1:9092 | with a password
            +acls +tls +scram listeners=SASL_SSL://:1 listener.name.sasl_ssl.ssl.client.auth=required | with a password
            +acls +tls +scram +issuer | with an OpenID token
            +acls +tls +oauth +issuer | unsigned
            +acls +tls +oauth +signed | auth.oidc.issuer: is missing
            +acls +tls +oauth +signed +issuer listener.name.b.sasl.oauthbearer.sub.claim.name=mail | user.claim
            +acls +tls +scram sasl.enabled.mechanisms=GSSAPI | default_realm
            """)
    void aResultThatWouldBehaveDifferentlyIsReported(String changes, String message) throws IOException {
        var converted = convert(changes);
        assertEquals(1, converted.code(), converted::out);
        assertTrue(converted.err().contains(message) && converted.out().contains(message), converted::toString);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            listeners=PLAINTEXT://127.0.0.1:9092,CONTROLLER://127.0.0.1:9093 | client.host: 127.0.0.1
            listeners=EXTERNAL://127.0.0.1:9094,PLAINTEXT://10.0.0.1:9092 | client.host: 10.0.0.1
            process.roles=controller listeners=CONTROLLER://10.0.0.1:9093 | client.host: 10.0.0.1
            delete.topic.enable=TRUE allow.everyone.if.no.acl.found=true principal.builder.class= | kafka.port
            +acls +tls +mutual ssl.truststore.location=a listener.name.ssl.ssl.truststore.location=a | tls.ca: ca.crt
            config.providers=env config.providers.env.class=Env zookeeper.set.acl=true | kafka.port
            +acls +tls +scram allow.everyone.if.no.acl.found=false | auth.mode: on
            """)
    void aResultThatAdmitsTheSameClientsSucceeds(String changes, String line) throws IOException {
        var converted = convert(changes).succeeded();
        assertTrue(converted.out().contains(line), converted::out);
    }

    /// The node's own notices are the oracle, so a port that they learn about must be compared too.
    @Test
    void noClosedBrokerBecomesANodeWithAnOpenPort() throws IOException {
        int succeeded = 0;
        for (var host : List.of("", "0.0.0.0", "[::]", "10.0.0.1", "127.0.0.1", "[::1]")) {
            for (var protocol : List.of("PLAINTEXT", "SSL", "SASL_PLAINTEXT", "SASL_SSL")) {
                for (var more : List.of("", "+acls", "+tls", "+acls +tls")) {
                    var converted = convert("+scram ssl.client.auth=required listeners=%s://%s:9092 %s"
                            .formatted(protocol, host, more));
                    if (converted.code() == 0) {
                        boolean wasOpen = protocol.equals("PLAINTEXT")
                                && !more.contains("+acls")
                                && !List.of("127.0.0.1", "[::1]").contains(host);
                        assertEquals(wasOpen, hasOpenPort(converted.out()), converted::out);
                        succeeded++;
                    }
                }
            }
        }
        assertEquals(36, succeeded);
    }

    private boolean hasOpenPort(String yaml) throws IOException {
        var file = Files.writeString(folder.resolve("weirlog.yaml"), yaml);
        var loaded = NodeConfigLoader.load(new ConfigSources(Optional.of(file), Map.of(), List.of(), Map.of()));
        var config = assertInstanceOf(ConfigResult.Valid.class, loaded).config();
        return !OpenPorts.notices(config).isEmpty();
    }

    @Test
    void aListenersCertificateRulesAreConverted() throws IOException {
        var converted = convert("+acls +tls listeners=SSL://:9092 ssl.client.auth=required"
                        + " listener.name.ssl.ssl.principal.mapping.rules=RULE:CN=(.*)/p-$1/")
                .succeeded();
        assertTrue(converted.out().contains("default.certificate.rules: 'RULE:CN=(.*)/p-$1/'"), converted::out);
    }

    @Test
    void anExternalListenerAdvertisesItsBoundHost() throws IOException {
        convert("listeners=PLAINTEXT://:9092,EXTERNAL://a.example.org:9094").succeeded();
    }

    @Test
    void aListenersOpenIdKeysAreConverted() throws IOException {
        var oauth = " listener.name.sasl_plaintext.oauthbearer.sasl.oauthbearer.";
        var converted = convert("+acls +tls +oauth +signed +issuer" + oauth + "expected.audience=logs" + oauth
                        + "jwks.endpoint.url=file:///etc/keys.json")
                .succeeded();
        assertTrue(converted.lines().contains("auth.oidc.audience: logs"), converted::out);
        assertTrue(converted.lines().contains("auth.oidc.keys: '/etc/keys.json'"), converted::out);
    }

    @Test
    void aMissingFileIsNamed() {
        var converted =
                Console.run("config", "convert", folder.resolve("absent").toString());
        assertEquals(1, converted.code());
        assertTrue(converted.err().contains("absent"), converted::err);
    }
}
