package io.weirlog.deploy.cluster;

import static io.weirlog.deploy.Retries.eventually;
import static io.weirlog.fixture.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.ManagedChannelBuilder;
import io.weirlog.client.NewTopic;
import io.weirlog.client.ProducerOptions;
import io.weirlog.client.WeirlogClient;
import io.weirlog.deploy.Needs;
import io.weirlog.deploy.Repository;
import io.weirlog.deploy.Run;
import io.weirlog.deploy.Tool;
import io.weirlog.v1.DescribeGroupRequest;
import io.weirlog.v1.FetchOffsetsRequest;
import io.weirlog.v1.GroupsServiceGrpc;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The group consumer in Python, made from the contract alone, is given one address of three, and goes on while the
/// leader of what it reads, its group's coordinator and the broker that it is connected to are killed in turn. It
/// prints every acknowledged record, each partition in order, and twice only what it had not committed when its stream
/// broke.
@Tag("long")
@Needs(Tool.PYTHON_GRPC)
@Tag("side-by-side")
class GroupConsumerTest {
    private static final String TOPIC = "orders";
    private static final String GROUP = "readers";
    private static final int PARTITIONS = 2;
    private static final int NODES = 3;
    private static final int RECORDS_BETWEEN = 100;

    @TempDir
    private Path folder;

    @FunctionalInterface
    private interface Victim {
        int choose(Scene scene);
    }

    private record Scene(ServerProcesses servers, WeirlogClient client, Run consumer, SteadyLoad load) {}

    @Test
    void survivesTheDeathOfEachBrokerThatItNeeds() throws Exception {
        var consumerFile = folder.resolve("python/group_consumer.py");
        try (var build = Run.shell("api/examples/python/build " + consumerFile.getParent(), Repository.ROOT)) {
            build.success();
        }
        try (var lines = Files.lines(consumerFile)) {
            assertTrue(lines.count() < 100, "the consumer has grown");
        }
        try (var servers = ServerProcesses.onLoopback(folder, NODES)) {
            servers.startAll();
            // The first call loads the client's classes, which can take longer than the short timeout below.
            try (var client = servers.client()) {
                client.admin().createTopic(new NewTopic(TOPIC, PARTITIONS, NODES, Map.of("min.insync.replicas", "2")));
            }
            Supplier<WeirlogClient.Builder> clients =
                    () -> WeirlogClient.builder().bootstrap(servers.addresses()).requestTimeout(Duration.ofSeconds(3));
            var writer =
                    new SteadyLoad.Writer(clients, ProducerOptions.builder().build(), SteadyLoad.PER_SECOND, 0);
            try (var client = clients.get().build();
                    var load = new SteadyLoad(TOPIC, PARTITIONS, writer);
                    var consumer = Run.of(new ProcessBuilder(
                            "/usr/bin/python3", consumerFile.toString(), "-v", servers.address(1), GROUP, TOPIC))) {
                killInTurn(new Scene(servers, client, consumer, load));
            }
        }
    }

    private static void killInTurn(Scene scene) throws Exception {
        var pauses = new LinkedHashMap<String, Long>();
        Map<String, Victim> victims = new LinkedHashMap<>();
        victims.put("leader", GroupConsumerTest::leader);
        victims.put("coordinator", GroupConsumerTest::coordinator);
        victims.put("connected", GroupConsumerTest::connected);
        scene.load.start();
        awaitProgress(scene);
        for (var victim : victims.entrySet()) {
            var id = victim.getValue().choose(scene);
            var what = victim.getKey() + " " + id + " (leader " + leader(scene) + ", coordinator " + coordinator(scene)
                    + ", connected " + connected(scene) + ")";
            scene.servers.run(id).kill();
            var killed = System.nanoTime();
            awaitProgress(scene);
            pauses.put(what, TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - killed));
            scene.servers.start(id);
            eventually("all replicas are in sync again", () -> scene.servers.areInSync(scene.client, TOPIC));
        }
        scene.load.finish();
        assertEquals(List.of(), scene.load.unknown());
        var sent = scene.load.history.sent();
        await(
                "the consumer prints all " + sent.size() + " records",
                () -> printed(scene).containsAll(sent));
        System.out.println(
                "records " + sent.size() + "; until the consumer was beyond the killing of: " + pauses + " ms");
        check(scene);
    }

    private static int leader(Scene scene) {
        var first = scene.client.admin().describeTopic(TOPIC).partitions().getFirst();
        return first.leader().orElseThrow().broker().value();
    }

    private static int coordinator(Scene scene) {
        return group(
                scene,
                stub -> stub.describeGroup(DescribeGroupRequest.newBuilder()
                                .setGroupId(GROUP)
                                .setWithoutOffsets(true)
                                .build())
                        .getCoordinator()
                        .getBrokerId());
    }

    private static int connected(Scene scene) {
        var address = scene.consumer.lines().stream()
                .filter(line -> line.startsWith("connected "))
                .reduce("", (before, after) -> after)
                .replace("connected ", "");
        return scene.servers.addresses().indexOf(address) + 1;
    }

    private static <T> T group(Scene scene, Function<GroupsServiceGrpc.GroupsServiceBlockingStub, T> call) {
        var channel = ManagedChannelBuilder.forTarget(scene.servers.address(connected(scene)))
                .usePlaintext()
                .build();
        try {
            return call.apply(GroupsServiceGrpc.newBlockingStub(channel).withDeadlineAfter(20, TimeUnit.SECONDS));
        } finally {
            channel.shutdownNow();
        }
    }

    /// What is written from now on is printed too.
    private static void awaitProgress(Scene scene) throws InterruptedException {
        var history = scene.load.history;
        int before = history.sent().size();
        await("the writer writes", () -> history.acks() >= before + RECORDS_BETWEEN);
        var wanted = history.acknowledged().values().stream()
                .flatMap(values -> values.values().stream())
                .toList();
        await(
                "the consumer prints " + wanted.size() + " records",
                () -> printed(scene).containsAll(wanted));
    }

    private static Set<String> printed(Scene scene) {
        return scene.consumer.lines().stream()
                .map(line -> line.split("\t", -1))
                .filter(fields -> fields.length == 3)
                .map(fields -> fields[2])
                .collect(Collectors.toSet());
    }

    /// Goes through what the consumer has told, in order.
    private static void check(Scene scene) {
        var next = new TreeMap<Integer, Long>();
        var last = new TreeMap<Integer, Long>();
        var committed = new TreeMap<Integer, Long>();
        var values = new HashSet<String>();
        var again = 0;
        for (var line : scene.consumer.lines()) {
            var fields = line.split("[\t ]", -1);
            if (fields[0].equals("committed")) {
                committed.merge(Integer.parseInt(fields[1]), Long.parseLong(fields[2]), Math::max);
            } else if (fields[0].equals("assigned")) {
                var partition = Integer.parseInt(fields[1]);
                var start = Long.parseLong(fields[2]);
                assertTrue(start >= committed.getOrDefault(partition, 0L), () -> line + " after " + committed);
                assertTrue(start <= next.getOrDefault(partition, 0L), () -> line + " leaves out from " + next);
                last.put(partition, start);
            } else if (line.indexOf('\t') > 0) {
                var partition = Integer.parseInt(fields[0]);
                var offset = Long.parseLong(fields[1]);
                assertEquals(last.get(partition), offset, () -> "in order: " + line);
                last.put(partition, offset + 1);
                if (offset < next.getOrDefault(partition, 0L)) {
                    again++;
                    assertTrue(offset >= committed.getOrDefault(partition, 0L), () -> line + " after " + committed);
                }
                next.merge(partition, offset + 1, Math::max);
                values.add(fields[2]);
            }
        }
        assertTrue(values.containsAll(scene.load.history.sent()), "something acknowledged was not printed");
        System.out.println("printed twice: " + again + "; committed: " + committed);
        var stored = group(
                scene,
                stub -> stub.fetchOffsets(
                        FetchOffsetsRequest.newBuilder().setGroupId(GROUP).build()));
        assertEquals(PARTITIONS, stored.getOffsetsCount());
        stored.getOffsetsList()
                .forEach(offset -> assertTrue(
                        offset.getNextOffset() >= committed.getOrDefault(offset.getPartition(), 0L),
                        () -> offset + " is less than was acknowledged: " + committed));
    }
}
