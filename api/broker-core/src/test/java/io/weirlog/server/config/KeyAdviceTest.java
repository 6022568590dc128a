package io.weirlog.server.config;

import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class KeyAdviceTest {
    private static ConfigResult load(String settings) {
        var flags = Stream.of(settings.replace("~", "kafka.listeners.").split(" ", -1))
                .map(one -> one.split("=", 2))
                .map(parts -> new ConfigSources.Flag(parts[0], parts[1], "-c"));
        return NodeConfigLoader.load(new ConfigSources(Optional.empty(), Map.of(), flags.toList(), Map.of()));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            log.retention.hours=1 | topic.defaults.retention.ms, with the unit h
            broker.id=1 | use node.id
            delete.topic.enable=true | no counterpart
            ~a.port=1 | needs kafka.port
            ~a.prot=1 | did you mean kafka.listeners.a.port
            ~external.port=1 | use kafka.external.port
            kafka.port=1 ~a.port=1 | is kafka.port too
            kafka.port=1 ~defualt.tls.mode=on | defualt.port: is missing
            kafka.port=1 ~default.tls.mode=on | tls.certificate: is missing
            kafka.port=1 ~default.tls.client.auth=required | has no effect
            kafka.port=1 ~default.certificate.rules=DEFAULT | no certificate logs in
            kafka.port=1 ~default.mechanisms=GSSAPI | kerberos.keytab: is missing
            kafka.port=1 ~default.mechanisms=none | nobody could log in
            kafka.port=1 ~default.mechanisms=PLAIN ~default.user=ann | excludes
            """)
    void aProblemNamesItsRemedy(String settings, String advice) {
        var problems =
                assertInstanceOf(ConfigResult.Invalid.class, load(settings)).toString();
        assertTrue(problems.contains(advice), problems);
    }

    /// The chart gives all pods one file, but `kafka.port` only to brokers.
    @Test
    void aControllerIgnoresTheListenersOfItsBrokers() {
        var loaded = load("roles=controller ~office.port=9095 ~office.user=ann");
        var config = assertInstanceOf(ConfigResult.Valid.class, loaded).config();
        assertTrue(ListenerConfig.of(config).isEmpty());
    }

    @Test
    void booleansIgnoreCase() {
        var loaded = load("kafka.port=1 auto.create.topics.enable=TRUE topic.defaults.preallocate=True");
        var config = assertInstanceOf(ConfigResult.Valid.class, loaded).config();
        assertTrue(config.network().kafka().orElseThrow().createsTopics());
        assertTrue(config.newTopics().configs().containsValue("true"));
    }
}
