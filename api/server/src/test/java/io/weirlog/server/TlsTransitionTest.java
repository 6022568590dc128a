package io.weirlog.server;

import static io.weirlog.fixture.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.grpc.StatusRuntimeException;
import io.weirlog.client.NewTopic;
import io.weirlog.client.ProducerRecord;
import io.weirlog.client.TlsOptions;
import io.weirlog.client.WeirlogClient;
import io.weirlog.server.config.NodeKeys;
import io.weirlog.server.config.SecurityKeys;
import io.weirlog.server.fixture.TestAuthority;
import io.weirlog.server.fixture.TestCluster;
import io.weirlog.v1.ClusterSubject;
import io.weirlog.v1.ExplainRequest;
import io.weirlog.v1.ExplainServiceGrpc;
import io.weirlog.v1.Finding;
import io.weirlog.v1.FindingKind;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Three voters go through all values of `tls.mode` and back, node by node. The first of them is no broker.
@Tag("slow")
@Timeout(480)
class TlsTransitionTest {
    private static final String TOPIC = "orders";
    private static final List<Integer> BROKERS = List.of(2, 3);

    private final Map<Integer, String> modes = new TreeMap<>(Map.of(1, "off", 2, "off", 3, "off"));
    private final List<String> written = new ArrayList<>();

    @TempDir
    private Path folder;

    @Test
    void nodesInNeighbouringModesWorkTogetherAndEveryBrokerWarns() throws IOException {
        var files = TestAuthority.in(folder).node();
        var own = files.own().orElseThrow();
        try (var cluster = new TestCluster(folder, 3, 3)
                .withFixedClientPorts()
                .with(1, NodeKeys.ROLES, "controller")
                .with(SecurityKeys.TLS_CERTIFICATE, own.certificate().toString())
                .with(SecurityKeys.TLS_KEY, own.key().toString())
                .with(SecurityKeys.TLS_CA, files.authorities().toString())
                .startAll()) {
            cluster.node(2).client().admin().createTopic(new NewTopic(TOPIC, 1, 2, Map.of()));

            change(cluster, "allow", 1);
            var warning = "Nodes still accept plain text, because tls.mode is allow on 1.";
            // A broker leaves out a node that takes more than two seconds for its report.
            for (int broker : BROKERS) {
                await(
                        () -> notice(cluster, broker),
                        () -> notice(cluster, broker).startsWith(warning));
                await(
                        () -> findings(cluster, broker).toString(),
                        () -> findings(cluster, broker).equals(List.of(warning)));
            }
            change(cluster, "allow", 2, 3);
            await(() -> notice(cluster, 2).matches(".*by port: .*internal \\d+, raft \\d+\\."));

            change(cluster, "prefer", 1, 2, 3);
            await(() -> notice(cluster, 2), () -> !notice(cluster, 2).matches(".*(internal|raft) \\d.*"));

            change(cluster, "on", 3, 2);
            var unused = "Nodes still accept plain text, because tls.mode is prefer on 1. No open connection uses it.";
            await(() -> notice(cluster, 2), () -> notice(cluster, 2).equals(unused));
            change(cluster, "on", 1);
            assertEquals("", notice(cluster, 2));
            assertThrows(StatusRuntimeException.class, () -> cluster.node(2).values(TOPIC, 0));

            for (var mode : List.of("prefer", "allow", "off")) {
                change(cluster, mode, 1, 2, 3);
            }
            assertEquals("", notice(cluster, 3));
            assertEquals(written, cluster.node(3).values(TOPIC, 0));
        }
    }

    /// After each restart, the quorum and the replicas must be complete, and both brokers must take a record.
    private void change(TestCluster cluster, String mode, int... nodes) {
        for (int node : nodes) {
            modes.put(node, mode);
            cluster.with(node, SecurityKeys.TLS_MODE, mode).restart(node);
            for (int broker : BROKERS) {
                try (var client = connect(cluster, broker)) {
                    await(
                            "health with " + modes,
                            () -> client.admin().checkHealth().isEmpty());
                    written.add(modes + " by the client at " + broker);
                    try (var producer = client.producer()) {
                        producer.send(ProducerRecord.of(TOPIC, written.getLast()))
                                .join();
                    }
                }
                if (!"on".equals(modes.get(broker))) {
                    // The stub stays with its broker, so one of the two forwards.
                    written.add(modes + " by the stub at " + broker);
                    assertFalse(cluster.node(broker)
                            .append(TOPIC, 0, written.getLast())
                            .isEmpty());
                }
            }
        }
    }

    private WeirlogClient connect(TestCluster cluster, int broker) {
        var builder = WeirlogClient.builder().bootstrap(cluster.node(broker).clientAddress());
        if (BROKERS.stream().noneMatch(id -> "off".equals(modes.get(id)))) {
            builder.tls(TlsOptions.trusting(folder.resolve("ca.crt")));
        }
        return builder.build();
    }

    private String notice(TestCluster cluster, int broker) {
        try (var client = connect(cluster, broker)) {
            return String.join("\n", client.admin().health().notices());
        }
    }

    private static List<String> findings(TestCluster cluster, int broker) {
        var request = ExplainRequest.newBuilder().setCluster(ClusterSubject.getDefaultInstance());
        return ExplainServiceGrpc.newBlockingStub(cluster.node(broker).channel)
                .explain(request.build())
                .getFindingsList()
                .stream()
                .filter(finding -> finding.getKind() == FindingKind.FINDING_KIND_PLAINTEXT_ACCEPTED)
                .map(Finding::getWhat)
                .toList();
    }
}
