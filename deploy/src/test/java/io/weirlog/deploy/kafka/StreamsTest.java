package io.weirlog.deploy.kafka;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.deploy.Needs;
import io.weirlog.deploy.Run;
import io.weirlog.deploy.Tool;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.apache.kafka.common.IsolationLevel;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceAccessMode;
import org.junit.jupiter.api.parallel.ResourceLock;

/// A program over Kafka Streams counts words, at least once. It is killed (-9) while words arrive, when it has
/// committed some of its work and not the rest. The next process finds the counts again in the changelog, and
/// its place in the committed offsets: it leaves out no word, and repeats only work that was not committed.
@Tag("side-by-side")
@Needs(Tool.KAFKA_JARS)
@ExtendWith(SharedNodes.class)
@ResourceLock(value = SharedNodes.LOCK, mode = ResourceAccessMode.READ)
@Tag("long")
class StreamsTest {
    private static final String APPLICATION = "counting";
    private static final String REPARTITIONED = APPLICATION + "-by-word-repartition";
    private static final String CHANGELOG = APPLICATION + "-counts-changelog";
    private static final int PARTITIONS = 3;
    private static final int WORDS = 20;
    private static final int COMMITTED_MIN = 1_000;

    private static KafkaNodes nodes;

    @BeforeAll
    static void take(KafkaNodes shared) {
        nodes = shared;
    }

    @Test
    void countsAreRightAfterADeath(@TempDir Path folder) throws Exception {
        nodes.create("words", PARTITIONS);
        nodes.create("counts", 1);
        long sent;
        try (var words = SteadyProducer.start(nodes.bootstrap(), "words", PARTITIONS, StreamsTest::word);
                var program = counts(folder.resolve("first"))) {
            Programs.awaitWhileAlive(program, () -> committed(REPARTITIONED) >= COMMITTED_MIN);
            Programs.killWhen(program, () -> ends(CHANGELOG) > committed(REPARTITIONED));
            sent = words.finish();
        }
        // Each of the two steps may repeat what it has not committed.
        var repeatedMax = (sent - committed("words")) + (sent - committed(REPARTITIONED));
        try (var program = counts(folder.resolve("second"))) {
            // In this order: all results of the first step are in the log before it commits.
            Programs.awaitWhileAlive(
                    program, () -> committed("words") == sent && committed(REPARTITIONED) == ends(REPARTITIONED));
        }
        var counts = latest();
        LongStream.range(0, sent)
                .mapToObj(StreamsTest::word)
                .collect(Collectors.groupingBy(word -> word, Collectors.counting()))
                .forEach((word, count) -> assertTrue(
                        counts.getOrDefault(word, 0L) >= count, () -> word + " came " + count + " times: " + counts));
        var counted = counts.values().stream().mapToLong(Long::longValue).sum();
        assertEquals(ends(CHANGELOG), counted, "each record of the changelog adds one to a count");
        var outcome = sent + " words, " + (counted - sent) + " counted again, of at most " + repeatedMax;
        assertTrue(counted - sent <= repeatedMax, outcome);
        System.out.println(outcome);
    }

    private static Run counts(Path state) {
        return Programs.java(
                Programs.CURRENT,
                "Counts.java",
                nodes.bootstrap(),
                "words",
                "counts",
                state.toString(),
                "at_least_once");
    }

    private static String word(long number) {
        return "word " + number % WORDS;
    }

    private static long committed(String topic) throws ExecutionException, InterruptedException {
        return nodes.committed(APPLICATION, topic);
    }

    private static long ends(String topic) throws ExecutionException, InterruptedException {
        return nodes.ends(topic, PARTITIONS, IsolationLevel.READ_UNCOMMITTED);
    }

    /// The last count of each word.
    private static Map<String, Long> latest() {
        var latest = new TreeMap<String, Long>();
        try (var reader = new CommittedReader(
                nodes.bootstrap(), "counts", 1, record -> latest.put(record.key(), Long.valueOf(record.value())))) {
            reader.readToEnds();
        }
        return latest;
    }
}
