package io.weirlog.kafka.admin;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.server.config.ConfigResult;
import io.weirlog.server.config.ConfigSources;
import io.weirlog.server.config.KafkaConversion;
import io.weirlog.server.config.KafkaKeys;
import io.weirlog.server.config.KeyRules;
import io.weirlog.server.config.NodeConfigLoader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import kafka.server.KafkaConfig;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class KafkaKeysTest {
    private static final String BROKER = """
            broker.id=2
            controller.quorum.voters=1@a:9093, 2@b:9093
            controller.listener.names=CONTROLLER
            listeners=CONTROLLER://:9093,IN://[::1]:9092,OUT_SIDE://:9094
            advertised.listeners=OUT_SIDE://b.example.org:19094
            listener.security.protocol.map=IN:PLAINTEXT,OUT_SIDE:SASL_PLAINTEXT
            listener.name.out_side.sasl.enabled.mechanisms=PLAIN
            listener.name.out_side.plain.sasl.jaas.config=Module required password="hunter2";
            authorizer.class.name=StandardAuthorizer
            super.users=User:O'Neil;User:Zoë
            log.retention.minutes=90
            log.retention.hours=168
            delete.topic.enable=false
            """;

    private static KafkaConversion convert(String text) throws IOException {
        return new KafkaConversion(text.getBytes(StandardCharsets.UTF_8));
    }

    @Test
    void eachKeyOfKafkaIsEitherOursOrHasAdvice() {
        var wrong = KafkaConfig.configDef().names().stream()
                .filter(name -> KeyRules.find(name).isPresent()
                        == KafkaKeys.advice(name).isPresent());
        assertEquals(List.of(), wrong.toList());
    }

    /// A plugin may decide anything, so each new one of Kafka needs a decision.
    @Test
    void onlyPluginsThatAdmitNobodyMayBeLeftOut() throws IOException {
        var harmless =
                "(remote\\.log|group\\.(share|streams)|replica\\.selector|sasl\\.(login|client)|.*retriever)\\..*";
        for (var name : KafkaConfig.configDef().names()) {
            if (name.matches(".*\\.class(\\.name)?")) {
                assertEquals(
                        name.matches(harmless),
                        convert(name + "=Own").problems().isEmpty(),
                        name);
            }
        }
    }

    @Test
    void aNodeAcceptsTheConvertedFile(@TempDir Path folder) throws IOException {
        var yaml = convert(BROKER).yaml();
        assertEquals("""
                auth.mode: on
                auth.super.users: 'User:O''Neil;User:Zoë'
                auto.create.topics.enable: true
                controller.quorum: '1@a, 2@b'
                kafka.listeners.default.host: '::1'
                kafka.listeners.default.tls.mode: off
                kafka.listeners.default.user: ANONYMOUS
                kafka.listeners.outside.advertised.host: b.example.org
                kafka.listeners.outside.advertised.port: 19094
                kafka.listeners.outside.mechanisms: PLAIN
                kafka.listeners.outside.port: 9094
                kafka.listeners.outside.tls.mode: off
                kafka.port: 9092
                node.id: 2
                topic.defaults.retention.ms: 90m
                """.lines().toList(), yaml.subList(0, yaml.indexOf("")));
        assertTrue(yaml.toString().contains("delete.topic.enable: it has no counterpart"));
        assertFalse(yaml.toString().contains("hunter2"));
        var file = Files.write(folder.resolve("weirlog.yaml"), yaml);
        var loaded = NodeConfigLoader.load(new ConfigSources(Optional.of(file), Map.of(), List.of(), Map.of()));
        var config = assertInstanceOf(ConfigResult.Valid.class, loaded).config();
        assertEquals(Map.of("retention.ms", "5400000"), config.newTopics().configs());
    }

    @Test
    void encodingsAndLineEndsChangeNothing() throws IOException {
        var saved = "\uFEFF" + BROKER.replace("\n", " \r\n\r\n");
        for (var file : List.of(saved.getBytes(StandardCharsets.UTF_8), saved.getBytes(StandardCharsets.UTF_16LE))) {
            assertEquals(convert(BROKER).yaml(), new KafkaConversion(file).yaml());
        }
        var latin = ("# M\u00fcller\n" + BROKER).getBytes(StandardCharsets.ISO_8859_1);
        assertEquals(
                "it has invalid UTF-8 at line 1, column 4: save it as UTF-8",
                assertThrows(IllegalArgumentException.class, () -> new KafkaConversion(latin))
                        .getMessage());
    }

    @Test
    void securityAndRetentionNeverFallBackToDefaults() throws IOException {
        assertTrue(convert("log.retention.hours=-1").yaml().contains("topic.defaults.retention.ms: -1"));
        assertEquals(1, convert("log.retention.hours=720 # a month").problems().size());
        assertTrue(convert("listeners=SSL://:9093").problems().getFirst().contains("tls.certificate"));
        assertThrows(IllegalArgumentException.class, () -> convert("listeners=OUT://:9093"));
        assertThrows(IllegalArgumentException.class, () -> convert("bootstrap.servers=a:9092"));
    }
}
