package io.weirlog.server.tls;

import static io.weirlog.fixture.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.server.config.NodeKeys;
import io.weirlog.server.config.SecurityKeys;
import io.weirlog.server.fixture.NodeSetup;
import io.weirlog.server.fixture.TestNode;
import io.weirlog.v1.ClusterSubject;
import io.weirlog.v1.ExplainRequest;
import io.weirlog.v1.ExplainServiceGrpc;
import io.weirlog.v1.Finding;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class EndingCertificatesTest {
    private final Instant now = Instant.now();

    @TempDir
    private Path folder;

    @Test
    void aNodeWarnsAMonthAheadUntilTheFilesAreRenewed() throws Exception {
        install(20, 29);
        try (var node = NodeSetup.in(folder.resolve("data"))
                .with(NodeKeys.HTTP_PORT, "0")
                .with(SecurityKeys.TLS_MODE, "allow")
                .with(SecurityKeys.TLS_CERTIFICATE, folder.resolve("node.crt").toString())
                .with(SecurityKeys.TLS_KEY, folder.resolve("node.key").toString())
                .with(SecurityKeys.TLS_CA, folder.resolve("ca.crt").toString())
                .with(SecurityKeys.TLS_RELOAD_INTERVAL, "100ms")
                .start()) {
            var warnings = List.of(
                    "The TLS certificate of node 1 expires at " + end(20) + ".",
                    "The TLS authority of node 1 expires at " + end(29) + ".");
            assertEquals(warnings, explained(node));
            assertEquals(warnings, titles(node.client().admin().health().notices()));
            assertEquals(List.of(), node.client().admin().health().problems());
            var checklist = node.client().admin().checkProduction().toString();
            warnings.forEach(warning -> assertTrue(checklist.contains(warning), checklist));
            assertEquals(2, due(node));

            install(31, 3650);
            await("the node has the new files", () -> due(node) == 0);
            assertEquals(List.of(), explained(node));
            assertEquals(List.of(), titles(node.client().admin().health().notices()));
        }
    }

    /// Both certificates have been in use for a year.
    private void install(int nodeDaysLeft, int authorityDaysLeft) throws IOException {
        var authority = DevelopmentCa.create("CA", leaving(authorityDaysLeft));
        var issued = authority.node("node", List.of("127.0.0.1", "localhost"), leaving(nodeDaysLeft));
        Files.writeString(folder.resolve("ca.crt"), authority.certificatePem());
        Files.writeString(folder.resolve("node.crt"), issued.certificatePem());
        Files.writeString(folder.resolve("node.key"), issued.keyPem());
    }

    private DevelopmentCa.Validity leaving(int days) {
        return new DevelopmentCa.Validity(now.minus(Duration.ofDays(365)), Duration.ofDays(365L + days));
    }

    private Instant end(int days) {
        return Instant.ofEpochSecond(now.plus(Duration.ofDays(days)).getEpochSecond());
    }

    private static double due(TestNode node) {
        return node.samples("weirlog_tls_certificate_renewal_due", "certificate")
                .sum();
    }

    private static List<String> explained(TestNode node) {
        var request = ExplainRequest.newBuilder().setCluster(ClusterSubject.getDefaultInstance());
        return titles(
                ExplainServiceGrpc.newBlockingStub(node.channel).explain(request.build()).getFindingsList().stream()
                        .map(Finding::getWhat)
                        .toList());
    }

    private static List<String> titles(List<String> texts) {
        return texts.stream()
                .filter(text -> text.contains(" expires at "))
                .map(text -> text.split("(?<=\\.) ", 2)[0])
                .toList();
    }
}
