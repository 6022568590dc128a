package io.weirlog.cli.drill;

import static io.weirlog.fixture.Await.await;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.Channel;
import io.weirlog.client.HealthProblem;
import io.weirlog.client.WeirlogClient;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.io.TempDir;

/// The frame of a drill: put a cluster under [Load], cause the loss, let the [Operator] follow the page, and
/// [#assertRecovered]. [LocalDrill] adds nodes in this process, and `InstalledDrill` of `deploy` installed ones.
public abstract class DrillBase {
    /// The topic of the manual's examples.
    protected static final String ORDERS = "orders";

    /// `produce` leaves out the rate if it took less than 10 ms.
    protected static final String TIME_AND_RATE = "in [\\d.]+ s( \\([\\d,]+ records/s\\))?";

    /// The count in the canary's last line.
    protected static final String RECORDS_READ = "\\d+(?= records read back)";

    protected Path folder;
    protected Operator operator;

    @SuppressWarnings("NullAway.Init") // Each drill chooses its cluster.
    protected Topics topics;

    @SuppressWarnings("NullAway.Init")
    protected Load load;

    protected final List<AutoCloseable> opened = new ArrayList<>();

    @BeforeEach
    protected void readPages(@TempDir Path temporary, TestInfo test) throws IOException {
        System.out.println("drill " + test.getDisplayName());
        folder = temporary;
        var drills = test.getTestMethod().orElseThrow().getAnnotationsByType(Drill.class);
        operator = new Operator(folder, this::connection, drills);
    }

    /// Closes all that is [#opened], the last one first.
    @AfterEach
    protected void end() throws Exception {
        while (!opened.isEmpty()) {
            opened.removeLast().close();
        }
    }

    /// Returns the options with which the operator's commands reach the cluster.
    protected abstract List<String> connection();

    /// Sets up the drill's clients. The load does not start yet.
    ///
    /// @param channels gives the channel to a node
    protected void connect(IntFunction<Channel> channels, WeirlogClient client) {
        topics = new Topics(channels, client);
        load = new Load(topics);
        opened.addAll(List.of(client, load));
    }

    /// @param configs of the load's topics
    protected void startLoad(Map<String, String> configs) {
        load.start(configs);
        awaitHealthy();
        assertFalse(topics.client().reassignments().ongoing().isEmpty(), "the move is in progress");
    }

    /// Asserts that the load has lost nothing, and that all nodes and replicas return without a further command.
    protected void assertRecovered() throws Exception {
        load.finish();
        awaitHealthy();
        operator.assertAllRan();
    }

    /// Replicas count as flapping for ten minutes if a drill restarts their broker several times.
    protected void awaitHealthy() {
        await(
                () -> health().toString(),
                () -> health().stream().allMatch(problem -> problem.kind().equals("FLAPPING_REPLICAS")));
    }

    protected void awaitProblem(String kind) {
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
    protected void succeed(String line) {
        operator.improvise(line).succeeded();
    }

    /// Returns the files below the directory whose names match, in the order of their paths. There must be one.
    public static List<Path> find(Path directory, String glob) throws IOException {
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
    protected static void damage(Path file, String text) throws IOException {
        var bytes = Files.readAllBytes(file);
        bytes[new String(bytes, StandardCharsets.ISO_8859_1).indexOf(text)] ^= 8;
        Files.write(file, bytes, StandardOpenOption.WRITE);
    }

    protected static void assertContains(String text, String part) {
        assertTrue(text.contains(part), () -> "no '" + part + "' in: " + text);
    }
}
