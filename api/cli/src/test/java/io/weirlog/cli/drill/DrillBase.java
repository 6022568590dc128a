package io.weirlog.cli.drill;

import static io.weirlog.testing.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.weirlog.client.HealthProblem;
import io.weirlog.client.WeirlogClient;
import io.weirlog.server.fixture.TestCluster;
import io.weirlog.testing.Folders;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/// The frame of a drill: [#begin] a cluster under [Load], cause the loss, let the [Operator] follow the page, and
/// [#assertRecovered].
///
/// Nodes run in this process, from [Bundles]. They stop without time to hand over their work, but they still close
/// their files.
@Timeout(180)
abstract class DrillBase {
    /// The topic of the manual's examples.
    static final String ORDERS = "orders";

    /// `produce` leaves out the rate if it took less than 10 ms.
    static final String TIME_AND_RATE = "in [\\d.]+ s( \\([\\d,]+ records/s\\))?";

    Path folder;
    Bundles bundles;
    Operator operator;

    @SuppressWarnings("NullAway.Init") // Each drill chooses its cluster.
    TestCluster nodes;

    @SuppressWarnings("NullAway.Init")
    Topics topics;

    @SuppressWarnings("NullAway.Init")
    Load load;

    private final List<AutoCloseable> opened = new ArrayList<>();

    @BeforeEach
    void readPages(@TempDir Path temporary, TestInfo test) throws IOException {
        assumeTrue(OS.LINUX.isCurrentOs(), "only Linux has loopback addresses beside 127.0.0.1");
        System.out.println("drill " + test.getDisplayName());
        folder = temporary;
        bundles = new Bundles(folder);
        var drills = test.getTestMethod().orElseThrow().getAnnotationsByType(Drill.class);
        operator = new Operator(folder, this::connection, drills);
    }

    /// Stops the clients and all nodes.
    @AfterEach
    void end() throws Exception {
        while (!opened.isEmpty()) {
            opened.removeLast().close();
        }
    }

    /// Describes a cluster. The load needs at least three nodes.
    ///
    /// @param options further words for `cluster init`
    TestCluster cluster(int size, int controllers, String... options) throws IOException {
        return bundles.create(size, controllers, String.join(" ", options), operator);
    }

    /// Returns the options with which the operator's commands reach the cluster.
    List<String> connection() {
        return bundles.login().options();
    }

    void begin(TestCluster cluster) {
        begin(cluster, Map.of());
    }

    /// @param configs of the load's topics
    void begin(TestCluster cluster, Map<String, String> configs) {
        beginIdle(cluster);
        load.start(configs);
        awaitHealthy();
        assertFalse(topics.client().reassignments().ongoing().isEmpty(), "the move is in progress");
    }

    /// As [#begin], but the drill starts the load itself.
    void beginIdle(TestCluster cluster) {
        start(cluster);
        topics.awaitStore();
    }

    /// As [#beginIdle], for a cluster that cannot use its archive.
    void start(TestCluster cluster) {
        nodes = cluster.startAll();
        var client = bundles.login().addTo(WeirlogClient.builder()).bootstrap(nodes.clientAddresses());
        topics = new Topics(id -> nodes.node(id).channel, client.build());
        load = new Load(topics);
        opened.addAll(List.of(nodes, topics.client(), load));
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

    /// Asserts that the load has lost nothing, and that all nodes and replicas return without a further command.
    void assertRecovered() throws Exception {
        load.finish();
        awaitHealthy();
        operator.assertAllRan();
    }

    /// Replicas count as flapping for ten minutes if a drill restarts their broker several times.
    void awaitHealthy() {
        await(
                () -> health().toString(),
                () -> health().stream().allMatch(problem -> problem.kind().equals("FLAPPING_REPLICAS")));
    }

    void awaitProblem(String kind) {
        await(
                () -> kind + " in " + health(),
                () -> health().stream().anyMatch(problem -> problem.kind().equals(kind)));
    }

    private List<HealthProblem> health() {
        return topics.client().admin().checkHealth().stream()
                .filter(problem -> !isOnlyInFlight(problem))
                .toList();
    }

    /// A replica also reports a cut record that was in flight during an outage. The load checks that none is lost.
    private static boolean isOnlyInFlight(HealthProblem problem) {
        return problem.kind().equals("CUT_RECORDS")
                && problem.message()
                                .lines()
                                .filter(line -> line.contains("/steady-"))
                                .count()
                        == problem.count();
    }

    /// Runs a command that is not from the page.
    void succeed(String line) {
        var result = operator.improvise(line);
        assertEquals(0, result.code(), result::toString);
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

    /// Returns the files below the directory whose names match, in the order of their paths. There must be one.
    static List<Path> find(Path directory, String glob) throws IOException {
        var matcher = directory.getFileSystem().getPathMatcher("glob:" + glob);
        try (var files = Files.walk(directory)) {
            var found = files.filter(file -> matcher.matches(file.getFileName()))
                    .sorted()
                    .toList();
            assertFalse(found.isEmpty(), glob + " in " + directory);
            return found;
        }
    }

    /// Flips one bit in the first occurrence of the text.
    static void damage(Path file, String text) throws IOException {
        var bytes = Files.readAllBytes(file);
        bytes[new String(bytes, StandardCharsets.ISO_8859_1).indexOf(text)] ^= 8;
        Files.write(file, bytes, StandardOpenOption.WRITE);
    }

    static void assertContains(String text, String part) {
        assertTrue(text.contains(part), () -> "no '" + part + "' in: " + text);
    }
}
