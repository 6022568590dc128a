package io.weirlog.cli;

import static io.weirlog.testing.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.server.fixture.TestCluster;
import io.weirlog.server.fixture.TestNode;
import io.weirlog.v1.CreateTopicRequest;
import io.weirlog.v1.ErrorReason;
import io.weirlog.v1.FetchedPartition;
import io.weirlog.v1.Replicas;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Damage on real nodes: a read finds it, and the replicas repair it or an operator skips it.
@Tag("long")
@Timeout(120)
class RepairCommandsTest {
    private static final List<Integer> REPLICAS = List.of(1, 2);

    @TempDir
    private Path folder;

    private Path segment(int node) throws IOException {
        var suffix = Path.of("pay-0", "00000000000000000000.log");
        try (var files = Files.walk(folder)) {
            return files.filter(file -> file.endsWith(suffix)).sorted().toList().get(node - 1);
        }
    }

    /// Changes `pay 100` to `pay 900`.
    private void damage(int node, String value) throws IOException {
        var bytes = Files.readAllBytes(segment(node));
        bytes[new String(bytes, StandardCharsets.ISO_8859_1).indexOf(value) + "pay ".length()] ^= 8;
        Files.write(segment(node), bytes, StandardOpenOption.WRITE);
    }

    @Test
    void damageIsRepairedWhileAGoodCopyExistsAndSkippedWithConsentOtherwise() throws Exception {
        try (var cluster = new TestCluster(folder, 3, 1)) {
            cluster.start(1, 2, 3);
            cluster.node(1)
                    .admin()
                    .createTopic(CreateTopicRequest.newBuilder()
                            .setName("pay")
                            .addReplicas(Replicas.newBuilder().addAllBrokerIds(REPLICAS))
                            .build());
            for (var value : List.of("pay 100", "pay 101", "pay 102")) {
                assertTrue(cluster.node(1).append("pay", 0, value).getFirst().hasAppended());
            }
            // Broker 3 has no replica: it decodes what the leader relays.
            var relay = cluster.node(3);

            damage(1, "pay 100");
            assertEquals(
                    ErrorReason.ERROR_REASON_STORAGE_FAILED,
                    fetch(relay).getProblem().getReason());
            await(() -> values(relay).equals(List.of("pay 100", "pay 101", "pay 102")));

            // The Java consumer gets encoded batches, and finds the damage itself.
            damage(1, "pay 101");
            var consumed = run(relay, "consume pay --max-records 3 --print value");
            assertEquals(List.of("pay 100", "pay 101", "pay 102"), consumed.lines(), consumed::toString);

            damage(1, "pay 100");
            damage(2, "pay 100");
            await(() -> fetch(relay).getProblem().getReason() == ErrorReason.ERROR_REASON_LOG_CORRUPT);
            await(() -> values(relay).isEmpty()
                    && run(relay, "cluster health").out().contains("a good copy of offsets 0 to 0"));
            var command = "topic skip-lost pay --partition 0 --first 0 --last 0";
            for (var subject : List.of("cluster", "topic pay", "broker 1")) {
                var explained = run(relay, "explain " + subject).out();
                assertTrue(explained.contains("weirlog " + command), explained);
            }
            assertEquals(1, run(relay, command).code(), "without consent");
            assertEquals(
                    Console.failure(1, "no replica has lost records within pay-0 from offset 1 to 2"),
                    run(relay, "topic skip-lost pay --partition 0 --first 1 --last 2 --yes"));

            var skipped = run(relay, command + " --yes").out();
            assertTrue(skipped.contains("broker 1 skips the offsets 0 to 0 of pay-0"), skipped);
            await(() -> values(relay).equals(List.of("pay 101", "pay 102")));
            await(() -> !run(relay, "cluster health").out().contains("damaged"));
        }
    }

    private static FetchedPartition fetch(TestNode node) {
        return node.fetch("pay", 0, 0);
    }

    private static List<String> values(TestNode node) {
        return fetch(node).getRecords().getRecordsList().stream()
                .map(record -> record.getValue().toStringUtf8())
                .toList();
    }

    private static Console run(TestNode node, String line) {
        return Console.run((line + " --bootstrap-server " + node.clientAddress()).split(" "));
    }
}
