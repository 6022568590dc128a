package io.weirlog.cli.canary;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.JsonParser;
import io.weirlog.cli.Console;
import io.weirlog.client.OffsetOutOfRangeException;
import io.weirlog.client.PartitionRef;
import io.weirlog.client.StartAt;
import io.weirlog.fixture.FreePorts;
import io.weirlog.server.fixture.NodeSetup;
import io.weirlog.server.fixture.Shared;
import io.weirlog.server.fixture.TestNode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

@Timeout(120)
class CanaryCommandTest {
    @RegisterExtension
    static final Shared<TestNode> NODE = Shared.node();

    private static final Duration OUTAGE_MAX = Duration.ofSeconds(20);

    private static Console run(TestNode node, String line) {
        return Console.run((line + " -b " + node.clientAddress()).split(" ", -1));
    }

    private static Console canary(String topic) {
        return run(NODE.get(), "canary --for 200ms --interval 50ms --topic " + topic);
    }

    private static void assertPasses(Console console) {
        assertEquals(0, console.code(), console::toString);
        assertTrue(console.lines().getLast().matches("ok: [1-9].*, 0 lost, .*"), console::toString);
        assertEquals("", console.err());
    }

    private static void assertFails(int code, String start, Console console) {
        assertEquals(code, console.code(), console::toString);
        assertTrue(console.err().lines().toList().getLast().startsWith("weirlog: " + start), console::toString);
    }

    @Test
    void passesTwiceAtOnceAndAgain() {
        var topic = NODE.name("weirlog-canary-twice");
        var other = CompletableFuture.supplyAsync(() -> canary(topic), Thread::startVirtualThread);
        assertPasses(canary(topic));
        assertPasses(other.join());
        var json = JsonParser.parseString(canary(topic + " -o json").out()).getAsJsonObject();
        assertTrue(json.get("ok").getAsBoolean(), json::toString);
        var partition = json.getAsJsonArray("partitions").get(0).getAsJsonObject();
        assertEquals(partition.get("written"), partition.get("read"));
        var group = run(NODE.get(), "group describe -o json " + topic);
        assertFalse(group.out().contains("\"partition\""), group::toString);
    }

    @Test
    void leavesTheTopicOfAUserAlone() {
        var topic = NODE.name("orders");
        NODE.get().create(topic, 1);
        assertFails(2, "--topic must be", canary(topic));
        assertEquals(List.of(), NODE.get().values(topic, 0));
    }

    @Test
    void findsOneRecordThatIsLostAfterItWasRead() throws Exception {
        var topic = NODE.name("weirlog-canary-lost");
        try (var canary = RunningCanary.verifying(topic, OUTAGE_MAX, NODE.get().clientAddress())) {
            canary.awaitReads(1);
            NODE.get().client().admin().deleteRecords(Map.of(new PartitionRef(topic, 0), 1L));
            canary.assertFails("lost: the record at offset 0 of partition 0 is gone");
            assertEquals(1, canary.end().anomalies().get(Failure.Cause.LOST));
        }
    }

    @Test
    void itsOwnPauseIsNoOutageAndAnOperatorsRetentionNoLoss() throws Exception {
        var topic = NODE.name("weirlog-canary-paused");
        var admin = NODE.get().client().admin();
        NODE.get().create(topic, 1);
        admin.alterTopic(topic, Map.of("retention.ms", "600000", "retention.bytes", "1000000000"), Set.of());
        try (var canary = RunningCanary.verifying(topic, OUTAGE_MAX, NODE.get().clientAddress())) {
            canary.awaitReads(1);
            canary.pause(Duration.ofMinutes(11));
            admin.deleteRecords(Map.of(new PartitionRef(topic, 0), 1L));
            assertEquals(Optional.empty(), canary.end().failure());
        }
    }

    /// [LogEndProbe] relies on this answer.
    @Test
    void aLeaderRefusesOnlyOffsetsBeyondItsEndAndNamesThatEnd() {
        var topic = NODE.name("weirlog-canary-end");
        NODE.get().create(topic, 1);
        var admin = NODE.get().client().admin();
        var partitions = List.of(new PartitionRef(topic, 0));
        assertEquals(1, admin.listOffsets(partitions, StartAt.offset(0)).size());
        var refusal =
                assertThrows(OffsetOutOfRangeException.class, () -> admin.listOffsets(partitions, StartAt.offset(1)));
        assertEquals(0, refusal.highWatermark());
    }

    @Test
    void aSignalFailsOnlyARunThatHasAnEnd() throws Exception {
        var topic = NODE.name("weirlog-canary-signal");
        try (var canary = RunningCanary.verifying(topic, OUTAGE_MAX, NODE.get().clientAddress())) {
            canary.awaitReads(1);
            var report = canary.signal();
            assertTrue(report.text().lines().toList().getLast().startsWith("interrupted: "), report::text);
            assertEquals("interrupted", report.json().get("cause").getAsString());
        }
        try (var canary = RunningCanary.watching(topic, OUTAGE_MAX, NODE.get().clientAddress())) {
            canary.awaitReads(1);
            assertEquals(Optional.empty(), canary.signal().failure());
        }
    }

    @Test
    void refusesConfigsThatDeleteRecentRecords() {
        Map.of("retention.ms", "1000", "retention.bytes", "0", "cleanup.policy", "compact")
                .forEach((key, value) -> {
                    var topic = NODE.name("weirlog-canary-" + key);
                    NODE.get().create(topic, 1);
                    NODE.get().client().admin().alterTopic(topic, Map.of(key, value), Set.of());
                    assertFails(1, "topic " + topic + " has " + key, canary(topic));
                });
    }

    @Test
    void failsWithoutACluster() {
        var line = "canary --for 1ms --interval 50ms --max-outage 300ms -b 127.0.0.1:" + FreePorts.next();
        assertFails(1, "unreachable: ", Console.run(line.split(" ", -1)));
    }

    @Test
    void aRunWithoutRecordsDoesNotPass() throws Exception {
        try (var canary = RunningCanary.watching("none", Duration.ofSeconds(2), "127.0.0.1:" + FreePorts.next())) {
            assertTrue(canary.end().failure().isPresent());
        }
    }

    @Test
    void refusesBadOptions() {
        for (var option : List.of(
                "--for=0s", "--replication-factor=0", "--interval=1ms", "--max-outage=200ms", "--metrics-port=70000")) {
            assertFails(2, option.split("=", 2)[0] + " must be", run(NODE.get(), "canary " + option));
        }
        assertFails(
                1,
                "cannot serve metrics",
                run(NODE.get(), "canary --metrics-port " + NODE.get().clientPort()));
    }

    @Test
    @Tag("slow")
    void startsOverWhenItsTopicIsDeleted() throws Exception {
        var topic = NODE.name("weirlog-canary-deleted");
        try (var canary = RunningCanary.watching(topic, OUTAGE_MAX, NODE.get().clientAddress())) {
            canary.awaitReads(1);
            NODE.get().client().admin().deleteTopic(topic);
            canary.awaitLine("lost: topic " + topic + " was deleted");
            canary.awaitReads(1);
            canary.assertFails("lost: ");
        }
    }

    @Test
    @Tag("slow")
    void aDeletedTopicThatCannotBeCreatedAgainIsALoss() throws Exception {
        var topic = NODE.name("weirlog-canary-gone");
        NODE.get().create(topic, 1);
        try (var canary = new RunningCanary(
                true, topic, Duration.ofSeconds(5), Optional.of(2), NODE.get().clientAddress())) {
            canary.awaitReads(1);
            NODE.get().client().admin().deleteTopic(topic);
            canary.assertFails("lost: topic " + topic + " was deleted with its records, and was not created again");
        }
    }

    @Test
    @Tag("slow")
    void needsOnlyTheDocumentedRights(@TempDir Path folder) throws Exception {
        try (var node = NodeSetup.secured(folder, "on").start()) {
            var asAdmin = " --token " + NodeSetup.ADMIN_TOKEN;
            var canary = "canary --for 200ms --token "
                    + run(node, "token create canary" + asAdmin).lines().getFirst();
            assertFails(1, "denied: ", run(node, "canary --for 200ms"));
            var grants = Files.readAllLines(Path.of("../../docs/guides/monitoring.md")).stream()
                    .filter(line -> line.startsWith("weirlog acl add "))
                    .toList();
            for (var grant : grants) {
                assertFails(1, "denied: ", run(node, canary));
                run(node, grant.substring("weirlog ".length()) + asAdmin).succeeded();
            }
            assertPasses(run(node, canary));
            run(node, "acl add canary --deny --operation describe-configs:topic:weirlog-canary" + asAdmin);
            assertFails(1, "denied: the canary needs DESCRIBE_CONFIGS", run(node, canary));
        }
    }
}
