package io.weirlog.deploy.cluster;

import static io.weirlog.testing.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.client.ConsumerOptions;
import io.weirlog.client.HealthProblem;
import io.weirlog.client.NewTopic;
import io.weirlog.client.PartitionDescription;
import io.weirlog.client.ProducerRecord;
import io.weirlog.client.StartAt;
import io.weirlog.client.WeirlogClient;
import io.weirlog.client.WeirlogException;
import io.weirlog.deploy.Run;
import io.weirlog.testing.Sampled;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// All nodes are killed at once. Some brokers come back with their disks, some with empty ones, some do not. Each
/// partition must soon have a leader if one that came back holds all that was acknowledged, and none otherwise:
/// then `cluster health` says so.
///
/// The normal run plays a few cases; `-Dweirlog.restarts=all` plays all of them.
@Sampled(3)
@Timeout(3600)
class RestartChoicesTest {
    private static final int BROKERS = 3;
    private static final int CONTROLLER = 4;
    private static final int PARTITIONS = 3;
    private static final int RECORDS = 20;
    private static final int MIN_IN_SYNC_MAX = 2;
    private static final Duration LEADER_MAX = Duration.ofSeconds(10);
    /// Longer than a session: who is away has been noticed, and whoever can be elected has been.
    private static final Duration UNDECIDED_MIN = Duration.ofSeconds(5);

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

    /// Every durability, with and without a minimum of in-sync replicas that a single broker cannot reach.
    private static List<NewTopic> topics() {
        var topics = new ArrayList<NewTopic>();
        for (var durability : List.of("fsync", "page-cache")) {
            for (var minInSync : List.of("1", "2")) {
                topics.add(new NewTopic(
                        durability + "-" + minInSync,
                        PARTITIONS,
                        BROKERS,
                        Map.of("durability", durability, "min.insync.replicas", minInSync)));
            }
        }
        return topics;
    }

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
            for (var id = 1; id <= BROKERS; id++) {
                servers.launchBroker(id, CONTROLLER);
            }
            for (var id = 1; id <= BROKERS; id++) {
                servers.awaitReady(id);
            }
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
            for (var id = 1; id <= CONTROLLER; id++) {
                if (!earlier.contains(id)) {
                    servers.run(id).kill();
                }
            }
        }
        var complete = new TreeSet<>(IntStream.rangeClosed(1, BROKERS).boxed().toList());
        complete.removeAll(earlier);
        return new Grave(disks, complete, written);
    }

    private static void write(WeirlogClient client, Map<String, List<String>> written, String which) throws Exception {
        try (var producer = client.producer()) {
            for (var topic : topics()) {
                for (var partition = 0; partition < PARTITIONS; partition++) {
                    var values = written.computeIfAbsent(topic.name() + "-" + partition, _ -> new ArrayList<>());
                    for (var count = 0; count < RECORDS; count++) {
                        var value = which + " " + count;
                        producer.send(ProducerRecord.of(topic.name(), value).toPartition(partition))
                                .get(30, TimeUnit.SECONDS);
                        values.add(value);
                    }
                }
            }
        }
    }

    private static Stream<PartitionDescription> partitions(WeirlogClient client) {
        return topics().stream().flatMap(topic -> client.admin().describeTopic(topic.name()).partitions().stream());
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
                    assertAllLed(client, started);
                    assertAllThere(client, grave.written(), running.size());
                    if (running.size() < MIN_IN_SYNC_MAX) {
                        var late = fates.indexOf(Fate.AWAY) + 1;
                        servers.launchBroker(late, CONTROLLER);
                        assertAllThere(client, grave.written(), MIN_IN_SYNC_MAX);
                    }
                } else {
                    assertNoneLed(client, started);
                }
            }
        } finally {
            delete(disks);
        }
    }

    private static void assertAllLed(WeirlogClient client, long startedNanos) {
        var leaderless = leaderless(client);
        while (!leaderless.isEmpty()) {
            assertTrue(System.nanoTime() - startedNanos < LEADER_MAX.toNanos(), "without a leader: " + leaderless);
            leaderless = leaderless(client);
        }
    }

    /// Nobody may lead who lacks what was acknowledged, however long one waits, and each is told with what to do.
    private static void assertNoneLed(WeirlogClient client, long startedNanos) {
        while (System.nanoTime() - startedNanos < UNDECIDED_MIN.toNanos()) {
            var leaderless = leaderless(client);
            assertEquals(topics().size() * PARTITIONS, leaderless.size(), () -> "leaders only for some: " + leaderless);
        }
        var told = client.admin().checkHealth().stream()
                .map(HealthProblem::toString)
                .reduce("", (one, other) -> one + "\n" + other);
        for (var topic : topics()) {
            assertTrue(told.contains(topic.name()), () -> topic.name() + " is not told:" + told);
        }
    }

    private static List<String> leaderless(WeirlogClient client) {
        try {
            return topics().stream()
                    .flatMap(topic -> client.admin().describeTopic(topic.name()).partitions().stream()
                            .filter(partition -> partition.leader().isEmpty())
                            .map(partition -> topic.name() + "-" + partition.partition()))
                    .toList();
        } catch (WeirlogException e) {
            return List.of(String.valueOf(e.getMessage()));
        }
    }

    /// What was acknowledged just before the end may not have been noted as committed. With fewer replicas than
    /// `min.insync.replicas` it is kept, and served once there are enough.
    ///
    /// @param running how many brokers there are; topics that need more are left out
    private static void assertAllThere(WeirlogClient client, Map<String, List<String>> written, int running) {
        for (var topic : topics()) {
            if (Integer.parseInt(topic.configs().getOrDefault("min.insync.replicas", "1")) > running) {
                continue;
            }
            for (var partition = 0; partition < PARTITIONS; partition++) {
                var expected = written.getOrDefault(topic.name() + "-" + partition, List.of());
                var found = new ArrayList<String>();
                try (var consumer = client.consumer(ConsumerOptions.builder()
                        .partition(topic.name(), partition, StartAt.earliest())
                        .build())) {
                    await(() -> topic.name() + " holds " + found, () -> {
                        consumer.poll(Duration.ofMillis(200))
                                .forEach(record -> found.add(record.valueText().orElse("")));
                        return found.size() >= expected.size();
                    });
                }
                assertEquals(expected, found, topic.name() + "-" + partition);
            }
        }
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

    private static void copy(Path from, Path to) throws InterruptedException {
        try (var copy = Run.of(new ProcessBuilder("cp", "-a", from.toString(), to.toString()))) {
            copy.success();
        }
    }

    private static void delete(Path directory) throws IOException {
        if (Files.exists(directory)) {
            try (var files = Files.walk(directory)) {
                for (var file :
                        files.sorted((one, other) -> other.compareTo(one)).toList()) {
                    Files.delete(file);
                }
            }
        }
    }
}
