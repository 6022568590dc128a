package io.weirlog.deploy.library;

import static io.weirlog.fixture.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.client.ConsumerOptions;
import io.weirlog.client.NewTopic;
import io.weirlog.client.ProducerRecord;
import io.weirlog.client.StartAt;
import io.weirlog.client.WeirlogClient;
import io.weirlog.deploy.Command;
import io.weirlog.deploy.Needs;
import io.weirlog.deploy.Run;
import io.weirlog.deploy.Tool;
import io.weirlog.deploy.cluster.ServerProcesses;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// The programs of all three libraries run through a rehearsal, a planned switch, the way back and a failover, without
/// a restart. A program with Kafka's client takes part in the switches, through a proxy.
@Tag("long")
@Tag("side-by-side")
@Timeout(600)
@Needs({Tool.PYTHON_GRPC, Tool.NODE_LIBRARY})
class SwitchingProgramsTest {
    private static final List<String> LIBRARIES = List.of("java", "python", "node");
    private static final int REPORTS_BETWEEN = 5;

    private final Map<String, SwitchingProgram> programs = new TreeMap<>();
    private final List<Run> mirrors = new ArrayList<>();

    @AfterEach
    void stop() {
        programs.values().forEach(SwitchingProgram::close);
        mirrors.forEach(Run::close);
    }

    @Test
    void switchesLoseAndRepeatNothing(@TempDir Path folder) throws Exception {
        try (var kafka = new KafkaBehindProxy();
                var east = ServerProcesses.onLoopback(folder.resolve("east"), 1, kafka.settings());
                var west = ServerProcesses.onLoopback(folder.resolve("west"), 1, kafka.settings())) {
            pair(east, west);
            var both = west.address(1) + "," + east.address(1);
            assertEquals(2, Command.run("mirror", "demote", "--yes", "-b", both).exitCode());
            LIBRARIES.forEach(library -> programs.put(library, SwitchingProgram.start(library, both)));
            kafka.start(east.address(1));
            awaitProgress("the start");
            rehearse(west, both);

            for (var sites : List.of(List.of(east, west), List.of(west, east))) {
                kafka.awaitProgress();
                awaitStandby(sites.getLast());
                long begunNanos = System.nanoTime();
                mirror(sites.getFirst(), "demote", "--yes");
                System.out.println("the demotion took " + Duration.ofNanos(System.nanoTime() - begunNanos));
                kafka.leadNowhere();
                mirror(sites.getLast(), "promote", "--yes");
                kafka.leadTo(sites.getLast().address(1));
                System.out.println("both commands took " + Duration.ofNanos(System.nanoTime() - begunNanos));
                awaitProgress("the switch");
            }
            kafka.awaitProgress();
            LIBRARIES.forEach(library -> checkSwitches(east, library));
            var sent = kafka.finish();
            assertEquals(numbers(sent), values(east, KafkaBehindProxy.TOPIC));

            awaitStandby(west);
            east.run(1).pause();
            mirror(west, "promote", "--force", "--yes");
            awaitProgress("the failover");
            east.run(1).resume();
            awaitProgress("the former primary's return");
            LIBRARIES.forEach(library -> checkFailover(west, library));
        }
    }

    private void pair(ServerProcesses east, ServerProcesses west) throws InterruptedException {
        west.launch(1);
        east.startAll();
        west.awaitReady(1);
        for (var sites : List.of(List.of(east, west), List.of(west, east))) {
            mirrors.add(Run.weirlog(
                    "mirror",
                    "run",
                    "--from",
                    sites.getFirst().address(1),
                    "-b",
                    sites.getLast().address(1),
                    "--metrics-port",
                    "0"));
        }
        try (var client = east.client()) {
            client.admin().createTopic(NewTopic.named(KafkaBehindProxy.TOPIC).withPartitions(1));
            for (var library : LIBRARIES) {
                for (var topic : List.of("-records", "-copies", "-debits", "-credits")) {
                    client.admin().createTopic(NewTopic.named(library + topic).withPartitions(1));
                }
                client.queues().create(library);
            }
        }
        mirror(west, "demote", "--yes");
        awaitStandby(west);
    }

    private void rehearse(ServerProcesses standby, String both) {
        awaitStandby(standby);
        mirror(standby, "promote", "--rehearse", "--yes");
        try (var client =
                WeirlogClient.builder().bootstrap(both).rehearsal(true).build()) {
            client.producer()
                    .send(ProducerRecord.of("java-records", "rehearsed"))
                    .join();
        }
        awaitProgress("the rehearsal's start");
        mirror(standby, "demote", "--yes");
    }

    private static void mirror(ServerProcesses site, String... arguments) {
        var line = new ArrayList<>(List.of("mirror"));
        line.addAll(List.of(arguments));
        line.addAll(List.of("-b", site.address(1)));
        Command.run(line.toArray(String[]::new)).success();
    }

    private static void awaitStandby(ServerProcesses site) {
        await(() -> status(site).output(), () -> status(site).exitCode() == 0);
    }

    private static Command status(ServerProcesses site) {
        return Command.run("mirror", "status", "-b", site.address(1));
    }

    private List<String> reports(String library, String kind) {
        return Objects.requireNonNull(programs.get(library)).lines().stream()
                .filter(line -> line.startsWith(kind + " "))
                .map(line -> line.substring(kind.length() + 1))
                .toList();
    }

    private void awaitProgress(String after) {
        long begunNanos = System.nanoTime();
        var before = new TreeMap<String, Integer>();
        LIBRARIES.forEach(library -> SwitchingProgram.KINDS.forEach(
                kind -> before.put(library + " " + kind, reports(library, kind).size())));
        await(() -> "no progress of " + before.keySet() + " after " + after, () -> {
            before.entrySet().removeIf(entry -> {
                var words = entry.getKey().split(" ", -1);
                return reports(words[0], words[1]).size() >= entry.getValue() + REPORTS_BETWEEN;
            });
            return before.isEmpty();
        });
        System.out.println(
                "all programs go on " + Duration.ofNanos(System.nanoTime() - begunNanos) + " after " + after);
    }

    private void checkSwitches(ServerProcesses primary, String library) {
        assertEquals(List.of(), reports(library, "failed"), library);
        for (var kind : List.of("sent", "read", "followed", "transferred", "put")) {
            assertCounts(reports(library, kind), library + " " + kind);
        }
        var done = reports(library, "done");
        assertEquals(done.stream().distinct().toList(), done, library + " repeats jobs");
        var puts = reports(library, "put");
        await(library + " does all jobs", () -> reports(library, "done").containsAll(puts));
        for (var topic : List.of("-records", "-copies", "-debits", "-credits")) {
            assertCounts(values(primary, library + topic), library + topic);
        }
    }

    /// A failover may lose records, but doubles none, and its readers skip none that the new primary has.
    private void checkFailover(ServerProcesses primary, String library) {
        for (var topic : List.of("-records", "-debits", "-credits")) {
            var stored = values(primary, library + topic).stream()
                    .map(Integer::valueOf)
                    .toList();
            assertEquals(stored.stream().sorted().distinct().toList(), stored, library + topic);
        }
        var records = values(primary, library + "-records");
        for (var kind : List.of("read", "followed")) {
            await(
                    library + " has " + kind + " all records",
                    () -> reports(library, kind).containsAll(records));
        }
        var failures = reports(library, "failed");
        assertTrue(failures.stream().allMatch(line -> line.contains(" UNKNOWN ")), failures::toString);
    }

    private static void assertCounts(List<String> values, String what) {
        assertEquals(numbers(values.size()), values, what);
    }

    private static List<String> numbers(int count) {
        return IntStream.range(0, count).mapToObj(Integer::toString).toList();
    }

    private static List<String> values(ServerProcesses site, String topic) {
        var values = new ArrayList<String>();
        try (WeirlogClient client = site.client();
                var consumer = client.consumer(ConsumerOptions.builder()
                        .topic(topic)
                        .start(StartAt.earliest())
                        .build())) {
            while (!consumer.caughtUp()) {
                consumer.poll(Duration.ofSeconds(1))
                        .forEach(record -> values.add(record.valueText().orElseThrow()));
            }
        }
        return values;
    }
}
