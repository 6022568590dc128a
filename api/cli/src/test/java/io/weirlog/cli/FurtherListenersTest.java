package io.weirlog.cli;

import static io.weirlog.testing.Await.await;

import io.weirlog.kafka.KafkaPort;
import io.weirlog.server.config.NodeKeys;
import io.weirlog.server.fixture.NodeSetup;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The production check `addresses` at a listener for another network. It has its own authority, which the command does
/// not know, and demands a certificate, which the command lacks.
@EnabledOnOs(value = OS.LINUX, disabledReason = "only Linux has loopback addresses beside 127.0.0.1")
@Tag("slow")
class FurtherListenersTest {
    private static final String PARTNER = "WEIRLOG_KAFKA_LISTENERS_PARTNER_";

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            127.0.0.1 | pass | reaches 3 advertised addresses.
            127.0.0.9 | pass | reaches 2 advertised addresses. Try the others from their own networks. Broker 1
            localhost | fail | No name matching localhost
            0.0.0.0   | fail | other machines cannot reach a wildcard
            """)
    void onlyAWrongNameFails(String host, String status, String text, @TempDir Path folder) throws Exception {
        var partner = TlsScene.in(folder.resolve("partner"));
        var own = partner.write("own", partner.authority().node("own", List.of("127.0.0.1"), TlsScene.valid()));
        var setup = NodeSetup.in(folder.resolve("data"))
                .serving(KafkaPort::new)
                .with(NodeKeys.KAFKA_PORT, "0")
                .withVariable(PARTNER + "PORT", "0")
                .withVariable(PARTNER + "ADVERTISED_HOST", host)
                .withVariable(PARTNER + "TLS_MODE", "on")
                .withVariable(PARTNER + "TLS_CLIENT_AUTH", "required")
                .withVariable(PARTNER + "TLS_CA", partner.ca().toString())
                .withVariable(PARTNER + "TLS_CERTIFICATE", own.certificate().toString())
                .withVariable(PARTNER + "TLS_KEY", own.key().toString());
        try (var node = setup.start()) {
            Supplier<String> output = () -> Console.run("cluster", "health", "--production", "-b", node.clientAddress())
                    .out();
            await(
                    output,
                    () -> output.get()
                            .lines()
                            .anyMatch(line -> line.matches(status + " +addresses: .*") && line.contains(text)));
        }
    }
}
