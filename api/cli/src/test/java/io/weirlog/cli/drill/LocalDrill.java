package io.weirlog.cli.drill;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.weirlog.client.WeirlogClient;
import io.weirlog.fixture.Folders;
import io.weirlog.server.fixture.TestCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.OS;

/// A drill whose nodes run in this process, from [Bundles]. They stop without time to hand over their work, but they
/// still close their files.
@Timeout(180)
abstract class LocalDrill extends DrillBase {
    Bundles bundles;

    @SuppressWarnings("NullAway.Init") // Each drill chooses its cluster.
    TestCluster nodes;

    @BeforeEach
    void prepareBundles() {
        assumeTrue(OS.LINUX.isCurrentOs(), "only Linux has loopback addresses beside 127.0.0.1");
        bundles = new Bundles(folder);
    }

    /// Describes a cluster. The load needs at least three nodes.
    ///
    /// @param options further words for `cluster init`
    TestCluster cluster(int size, int controllers, String... options) throws IOException {
        return bundles.create(size, controllers, String.join(" ", options), operator);
    }

    @Override
    protected List<String> connection() {
        return bundles.login().options();
    }

    void begin(TestCluster cluster) {
        beginIdle(cluster);
        startLoad(Map.of());
    }

    /// As [#begin], but the drill starts the load itself.
    void beginIdle(TestCluster cluster) {
        start(cluster);
        topics.awaitStore();
    }

    /// As [#beginIdle], for a cluster that cannot use its archive.
    void start(TestCluster cluster) {
        nodes = cluster.startAll();
        opened.add(nodes);
        var client = bundles.login().addTo(WeirlogClient.builder()).bootstrap(nodes.clientAddresses());
        connect(id -> nodes.node(id).channel, client.build());
    }

    /// Starts a node that cannot become ready before a later step.
    CompletableFuture<Void> launch(int node) {
        return CompletableFuture.runAsync(
                () -> nodes.start(node), task -> Thread.ofPlatform().daemon().start(task));
    }

    void assertRefusesToStart(int node, String reason) {
        assertContains(
                assertThrows(CompletionException.class, () -> nodes.start(node)).toString(), reason);
    }

    Path dataDir(int node) {
        return nodes.config(node).dataDir();
    }

    /// Returns the directory of partition 0, on a node without `data.dirs`.
    Path log(int node, String topic) {
        return dataDir(node).resolve("partitions/" + topic + "-0");
    }

    /// Returns the new place of the file or directory, where no node looks for it.
    Path moveAway(Path path) throws IOException {
        return Files.move(path, Files.createTempDirectory(folder, "away").resolve(path.getFileName()));
    }

    /// Stops the node, copies its data directory, starts it, and returns the copy.
    Path copyOf(int node) throws IOException {
        nodes.stop(node);
        var copy = copyOfStopped(node);
        nodes.start(node);
        awaitHealthy();
        return copy;
    }

    Path copyOfStopped(int node) throws IOException {
        var copy = Files.createTempDirectory(folder, "copy").resolve("data");
        Folders.copy(dataDir(node), copy);
        return copy;
    }

    /// Puts the copy in place of the directory, and returns the new place of the latter.
    Path replace(Path directory, Path copy) throws IOException {
        var former = moveAway(directory);
        Files.move(copy, directory);
        return former;
    }
}
