package io.weirlog.cli.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.cli.Console;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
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

    @TempDir
    private Path folder;

    /// @param changes further lines, separated by spaces
    private Console convert(String changes) throws IOException {
        var file = Files.writeString(folder.resolve("server.properties"), LONE_BROKER + changes.replace(' ', '\n'));
        return Console.run("config", "convert", file.toString());
    }

    @Test
    void aNodeAcceptsWhatTheCommandPrints() throws IOException {
        var converted = convert("");
        assertEquals(0, converted.code(), converted::err);
        assertFalse(converted.out().contains("no known key"), converted::out);
        var yaml = Files.writeString(folder.resolve("weirlog.yaml"), converted.out());
        var loaded = Console.run("server", "--config", yaml.toString(), "--print-config");
        assertEquals(0, loaded.code(), loaded::err);
        assertTrue(loaded.out().contains("168h"), loaded::out);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            controller.quorum.bootstrap.servers=a:9093,b:9093,c:9093 | a cluster of its own
            zookeeper.connect=a:2181 offsets.topic.replication.factor=3 | a cluster of its own
            authorizer.class.name=Any super.users=User:ANONYMOUS | never a super user
            listeners=SASL_PLAINTEXT://:9092 sasl.enabled.mechanisms=PLAIN | auth.mode: is off
            broker.rack=${env:RACK} | broker.rack: has a variable
            sasl.oauthbearer.expected.issuer=https://a sasl.oauthbearer.expected.audience=a,b | one audience
            """)
    void aResultThatWouldBehaveDifferentlyIsReported(String changes, String message) throws IOException {
        var converted = convert(changes);
        assertEquals(1, converted.code(), converted::out);
        assertTrue(converted.err().contains(message) && converted.out().contains(message), converted::toString);
    }

    @Test
    void anExternalListenerAdvertisesItsBoundHost() throws IOException {
        var converted = convert("listeners=PLAINTEXT://:9092,EXTERNAL://a.example.org:9094");
        assertEquals(0, converted.code(), converted::err);
    }

    @Test
    void aListenersOpenIdKeysAreConverted() throws IOException {
        var oauth = " listener.name.sasl_plaintext.oauthbearer.sasl.oauthbearer.";
        var converted = convert("authorizer.class.name=Any listeners=SASL_PLAINTEXT://:9092"
                + " sasl.enabled.mechanisms=OAUTHBEARER sasl.oauthbearer.expected.issuer=https://a"
                + oauth + "expected.audience=logs" + oauth + "jwks.endpoint.url=file:///etc/keys.json");
        assertEquals(0, converted.code(), converted::err);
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
