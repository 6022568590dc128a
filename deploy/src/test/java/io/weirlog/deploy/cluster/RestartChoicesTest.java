package io.weirlog.deploy.cluster;

import static io.weirlog.deploy.cluster.Restarts.BROKERS;
import static io.weirlog.deploy.cluster.Restarts.PARTITIONS;
import static io.weirlog.deploy.cluster.Restarts.RECORDS;
import static io.weirlog.deploy.cluster.Restarts.assertAllLed;
import static io.weirlog.deploy.cluster.Restarts.assertAllThere;
import static io.weirlog.deploy.cluster.Restarts.copy;
import static io.weirlog.deploy.cluster.Restarts.delete;
import static io.weirlog.deploy.cluster.Restarts.leaderless;
import static io.weirlog.deploy.cluster.Restarts.partitions;
import static io.weirlog.deploy.cluster.Restarts.topics;
import static io.weirlog.deploy.cluster.Restarts.write;
import static io.weirlog.fixture.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.client.HealthProblem;
import io.weirlog.client.WeirlogClient;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// All nodes are killed at once. Some brokers come back with their disks, some with empty ones, some do not. Each
/// partition must soon have a leader if one that came back holds all that was acknowledged, and none otherwise:
/// then `cluster health` says why, and what each choice would lose. The controller runs apart and keeps its
/// disk; [VoterRestartsTest] loses controllers too.
///
/// The normal run plays a few cases; `-Dweirlog.restarts=all` plays all of them.
@Tag("long")
@Timeout(3600)
class RestartChoicesTest {
    private static final int CONTROLLER = 4;
    private static final int MIN_IN_SYNC_MAX = 2;
    /// Longer than a session: who is away has been noticed, and whoever can be elected has been.
    private static final Duration UNDECIDED_MIN = Duration.ofSeconds(5);

    private static final String ELECTED = "; an unclean election would choose it";

    @TempDir
    private Path folder;

    private enum Fate {
        BACK,
        EMPTY,
        AWAY
    }

    /// @param complete the brokers that held all that was acknowledged when everything died
    /// @param written the values of each partition, in order
    private record Grave(Path disks, Set<Integer> complete, Map<String, List<String>> written) {}

    @Test
    void aLeaderIsFoundWhereverNothingIsLost() throws Exception {
        var all = "all".equals(System.getProperty("weirlog.restarts"));
        var some = Map.of(
                die("together", Set.of()),
                List.of(List.of(Fate.BACK, Fate.BACK, Fate.AWAY), List.of(Fate.EMPTY, Fate.BACK, Fate.BACK)),
                die("one-behind", Set.of(BROKERS)),
                List.of(List.of(Fate.BACK, Fate.EMPTY, Fate.EMPTY), List.of(Fate.EMPTY, Fate.AWAY, Fate.BACK)));
        var failures = new TreeMap<String, String>();
        var cases = 0;
        for (var grave : some.keySet()) {
            for (var fates : all ? everyFate() : some.getOrDefault(grave, List.of())) {
                cases++;
                var name = grave.disks().getFileName() + " " + fates;
                var begun = System.nanoTime();
                try {
                    play(grave, fates, folder.resolve("case-" + cases));
                } catch (AssertionError e) {
                    failures.put(name, String.valueOf(e.getMessage()));
                }
                System.out.printf(
                        "%s: %s, %d ms%n",
                        name,
                        failures.getOrDefault(name, "as it should be"),
                        TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - begun));
            }
        }
        System.out.println(cases + " cases, " + failures.size() + " wrong");
        assertEquals(Map.of(), failures);
    }

    private static List<List<Fate>> everyFate() {
        return Stream.of(Fate.values())
                .flatMap(first -> Stream.of(Fate.values())
                        .flatMap(second -> Stream.of(Fate.values()).map(third -> List.of(first, second, third))))
                .filter(fates -> fates.stream().anyMatch(fate -> fate != Fate.AWAY))
                .toList();
    }

    /// Writes to a cluster and kills it.
    ///
    /// @param earlier brokers that die first, and so miss the last records
    private Grave die(String name, Set<Integer> earlier) throws Exception {
        var disks = folder.resolve(name);
        var written = new LinkedHashMap<String, List<String>>();
        try (var servers = processes(disks)) {
            startController(servers);
            servers.startEach(id -> servers.launchBroker(id, CONTROLLER), 1, 2, 3);
            try (var client = WeirlogClient.builder()
                    .bootstrap(List.of(servers.address(1)))
                    .build()) {
                topics().forEach(client.admin()::createTopic);
                write(client, written, "first");
                for (var id : earlier) {
                    servers.run(id).kill();
                    await(
                            "broker " + id + " to leave the in-sync sets",
                            () -> partitions(client)
                                    .noneMatch(partition -> partition.inSyncReplicas().stream()
                                            .anyMatch(replica -> replica.value() == id)));
                }
                write(client, written, "last");
            }
            servers.killAll();
        }
        var complete = new TreeSet<>(IntStream.rangeClosed(1, BROKERS).boxed().toList());
        complete.removeAll(earlier);
        return new Grave(disks, complete, written);
    }

    private void play(Grave grave, List<Fate> fates, Path disks) throws Exception {
        copy(grave.disks(), disks);
        var back = new TreeSet<Integer>();
        var running = new TreeSet<Integer>();
        try (var servers = processes(disks)) {
            startController(servers);
            for (var id = 1; id <= BROKERS; id++) {
                var fate = fates.get(id - 1);
                if (fate == Fate.EMPTY) {
                    delete(servers.dataDir(id));
                }
                if (fate == Fate.BACK) {
                    back.add(id);
                }
                if (fate != Fate.AWAY) {
                    servers.launchBroker(id, CONTROLLER);
                    running.add(id);
                }
            }
            for (var id : running) {
                servers.awaitReady(id);
            }
            var started = System.nanoTime();
            try (var client = WeirlogClient.builder()
                    .bootstrap(List.of(servers.address(running.first())))
                    .requestTimeout(Duration.ofSeconds(5))
                    .build()) {
                if (back.stream().anyMatch(grave.complete()::contains)) {
                    assertAllLed(client, running, started);
                    assertAllThere(client, grave.written(), running.size());
                    if (running.size() < MIN_IN_SYNC_MAX) {
                        var late = fates.indexOf(Fate.AWAY) + 1;
                        servers.launchBroker(late, CONTROLLER);
                        assertAllThere(client, grave.written(), MIN_IN_SYNC_MAX);
                    }
                } else {
                    assertNoneLed(client, started);
                    assertExplained(client, running.containsAll(grave.complete()), back, running);
                }
            }
        } finally {
            delete(disks);
        }
    }

    /// Nobody may lead who lacks what was acknowledged, however long one waits.
    private static void assertNoneLed(WeirlogClient client, long startedNanos) {
        while (System.nanoTime() - startedNanos < UNDECIDED_MIN.toNanos()) {
            var leaderless = leaderless(client);
            assertEquals(topics().size() * PARTITIONS, leaderless.size(), () -> "leaders only for some: " + leaderless);
        }
    }

    /// Health explains only the first ten partitions, which include the first of each topic.
    ///
    /// @param isLost whether all complete replicas came back empty
    /// @param behind the broker, if any, that came back with the first records only
    private static void assertExplained(
            WeirlogClient client, boolean isLost, Set<Integer> behind, Set<Integer> running) {
        var told = client.admin().checkHealth().stream()
                .filter(problem -> problem.kind().equals("LEADERLESS_PARTITIONS"))
                .map(HealthProblem::message)
                .collect(Collectors.joining("\n"));
        var reason = isLost
                ? "No replica is certain to have all records: .*"
                : "Only brokers? .* all records, and (it is|they are) down\\.";
        var choices = running.stream().map(id -> choice(id, behind)).collect(Collectors.toSet());
        for (var topic : topics()) {
            var heading = "  " + topic.name() + "-0: ";
            var lines =
                    told.lines().dropWhile(line -> !line.startsWith(heading)).toList();
            assertTrue(!lines.isEmpty() && lines.getFirst().matches(heading + reason), told);
            var logs = lines.stream()
                    .skip(1)
                    .takeWhile(line -> line.startsWith("    "))
                    .map(String::strip)
                    .toList();
            assertEquals(
                    choices,
                    logs.stream().map(line -> line.replace(ELECTED, "")).collect(Collectors.toSet()),
                    told);
            assertTrue(logs.stream().anyMatch(line -> line.endsWith(ELECTED) && !line.contains("without")), told);
        }
        assertTrue(told.endsWith("weirlog topic elect-leaders TOPIC --unclean"), told);
    }

    private static String choice(int id, Set<Integer> behind) {
        if (behind.contains(id)) {
            return "broker " + id + " ends at offset " + RECORDS;
        }
        return "broker " + id + " ends at offset 0"
                + behind.stream()
                        .map(fullest -> ", without " + RECORDS + " records that broker " + fullest + " has")
                        .collect(Collectors.joining());
    }

    private static ServerProcesses processes(Path disks) {
        var net = ProcessHandle.current().pid() % 250;
        return new ServerProcesses(
                disks, CONTROLLER, id -> "127.81." + net + "." + id, id -> List.of(), List.of("http.port=off"));
    }

    private static void startController(ServerProcesses servers) throws InterruptedException {
        servers.launchController(CONTROLLER);
        servers.awaitReady(CONTROLLER);
    }
}
