package io.weirlog.cli;

import static io.weirlog.fixture.Await.await;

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

/// The production check `addresses` at listeners for other networks.
@EnabledOnOs(value = OS.LINUX, disabledReason = "only Linux has loopback addresses beside 127.0.0.1")
@Tag("slow")
class FurtherListenersTest {
    private static final String PARTNER = "WEIRLOG_KAFKA_LISTENERS_PARTNER_";

    /// Here `localhost` stands for a load balancer, because the broker does not have that name.
    @ParameterizedTest
    @CsvSource({"localhost, pass", "127.0.0.1, fail"})
    void aMachineThatReachesOnlyABalancerPasses(String host, String status, @TempDir Path folder) throws Exception {
        var setup = NodeSetup.in(folder)
                .with(NodeKeys.INTERNAL_ADVERTISED_HOST, "127.0.0.1")
                .with(NodeKeys.CLIENT_ADVERTISED_HOST, "127.0.0.9");
        try (var node = setup.start()) {
            awaitCheck(host + ":" + node.clientPort(), status, "for gRPC: Connection refused.");
        }
    }

    /// The listener has its own authority, which the command does not know, and demands a certificate, which it lacks.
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
            awaitCheck(node.clientAddress(), status, text);
        }
    }

    private static void awaitCheck(String bootstrap, String status, String text) {
        Supplier<String> output = () -> Console.run("cluster", "health", "--production", "-b", bootstrap)
                .out();
        await(
                output,
                () -> output.get()
                        .lines()
                        .anyMatch(line -> line.matches(status + " +addresses: .*") && line.contains(text)));
    }
}
