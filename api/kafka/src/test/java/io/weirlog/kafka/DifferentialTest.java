package io.weirlog.kafka;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.joining;
import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.kafka.network.HandlerRegistry;
import io.weirlog.server.config.ControllerKeys;
import io.weirlog.server.config.StorageKeys;
import io.weirlog.server.fixture.TestNode;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Sends the same requests to Apache Kafka and to Weirlog. Each difference between the answers must be in the table of
/// `docs/reference/kafka-differences.md`. With `-Dweirlog.differential.requests=100000` it continues with random
/// sequences until it has compared that many answers. `-Dweirlog.differential.seed` chooses the seed.
/// `-Dweirlog.differential.scripts=filled-.*` leaves out the other scripts of the lanes, and the checks of coverage.
///
/// The scripts must fill every field of every served request with a valid value ([FilledFields]). They run over shared,
/// separate and pooled connections.
///
/// Edge values come from the message schemas; tagged fields get none. They go to one node a side.
/// Three nodes a side get the scripts of the lane `cluster`.
@Tag("long")
class DifferentialTest {
    private static final long REQUESTS_MIN = Long.getLong("weirlog.differential.requests", 0);
    private static final long SEED = Long.getLong("weirlog.differential.seed", 1);
    private static final String ALL = ".*";
    private static final String SCRIPTS = System.getProperty("weirlog.differential.scripts", ALL);
    private static final int RANDOM_LANES = 6;
    private static final String CLUSTER = "cluster";
    private static final int NODES = 3;
    /// This node leads the partitions and coordinates the names of all scripts of the cluster, until it stops.
    private static final int FAILING = 2;
    /// A broker of Kafka accepts only the default in these fields and versions.
    private static final List<String> UNFILLABLE = List.of(
            "DescribeCluster.endpoint_type [1, 2]",
            "DescribeQuorum.topics.partitions.partition_index [0, 1, 2]",
            "Metadata.topics.topic_id [10, 11]");

    @Test
    void answersAsKafkaDoes(@TempDir Path folder) throws Exception {
        var setup = KafkaSetup.in(folder.resolve("weirlog"));
        var node = new AtomicReference<TestNode>(setup.start());
        var served = KafkaSide.of(node.get()).apis();
        var scripts = Script.load(served);
        var filled = new FilledFields(served);
        try (var kafka = new RealKafka(folder.resolve("kafka"), 1)) {
            var comparison = new Comparison(
                    kafka,
                    _ -> KafkaSide.of(node.get()).port(),
                    named(scripts, "clean-up").steps(),
                    filled);
            try {
                once(comparison, named(scripts, "set-up"));
                runScripts(comparison, scripts);
                runAtRandom(comparison, scripts);
                try (var run = comparison.new Run(named(scripts, "before-restart"))) {
                    var versions = Comparison.any(new Random(SEED));
                    run.ordinary(named(scripts, "before-restart").steps(), versions);
                    run.disconnect();
                    kafka.stop(1);
                    kafka.start(1);
                    node.get().close();
                    node.set(setup.start());
                    run.ordinary(named(scripts, "after-restart").steps(), versions);
                }
                comparison.inAllVersions(named(scripts, "restarted"));
                comparison.withEdges(named(scripts, "restarted"), new Random(SEED));
            } finally {
                System.out.println(report(comparison, served));
                System.out.println("Not filled:\n" + String.join("\n", filled.missing()));
            }
            if (SCRIPTS.equals(ALL)) {
                assertEquals(List.of(), uncovered(comparison, served), "served, but in no script of " + Script.FILES);
                assertEquals(UNFILLABLE, filled.missing(), "no request that Kafka accepts fills these fields");
            }
            assertExplained(comparison);
        } finally {
            node.get().close();
        }
    }

    @Test
    void threeNodesAnswerAsKafkasDoAcrossAFailover(@TempDir Path folder) throws Exception {
        try (var kafka = new RealKafka(folder.resolve("kafka"), NODES);
                var weirlog = KafkaSetup.cluster(folder.resolve("weirlog"), NODES)) {
            for (int id = 1; id <= NODES; id++) {
                weirlog.with(id, ControllerKeys.BROKER_RACK, "rack-" + id);
            }
            weirlog.with(ControllerKeys.AUTO_LEADER_REBALANCE_ENABLE, "false").startAll();
            var served = KafkaSide.of(weirlog.node(1)).apis();
            var scripts = Script.load(served);
            var comparison = new Comparison(
                    kafka, id -> KafkaSide.of(weirlog.node(id)).port(), List.of(), new FilledFields(served));
            var runs = new LinkedHashMap<String, Comparison.Run>();
            try {
                for (var script : scripts) {
                    if (script.lane().equals(CLUSTER)) {
                        var run = comparison.coordinatedBy(
                                FAILING, named(scripts, "coordinators").steps(), script);
                        runs.put(script.name(), run);
                        run.inCluster(script.steps());
                    }
                }
                kafka.stop(FAILING);
                weirlog.stop(FAILING);
                resume(runs, scripts, "-stopped");
                kafka.start(FAILING);
                weirlog.start(FAILING);
                resume(runs, scripts, "-returned");
            } finally {
                System.out.println(report(comparison, served));
                for (var run : runs.values()) {
                    run.close();
                }
            }
            assertExplained(comparison);
        }
    }

    /// The brokers keep different empty batches, so only the batches with records must be equal.
    @Test
    void compactedLogsAreAnsweredAsByKafka(@TempDir Path folder) throws Exception {
        var setup = KafkaSetup.in(folder.resolve("weirlog")).with(StorageKeys.LOG_CLEANER_BACKOFF_MS, "200");
        try (var kafka = new RealKafka(folder.resolve("kafka"), 1);
                var node = setup.start();
                var theirs = new Wire(kafka.port(1, false));
                var ours = Wire.to(node)) {
            for (var log : CompactedLog.values()) {
                var left = log.createAt(kafka.port(1, false));
                assertEquals(left, log.createAt(KafkaSide.of(node).port()));
                assertEquals(withRecords(log.recordCounts(theirs)), withRecords(log.recordCounts(ours)), log.topic());
                var read = PlainReader.read(ours, log.topic(), 0);
                assertEquals(left, read.stream().flatMap(List::stream).toList(), log.topic());
                assertTrue(read.size() <= log.recordCounts(theirs).size(), log.topic());
            }
        }
    }

    private static List<List<Integer>> withRecords(List<List<Integer>> recordCounts) {
        return recordCounts.stream()
                .map(answer -> answer.stream().filter(count -> count > 0).toList())
                .toList();
    }

    private static void resume(Map<String, Comparison.Run> runs, List<Script> scripts, String phase)
            throws IOException {
        for (var run : runs.entrySet()) {
            run.getValue().disconnect();
            run.getValue().inCluster(named(scripts, run.getKey() + phase).steps());
        }
    }

    private static void assertExplained(Comparison comparison) throws IOException {
        var unexplained = unexplained(comparison);
        assertTrue(unexplained.isEmpty(), () -> "Kafka/Weirlog differ, with the seed " + SEED + ":\n" + unexplained);
    }

    private static Script named(List<Script> scripts, String name) {
        return scripts.stream()
                .filter(script -> script.name().equals(name))
                .findFirst()
                .orElseThrow();
    }

    private static void once(Comparison comparison, Script script) throws IOException {
        try (var run = comparison.new Run(script)) {
            run.ordinary(script.steps(), Comparison.any(new Random(SEED)));
        }
    }

    private static void runScripts(Comparison comparison, List<Script> scripts) throws Exception {
        var lanes = new ArrayList<Callable<Object>>();
        scripts.stream()
                .filter(script -> !script.lane().equals("-") && !script.lane().equals(CLUSTER))
                .filter(script -> script.name().matches(SCRIPTS))
                .collect(groupingBy(Script::lane))
                .forEach((lane, own) -> lanes.add(() -> {
                    assertAll(own.stream().map(script -> () -> {
                        if (lane.startsWith("once")) {
                            once(comparison, script);
                        } else {
                            comparison.inAllVersions(script);
                            comparison.inOtherLayouts(script);
                            comparison.withEdges(
                                    script, new Random(31 * SEED + script.name().hashCode()));
                        }
                    }));
                    return lane;
                }));
        sideBySide(lanes);
    }

    /// Runs random sequences, each with a seed of its own, until enough requests were sent.
    private static void runAtRandom(Comparison comparison, List<Script> scripts) throws InterruptedException {
        var drawing =
                scripts.stream().filter(script -> !script.draws().isEmpty()).toList();
        var sequences = new AtomicInteger();
        Callable<Object> lane = () -> {
            do {
                var number = sequences.getAndIncrement();
                comparison.atRandom(drawing.get(number % drawing.size()), new Random((SEED << 32) + number));
            } while (comparison.requests() < REQUESTS_MIN);
            return sequences;
        };
        sideBySide(Collections.nCopies(RANDOM_LANES, lane));
    }

    private static void sideBySide(List<Callable<Object>> lanes) throws InterruptedException {
        try (var threads = Executors.newCachedThreadPool()) {
            assertAll(threads.invokeAll(lanes).stream().map(lane -> lane::get));
        }
    }

    private static List<String> uncovered(Comparison comparison, HandlerRegistry served) {
        var missing = new ArrayList<String>();
        for (var row : served.all()) {
            for (int version = row.minVersion(); version <= row.maxVersion(); version++) {
                if (!comparison.covers(row.key().name, version)) {
                    missing.add(row.key().name + " " + version);
                }
            }
        }
        return missing;
    }

    private static String unexplained(Comparison comparison) throws IOException {
        var rows = KnownDifferences.load();
        return comparison.differences().entrySet().stream()
                .filter(found -> rows.stream().noneMatch(row -> row.explains(found.getKey())))
                .map(found -> String.join(
                        " | ",
                        found.getKey().api(),
                        found.getKey().request(),
                        found.getKey().answer(),
                        found.getValue()))
                .sorted()
                .collect(joining("\n"));
    }

    private static String report(Comparison comparison, HandlerRegistry served) throws IOException {
        var versions = served.all().stream()
                .mapToInt(row -> row.maxVersion() - row.minVersion() + 1)
                .sum();
        var report = new StringBuilder("%d requests to each broker; %d APIs, %d of their %d versions; %d differences\n"
                .formatted(
                        comparison.requests(),
                        served.all().size(),
                        versions - uncovered(comparison, served).size(),
                        versions,
                        comparison.differences().size()));
        for (var row : KnownDifferences.load()) {
            var count = comparison.differences().keySet().stream()
                    .filter(row::explains)
                    .count();
            report.append("%5d %s %s %s\n".formatted(count, row.apis(), row.requests(), row.answers()));
        }
        return report.append("Not in the table:\n")
                .append(unexplained(comparison))
                .toString();
    }
}
