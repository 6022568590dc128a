package io.weirlog.cli.bench;

import static io.weirlog.fixture.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.weirlog.cli.Console;
import io.weirlog.client.StartAt;
import io.weirlog.server.fixture.TestNode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// `weirlog bench` against a real node, for moments only.
class BenchCommandsTest {
    @TempDir
    private static Path folder;

    @AutoClose
    private static TestNode node;

    @BeforeAll
    static void start() throws Exception {
        node = TestNode.start(folder.resolve("node"));
    }

    private static Console bench(String line, String... more) {
        var words = ("bench " + line + " -o json -b " + node.clientAddress()).split(" ", -1);
        return Console.run(Stream.concat(Stream.of(words), Stream.of(more)).toArray(String[]::new));
    }

    /// A run ends by the clock, so it omits the last records if the machine stalls then. This repeats such a run.
    private static JsonObject completeRun(long recordsMin, String line) {
        var runs = new ArrayList<Console>();
        await(() -> "a complete run: " + runs.getLast(), () -> {
            var run = bench(line);
            runs.add(run);
            return !run.err().contains("the rate could not be sustained")
                    && json(run).get("records").getAsLong() >= recordsMin;
        });
        return json(runs.getLast());
    }

    private static JsonObject json(Console console) {
        assertEquals(0, console.code(), console.err());
        return JsonParser.parseString(console.lines().getLast()).getAsJsonObject();
    }

    private static long recordsIn(String topic) {
        return node.client().admin().listOffsets(topic, StartAt.latest()).stream()
                .mapToLong(end -> end.offset().orElse(0))
                .sum();
    }

    @Test
    @Tag("slow")
    void aFixedRateIsKeptAndEachRecordIsMeasured() throws Exception {
        node.create("rated", 3);
        var plot = folder.resolve("plot.svg");
        var runs = new ArrayList<Console>();
        await("a run writes all records, and those of its warm-up", () -> {
            long before = recordsIn("rated");
            runs.add(bench("produce rated --rate 200 --duration 1s --warm-up 500ms", "--plot", plot.toString()));
            long written = recordsIn("rated") - before;
            assertTrue(written <= 300, () -> written + " records");
            return written == 300;
        });
        var result = json(runs.getLast());
        assertEquals(200, result.get("records").getAsLong());
        var latency = result.getAsJsonObject("latency_millis");
        assertTrue(latency.get("p50").getAsDouble() > 0);
        assertTrue(latency.get("max").getAsDouble() >= latency.get("p99.9").getAsDouble());
        assertTrue(Files.readString(plot).contains("rated: "));
    }

    @Test
    void theTopicThatIsMadeForARunGoesWithIt() {
        var before = node.client().admin().listTopics().size();
        var result = completeRun(1, "produce --partitions 2 --duration 300ms --warm-up 0s");
        assertTrue(result.get("records").getAsLong() > 0);
        assertTrue(result.get("topic").getAsString().startsWith("bench-"));
        assertEquals(before, node.client().admin().listTopics().size());
    }

    @Test
    void allRecordsOfATopicAreRead() {
        node.create("read", 2);
        node.write("read", 0, 0, 30);
        node.write("read", 1, 0, 12);
        assertEquals(42, json(bench("consume read")).get("records").getAsLong());
    }

    @Test
    @Tag("slow")
    void recordsAreMeasuredUntilTheyAreRead() {
        var result = completeRun(99, "end-to-end --rate 100 --duration 1s --warm-up 200ms");
        assertTrue(Math.abs(result.get("records").getAsLong() - 100) <= 1, () -> result.toString());
        assertTrue(result.getAsJsonObject("latency_millis").get("p50").getAsDouble() > 0);
    }

    @Test
    @Tag("slow")
    void eachPartitionTellsItsLongestPause() {
        var result = json(bench("failover --partitions 4 --duration 1s --warm-up 200ms"));
        assertEquals(4, result.getAsJsonArray("longest_pauses").size());
    }

    @Test
    void whatCannotBeMeasuredIsToldInALine() {
        node.create("empty", 1);
        assertEquals(
                Console.failure(
                        1,
                        "nothing could be read from empty: write records first, for example with weirlog bench"
                                + " produce empty"),
                Console.run("bench", "consume", "empty", "-b", node.clientAddress()));
        var wrong = Console.run("bench", "produce", "--rate", "0", "-b", node.clientAddress());
        assertEquals(2, wrong.code());
        assertFalse(wrong.err().isBlank());
        assertTrue(wrong.err().contains("--rate must be at least 1"), wrong.err());
    }
}
