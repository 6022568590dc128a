package io.weirlog.deploy.cluster;

import static io.weirlog.fixture.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.client.ConsumerRecord;
import io.weirlog.client.NewTopic;
import io.weirlog.client.PartitionRef;
import io.weirlog.client.ProducerRecord;
import io.weirlog.client.WeirlogClient;
import io.weirlog.deploy.Command;
import io.weirlog.deploy.Needs;
import io.weirlog.deploy.Networks;
import io.weirlog.deploy.Records;
import io.weirlog.deploy.Repository;
import io.weirlog.deploy.Tool;
import io.weirlog.deploy.alert.Prometheus;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.OptionalDouble;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Three brokers become five and then three again under load, by the commands of `docs/guides/scaling.md`. A Prometheus
/// evaluates the product's alerts as they are shipped. Latencies are printed: they depend on the machine.
@Tag("long")
@Needs(Tool.PROMETHEUS)
@Timeout(600)
class ScalingTest {
    private static final String TOPIC = "orders";
    private static final int PARTITIONS = 30;
    private static final int RECORDS_PER_SECOND = 40;
    private static final int HTTP_PORT = 7180;

    @TempDir
    private Path folder;

    private final int network = Networks.claim();

    @Test
    void threeBrokersBecomeFiveAndThreeAgain() throws Exception {
        var settings = List.of(
                "http.port=" + HTTP_PORT,
                "reassignment.bytes.per.second=8MiB",
                "balance.disk.percent=100",
                // Five nodes share this machine with others. Its stalls must not count as failures.
                "broker.session.timeout.ms=20000",
                "controller.election.timeout.ms=2000",
                "disk.timeout.ms=20000");
        try (var servers = new ServerProcesses(folder, 3, this::host, _ -> List.of(), settings);
                var client = servers.client();
                var load = new SteadyLoad(TOPIC, PARTITIONS, servers.addresses(), RECORDS_PER_SECOND);
                var prometheus = Prometheus.watchInRealTime(folder.resolve("prometheus"), List.of())) {
            servers.startAll();
            var filled = fill(client);
            Command.run("consume", TOPIC, "--group", "billing", "--max-records", "1", "-b", servers.address(1))
                    .success();
            watch(prometheus, 3);
            load.start();
            load.awaitWrites(5 * RECORDS_PER_SECOND);
            print("three brokers, warming up", load);
            load.awaitWrites(10 * RECORDS_PER_SECOND);
            print("three brokers", load);

            servers.startEach(id -> servers.launchAmong(id, 1, 2, 3), 4, 5);
            watch(prometheus, 5);
            print("two brokers start", load);
            run(servers, "cluster rebalance", "--yes");
            print("growing", load);
            assertEven(client, 5);

            run(servers, "cluster rebalance --remove 4,5", "--yes");
            print("shrinking", load);
            watch(prometheus, 3);
            for (int id : List.of(4, 5)) {
                servers.run(id).stop();
                run(servers, "broker unregister " + id);
            }
            assertEven(client, 3);
            run(servers, "cluster health");

            load.finish();
            assertEquals(List.of(), load.unknown());
            readBack(client, filled, load);
            assertNoAlert(prometheus);
        }
    }

    private String host(int id) {
        return "127.100." + network + "." + id;
    }

    private void watch(Prometheus prometheus, int nodes) throws Exception {
        prometheus.watchInstead(IntStream.rangeClosed(1, nodes)
                .mapToObj(id -> host(id) + ":" + HTTP_PORT)
                .toList());
        prometheus.awaitValue("count(up == 1) == " + nodes);
    }

    /// The run is shorter than most alerts wait. So the conditions of those about replicas must never have held.
    private static void assertNoAlert(Prometheus prometheus) throws Exception {
        for (var alerts : List.of("alertstate='firing'", "alertname=~'WeirlogPartitions.*'")) {
            assertEquals(
                    OptionalDouble.empty(), prometheus.value("count_over_time(ALERTS{" + alerts + "}[1h])"), alerts);
        }
        assertEquals(0, prometheus.awaitValue("sum(max_over_time(weirlog_replication_isr_shrinks_total[1h]))"));
        assertTrue(prometheus.awaitValue("max(max_over_time(weirlog_rebalance_left_bytes[1h]))") > 0);
    }

    private static void run(ServerProcesses servers, String documented, String... more) throws IOException {
        assertTrue(
                Files.readAllLines(Repository.ROOT.resolve("docs/guides/scaling.md")).stream()
                        .anyMatch(line -> line.strip().equals("weirlog " + documented)),
                documented);
        var arguments = new ArrayList<>(List.of(documented.split(" ", -1)));
        arguments.addAll(List.of(more));
        arguments.addAll(List.of("-b", servers.address(1)));
        Command.run(arguments.toArray(String[]::new)).success().forEach(System.out::println);
    }

    /// Gives the partitions 0.25 to 2 MiB, and returns the values by partition and offset.
    private static Map<String, String> fill(WeirlogClient client) {
        client.admin().createTopic(new NewTopic(TOPIC, PARTITIONS, 3, Map.of("min.insync.replicas", "2")));
        var values = new HashMap<String, String>();
        try (var producer = client.producer()) {
            for (int partition = 0; partition < PARTITIONS; partition++) {
                for (int offset = 0; offset < (16 << (partition % 4)); offset++) {
                    var place = new PartitionRef(TOPIC, partition) + "@" + offset;
                    values.put(place, place);
                    var _ = producer.send(
                            ProducerRecord.of(TOPIC, place + " ".repeat(16_384)).toPartition(partition));
                }
            }
            producer.flush(Duration.ofMinutes(1));
        }
        return values;
    }

    /// Asks each broker for its own replicas, so the planner's figures play no part.
    private static void assertEven(WeirlogClient client, int count) {
        var all = Stream.of(TOPIC, "__offsets")
                .flatMap(topic -> client.admin().describeTopic(topic).partitions().stream()
                        .map(one -> new PartitionRef(topic, one.partition())))
                .toList();
        await(() -> client.admin().describeCluster().brokers().size() == count);
        var bytes = new LongSummaryStatistics();
        var leaders = new LongSummaryStatistics();
        for (var broker : client.admin().describeCluster().brokers()) {
            var replicas = client.reassignments().replicas(broker, all).replicas();
            assertTrue(replicas.keySet().stream()
                    .anyMatch(partition -> !partition.topic().equals(TOPIC)));
            bytes.accept(replicas.values().stream()
                    .mapToLong(replica -> replica.sizeBytes())
                    .sum());
            leaders.accept(replicas.values().stream()
                    .filter(replica -> replica.leading())
                    .count());
        }
        System.out.printf(
                "%d brokers have %d to %d bytes, and %d to %d leaders%n",
                count, bytes.getMin(), bytes.getMax(), leaders.getMin(), leaders.getMax());
        for (var shares : List.of(bytes, leaders)) {
            assertTrue(
                    shares.getMin() >= 0.9 * shares.getAverage() && shares.getMax() <= 1.1 * shares.getAverage(),
                    shares::toString);
        }
    }

    private static void readBack(WeirlogClient client, Map<String, String> filled, SteadyLoad load) {
        var ofLoad = new ArrayList<ConsumerRecord>();
        for (var record : Records.committed(client, TOPIC)) {
            var place = record.partitionRef() + "@" + record.offset();
            if (filled.containsKey(place)) {
                assertEquals(
                        filled.remove(place), record.valueText().orElseThrow().strip());
            } else {
                ofLoad.add(record);
            }
        }
        assertEquals(Map.of(), filled, "lost records");
        load.assertStored(ofLoad, PARTITIONS);
    }

    private static void print(String phase, SteadyLoad load) {
        System.out.println(
                "produce acks=all, ms, " + phase + ": " + ReassignmentUnderLoadTest.show(load.takeLatencies()));
    }
}
