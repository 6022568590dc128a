package io.weirlog.deploy.cluster;

import static io.weirlog.deploy.Retries.eventually;
import static io.weirlog.server.InternalTopics.OFFSETS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.JsonParser;
import io.weirlog.client.GroupPosition;
import io.weirlog.client.NewTopic;
import io.weirlog.client.PartitionDescription;
import io.weirlog.client.PartitionRef;
import io.weirlog.client.WeirlogClient;
import io.weirlog.deploy.Command;
import io.weirlog.deploy.Networks;
import io.weirlog.deploy.SmallDisk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.function.Executable;

/// Three processes with a topic under [LockstepLoad], and groups with committed offsets. Each node has a
/// [SmallDisk] of its own, and a replica of every partition.
final class LoadedCluster implements AutoCloseable {
    static final String TOPIC = "events";
    static final int PARTITIONS = 24;
    static final List<Integer> NODES = List.of(1, 2, 3);

    private static final int HTTP_PORT = 7180;
    private static final int KAFKA_PORT = 9092;
    private static final int COMMITS_AT_ONCE = 32;
    private static final PartitionRef COMMITTED = new PartitionRef(TOPIC, 0);

    final ServerProcesses servers;
    final WeirlogClient client;

    private final List<SmallDisk> disks = new ArrayList<>();
    private final LockstepLoad load;
    private int groups;

    /// @param settings more settings of each node, `key=value`
    LoadedCluster(Path folder, String... settings) {
        var network = "127.92." + Networks.claim() + ".";
        var common = Stream.of(
                "http.port=" + HTTP_PORT,
                "http.records.enable=true",
                "kafka.port=" + KAFKA_PORT,
                "disk.reserve=8MiB",
                "scrub.bytes.per.second=64MiB",
                "broker.session.timeout.ms=8000",
                "replica.high.watermark.checkpoint.interval.ms=1000");
        var all = Stream.concat(common, Stream.of(settings)).toList();
        servers = new ServerProcesses(
                folder,
                NODES.size(),
                id -> network + id,
                id -> disks.get(id - 1).prefix(),
                all);
        client = servers.client();
        load = new LockstepLoad(client, TOPIC, PARTITIONS);
    }

    /// Starts the nodes and the load. The segments of the topic and of `__offsets` are small at first.
    void start() throws IOException, InterruptedException {
        for (var node : NODES) {
            disks.add(SmallDisk.mount(servers.dataDir(node)));
        }
        servers.startAll();
        var configs = Map.of("min.insync.replicas", "2", "segment.bytes", "4096", "segment.index.bytes", "65536");
        client.admin().createTopic(new NewTopic(TOPIC, PARTITIONS, NODES.size(), configs));
        commit(groups++);
        // Replicas compact independently, and would not be equal byte by byte.
        alter(OFFSETS, Map.of("segment.bytes", "4096", "min.compaction.lag.ms", "86400000"));
        load.start();
    }

    void alter(String topic, Map<String, String> configs) {
        client.admin().alterTopic(topic, configs, Set.of());
    }

    /// Runs a step. Prints its time, and the output of the nodes if it fails.
    void step(String name, Executable step) throws Throwable {
        var begunNanos = System.nanoTime();
        try {
            step.execute();
        } catch (Exception | AssertionError e) {
            System.out.println(servers.output());
            throw new AssertionError(name + ": " + e.getMessage(), e);
        }
        System.out.println(name + ": " + (System.nanoTime() - begunNanos) / 1_000_000 + " ms");
    }

    Path partitionsFolder(int node) {
        return disks.get(node - 1).root().resolve("partitions");
    }

    StoredLog log(int node, PartitionRef partition) {
        return new StoredLog(partitionsFolder(node).resolve(partition.topic() + "-" + partition.partition()));
    }

    /// Waits until each partition has a leader that reports its watermark.
    List<PartitionDescription> partitions(String topic) {
        return eventually(
                () -> client.admin().describeTopic(topic).partitions(),
                found -> found.stream()
                        .allMatch(one ->
                                one.leader().isPresent() && one.highWatermark().isPresent()));
    }

    long[] ends(String topic) {
        return partitions(topic).stream()
                .mapToLong(partition -> partition.highWatermark().orElseThrow())
                .toArray();
    }

    /// A slow machine makes replicas flap, and health remembers that for minutes.
    void awaitHealthy() {
        eventually(
                client.admin()::checkHealth,
                problems -> problems.stream().allMatch(problem -> problem.kind().endsWith("FLAPPING_REPLICAS")));
    }

    /// Each commit is the only one of its group, so every record of `__offsets` is needed.
    void commitMore() {
        atOnce(groups, groups + COMMITS_AT_ONCE, this::commit);
        groups += COMMITS_AT_ONCE;
    }

    private void commit(int group) {
        eventually(() -> client.groups().commit("group-" + group, commitOf(group)), Map::isEmpty);
    }

    private static Map<PartitionRef, GroupPosition> commitOf(int group) {
        return Map.of(COMMITTED, new GroupPosition(0, "%04d ".formatted(group).repeat(200)));
    }

    void assertCommits() {
        atOnce(0, groups, group -> {
            var committed = eventually(() -> client.groups().committed("group-" + group), _ -> true);
            assertEquals(commitOf(group), committed, "group-" + group);
        });
    }

    /// The calls mostly wait, so more of them run than there are processors.
    private static void atOnce(int from, int to, IntConsumer call) {
        try (var threads = Executors.newFixedThreadPool(COMMITS_AT_ONCE)) {
            IntStream.range(from, to)
                    .mapToObj(number -> CompletableFuture.runAsync(() -> call.accept(number), threads))
                    .toList()
                    .forEach(CompletableFuture::join);
        }
    }

    void readOverGrpc() {
        reads().overGrpc(client);
    }

    void readOverHttp() throws Exception {
        reads().overHttp(addresses(HTTP_PORT));
    }

    void readOverKafka() {
        reads().overKafka(addresses(KAFKA_PORT));
    }

    private CheckedReads reads() {
        return new CheckedReads(TOPIC, PARTITIONS, load.acknowledged());
    }

    private List<String> addresses(int port) {
        return NODES.stream().map(id -> servers.host(id) + ":" + port).toList();
    }

    /// Ends the load, reads every acknowledged record, stops the nodes and compares their files.
    void finish() throws Exception {
        load.finish();
        readOverGrpc();
        awaitHealthy();
        var expected = new HashMap<String, Long>();
        IntStream.range(0, PARTITIONS).forEach(one -> expected.put(TOPIC + "-" + one, load.acknowledged()));
        var commits = ends(OFFSETS);
        IntStream.range(0, commits.length).forEach(one -> expected.put(OFFSETS + "-" + one, commits[one]));
        servers.stopAll();
        NODES.forEach(node -> compare(node, node % NODES.size() + 1, expected));
    }

    /// Describes what [#finish] has verified.
    String summary() {
        return "%d records and %d commits read as written, replicas equal"
                .formatted(PARTITIONS * load.acknowledged(), groups);
    }

    /// The command compares only the offsets that both logs have, so these are checked too.
    private void compare(int node, int other, Map<String, Long> ends) {
        var folder = partitionsFolder(node).toString();
        var lines = Command.run(
                        "log",
                        "verify",
                        folder,
                        "--compare",
                        partitionsFolder(other).toString(),
                        "--output",
                        "json")
                .success();
        var compared = JsonParser.parseString(String.join("\n", lines))
                .getAsJsonObject()
                .getAsJsonArray("compared");
        assertEquals(ends.size(), compared.size(), compared::toString);
        for (var element : compared) {
            var log = element.getAsJsonObject();
            var name = Path.of(log.get("directory").getAsString()).getFileName().toString();
            assertEquals(0, log.get("from_offset").getAsLong(), log::toString);
            assertTrue(log.get("to_offset").getAsLong() >= Objects.requireNonNull(ends.get(name)), log::toString);
        }
    }

    @Override
    public void close() {
        load.close();
        try {
            client.close();
        } finally {
            servers.close();
            disks.forEach(SmallDisk::close);
        }
    }
}
