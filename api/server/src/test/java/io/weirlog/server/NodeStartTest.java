package io.weirlog.server;

import static io.weirlog.fixture.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.log.storage.FileStorage;
import io.weirlog.log.storage.SmallFiles;
import io.weirlog.server.config.ConfigKey;
import io.weirlog.server.config.NodeConfig;
import io.weirlog.server.config.NodeKeys;
import io.weirlog.server.config.StorageKeys;
import io.weirlog.server.fixture.NodeSetup;
import io.weirlog.server.fixture.TestNode;
import io.weirlog.server.node.Node;
import io.weirlog.server.node.directory.KnownDirectories;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Why a node does not start is one line that says what to do; and it starts where it should.
class NodeStartTest {
    @TempDir
    private Path dataDir;

    @Test
    void recordsAndTopicsSurviveARestart() throws NodeStartException {
        String clusterId;
        try (var node = TestNode.start(dataDir)) {
            clusterId = node.node.clusterId();
            node.createTopic("orders", 3, Map.of());
            node.append("orders", 2, "one", "two");
        }
        try (var node = TestNode.start(dataDir)) {
            assertEquals(clusterId, node.node.clusterId());
            assertEquals(List.of("one", "two"), node.values("orders", 2));
            node.append("orders", 2, "three");
            assertEquals(List.of("one", "two", "three"), node.values("orders", 2));
        }
    }

    @Test
    @Tag("slow")
    void portInUse() throws IOException {
        try (var taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            assertRefused(
                    configWith(dataDir, NodeKeys.CLIENT_PORT, taken.getLocalPort()),
                    "cannot listen on 127.0.0.1:" + taken.getLocalPort());
        }
        assertStarts();
    }

    @Test
    void folderInUse() throws NodeStartException {
        try (var first = TestNode.start(dataDir)) {
            assertRefused(NodeConfig.embedded(dataDir), "in use by another Weirlog process");
            first.createTopic("still-alive", 1, Map.of());
        }
        assertStarts();
    }

    @Test
    void folderNotWritable() throws IOException {
        var file = Files.createFile(dataDir.resolve("file"));
        assertRefused(NodeConfig.embedded(file.resolve("data")), "is not writable");
    }

    @Test
    @Tag("slow")
    void folderOfAnotherNode() throws NodeStartException {
        assertStarts();
        assertRefused(configWith(dataDir, NodeKeys.NODE_ID, 7), "belongs to node 1, this is node 7");
        assertStarts();
    }

    @Test
    void folderOfAnotherCluster() throws NodeStartException {
        assertStarts();
        assertRefused(configWith(dataDir, NodeKeys.CLUSTER_ID, "elsewhere"), "not to elsewhere");
        assertStarts();
    }

    @Test
    void folderOfANewerFormat() throws IOException, NodeStartException {
        assertStarts();
        var file = dataDir.resolve("node.properties");
        SmallFiles.replace(
                new FileStorage(), file, Files.readString(file).replace("format.version=1", "format.version=2"));
        assertRefused(NodeConfig.embedded(dataDir), "format version '2'");
    }

    private NodeConfig spread(String... folders) {
        var paths = List.of(folders).stream()
                .map(folder -> dataDir.resolve(folder).toString())
                .toList();
        return configWith(dataDir.resolve("home"), NodeKeys.DATA_DIRS, String.join(",", paths));
    }

    @Test
    @Tag("slow")
    void partitionsAreSpreadOverDataDirectories() throws NodeStartException {
        try (var node = TestNode.start(spread("a", "b"))) {
            node.createTopic("orders", 4, Map.of());
            node.append("orders", 3, "one");
        }
        for (var folder : List.of("a", "b")) {
            var partitions = dataDir.resolve(folder).resolve("partitions");
            assertEquals(
                    2,
                    List.of(0, 1, 2, 3).stream()
                            .filter(number -> Files.exists(partitions.resolve("orders-" + number)))
                            .count());
        }
        try (var node = TestNode.start(spread("a", "b", "c"))) {
            assertEquals(List.of("one"), node.values("orders", 3));
        }
    }

    @Test
    @Tag("slow")
    void dataDirectoriesOfOthersAreRefusedByName() throws IOException, NodeStartException {
        TestNode.start(spread("a", "b")).close();
        try (var other = TestNode.start(configWith(dataDir.resolve("x"), NodeKeys.DATA_DIRS, dataDir.resolve("c")))) {
            assertRefused(spread("a", "c"), dataDir.resolve("c") + " is in use");
            other.createTopic("still-alive", 1, Map.of());
        }
        assertRefused(spread("a", "c"), dataDir.resolve("c") + " has cluster.id");
        var properties = dataDir.resolve("b").resolve("data.properties");
        var text = Files.readString(properties);
        SmallFiles.replace(new FileStorage(), properties, text.replace("format.version=1", "format.version=2"));
        assertRefused(spread("a", "b"), dataDir.resolve("b") + " has format.version '2'");
        SmallFiles.replace(new FileStorage(), properties, text.replace("node.id=1", "node.id=2"));
        assertRefused(spread("a", "b"), dataDir.resolve("b") + " has node.id '2'");
        SmallFiles.replace(new FileStorage(), properties, Files.readString(dataDir.resolve("a/data.properties")));
        assertRefused(spread("a", "b"), "have the same directory.id");
        SmallFiles.replace(new FileStorage(), properties, text);
        TestNode.start(spread("a", "b")).close();
    }

    @Test
    @Tag("slow")
    void theMetadataNameAMissingDirectoryThatTheNodeHasForgotten() throws IOException, NodeStartException {
        try (var node = TestNode.start(spread("b", "a"))) {
            node.createTopic("orders", 1, Map.of());
            node.append("orders", 0, "one");
        }
        var home = spread("a").dataDir();
        var id = Files.readString(home.resolve("data-directories")).split("\t", 2)[0];
        Files.delete(home.resolve("data-directories"));
        for (int starts = 0; starts < 2; starts++) {
            try (var node = TestNode.start(spread("a"))) {
                assertTrue(node.fetch("orders", 0, 0).hasProblem());
                var explained = node.client().admin().explain().cluster().toString();
                assertTrue(explained.contains("Data directory " + id + " of broker 1 keeps replicas"), explained);
                assertTrue(explained.contains("give-up " + home + " " + id), explained);
            }
        }
        assertEquals(List.of(UUID.fromString(id)), KnownDirectories.giveUp(home, Path.of(id)));
        try (var node = TestNode.start(spread("a"))) {
            node.append("orders", 0, "two");
            assertEquals(List.of("two"), node.values("orders", 0));
        }
    }

    @Test
    @Tag("slow")
    void anOnlyReplicaInTwoDataDirectoriesWaitsForAChoice() throws IOException, NodeStartException {
        try (var node = TestNode.start(spread("a", "b"))) {
            node.createTopic("orders", 1, Map.of());
            node.append("orders", 0, "one");
        }
        var second = Files.createDirectories(dataDir.resolve("b/partitions/orders-0"));
        try (var node = TestNode.start(spread("b", "a"))) {
            assertTrue(node.fetch("orders", 0, 0).hasProblem());
            var explained = node.client().admin().explain().cluster().toString();
            assertTrue(explained.contains("weirlog disk set-aside PATH"), explained);
        }
        Files.move(second, second.resolveSibling("orders-0.stray"));
        try (var node = TestNode.start(spread("b", "a"))) {
            assertEquals(List.of("one"), node.values("orders", 0));
        }
    }

    @Test
    @Tag("slow")
    void partitionsLeftBehindInTheNodesFolderAreNotForgotten() throws NodeStartException {
        var home = NodeConfig.embedded(dataDir.resolve("home"));
        try (var node = TestNode.start(home)) {
            node.createTopic("orders", 1, Map.of());
            node.append("orders", 0, "one");
        }
        assertRefused(spread("a"), "is not in data.dirs");
        try (var node = TestNode.start(spread("a", "home"))) {
            assertEquals(List.of("one"), node.values("orders", 0));
        }
    }

    @Test
    @Tag("slow")
    void theNodesFolderMayLeaveTheDataDirectoriesOnceItIsEvacuated() throws Exception {
        var home = dataDir.resolve("home");
        var config = spread("home", "a");
        try (var node = TestNode.start(config)) {
            node.createTopic("orders", 1, Map.of());
            node.append("orders", 0, "one");
            node.createOn("gone", node.node.nodeId().value());
            node.createOn("gone-too", node.node.nodeId().value());
            List.of("gone", "gone-too").forEach(node.client().admin()::deleteTopic);
            await(() -> Files.exists(home.resolve("partitions/trash")));
            var disks = node.client().disks();
            disks.evacuate(disks.list().getFirst().broker(), home.toString());
            await(() -> Files.exists(dataDir.resolve("a/partitions/orders-0")));
            // The move deletes the original last, and a stop before that leaves it to the next start.
            await(() -> {
                try (var left = Files.list(home.resolve("partitions"))) {
                    return left.map(entry -> entry.getFileName().toString())
                            .noneMatch(name -> name.equals("moved") || name.startsWith("orders-0"));
                }
            });
        }
        try (var node = TestNode.start(spread("a"))) {
            assertEquals(List.of("one"), node.values("orders", 0));
        }
    }

    /// A failed disk must not keep the others' partitions out of service.
    @Test
    @Tag("slow")
    void aNodeStartsWithoutADirectoryThatCannotBeUsed() throws IOException, NodeStartException {
        try (var node = TestNode.start(spread("a", "b"))) {
            node.createTopic("orders", 2, Map.of());
            node.append("orders", 0, "one");
            node.append("orders", 1, "two");
        }
        // Which of them took the first directory is left to chance: they are opened at the same time.
        int kept = Files.isDirectory(dataDir.resolve("a/partitions/orders-0")) ? 0 : 1;
        var written = List.of("one", "two");
        Files.move(dataDir.resolve("b"), dataDir.resolve("b-away"));
        Files.createFile(dataDir.resolve("b"));
        try (var node = TestNode.start(spread("a", "b"))) {
            assertEquals(List.of(written.get(kept)), node.values("orders", kept));
            node.createTopic("new", 1, Map.of());
            node.append("new", 0, "three");
            assertTrue(node.fetch("orders", 1 - kept, 0).hasProblem());
        }
        Files.delete(dataDir.resolve("b"));
        Files.move(dataDir.resolve("b-away"), dataDir.resolve("b"));
        try (var node = TestNode.start(spread("a", "b"))) {
            assertEquals(List.of(written.get(1 - kept)), node.values("orders", 1 - kept));
            assertEquals(List.of("three"), node.values("new", 0));
        }
    }

    @Test
    @Tag("slow")
    void aDirectoryThatTheMetadataDoNotKnowIsKeptAside() throws IOException, NodeStartException {
        assertStarts();
        var foreign = dataDir.resolve("partitions").resolve("gone-0");
        Files.createDirectories(foreign);
        Files.writeString(foreign.resolve("precious"), "data");
        try (var node = NodeSetup.in(dataDir)
                .with(StorageKeys.HIGH_WATERMARK_CHECKPOINT_INTERVAL_MS, "10")
                .start()) {
            var notice = "broker 1 keeps 4 B in " + foreign.getParent() + "/*.stray*";
            await(() -> node.client().admin().health().notices().stream().anyMatch(one -> one.startsWith(notice)));
            assertEquals(List.of(), node.client().admin().health().problems());
        }
        assertFalse(Files.exists(foreign));
        assertEquals("data", Files.readString(dataDir.resolve("partitions/gone-0.stray/precious")));
    }

    @Test
    @Tag("slow")
    void tellsWatchersHowItAndTheClusterAre() throws Exception {
        var config = configWith(dataDir, NodeKeys.HTTP_PORT, 0);
        try (var node = TestNode.start(config);
                var client = HttpClient.newHttpClient()) {
            node.createTopic("orders", 3, Map.of());
            var base = "http://127.0.0.1:" + node.node.httpPort().orElseThrow();
            assertEquals("ready\n", get(client, base + "/readyz"));
            var metrics = get(client, base + "/metrics");
            for (var line : List.of(
                    "weirlog_metadata_active_controller{node=\"1\"} 1.0",
                    "weirlog_partitions{node=\"1\"} 3.0",
                    "weirlog_partitions_leading{node=\"1\"} 3.0",
                    "weirlog_partitions_failed{node=\"1\"} 0.0",
                    "weirlog_recovery_partitions_remaining{node=\"1\"} 0.0",
                    "weirlog_recovery_bytes_total{node=\"1\"} 0.0",
                    "weirlog_log_cleaner_failures_total{node=\"1\"} 0.0",
                    "weirlog_log_cleaner_read_bytes_total{node=\"1\"} 0.0",
                    "weirlog_data_directory_offline{directory=\"" + dataDir.resolve("partitions")
                            + "\",node=\"1\"} 0.0",
                    "weirlog_version{node=\"1\",version=\"" + BuildInfo.VERSION + "\"} 1.0",
                    "weirlog_cluster_brokers{node=\"1\"} 1.0",
                    "weirlog_cluster_brokers_fenced{node=\"1\"} 0.0",
                    "weirlog_cluster_partitions{node=\"1\"} 3.0",
                    "weirlog_cluster_partitions_offline{node=\"1\"} 0.0",
                    "weirlog_cluster_partitions_under_replicated{node=\"1\"} 0.0")) {
                assertTrue(metrics.contains(line + "\n"), () -> line + " is not in\n" + metrics);
            }
            for (var name : List.of("usable", "total")) {
                var line = "weirlog_data_directory_" + name + "_bytes\\{.*} [1-9].*";
                assertTrue(metrics.lines().anyMatch(one -> one.matches(line)), () -> line + " is not in\n" + metrics);
            }
        }
    }

    private static String get(HttpClient client, String uri) throws IOException, InterruptedException {
        return client.send(HttpRequest.newBuilder(URI.create(uri)).build(), HttpResponse.BodyHandlers.ofString())
                .body();
    }

    private void assertStarts() {
        try (var node = Node.start(NodeConfig.embedded(dataDir))) {
            assertTrue(node.clientPort() > 0);
        } catch (NodeStartException e) {
            throw new AssertionError(e);
        }
    }

    private static void assertRefused(NodeConfig config, String part) {
        var refused =
                assertThrows(NodeStartException.class, () -> Node.start(config).close());
        var message = Optional.ofNullable(refused.getMessage()).orElse("");
        assertTrue(message.contains(part), message);
        assertFalse(message.contains("\n"), message);
    }

    private static NodeConfig configWith(Path folder, ConfigKey<?> key, Object value) {
        return NodeSetup.in(folder).with(key, value.toString()).config();
    }
}
