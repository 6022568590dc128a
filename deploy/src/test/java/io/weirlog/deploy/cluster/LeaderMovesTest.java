package io.weirlog.deploy.cluster;

import static io.weirlog.fixture.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.weirlog.client.LeaderElection;
import io.weirlog.client.NewTopic;
import io.weirlog.client.PartitionDescription;
import io.weirlog.client.PartitionRef;
import io.weirlog.client.StartAt;
import io.weirlog.client.WeirlogClient;
import io.weirlog.client.WeirlogException;
import io.weirlog.common.BrokerId;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Leaderships move all the time, and nothing else happens: nobody who reads notices. Each kind of reader is at the
/// end of what it reads, and is sent every record once.
///
/// `-Dweirlog.leader.moves=2000` moves them more often.
@Tag("long")
class LeaderMovesTest {
    private static final String TOPIC = "moving";
    private static final int NODES = 3;
    private static final int PARTITIONS = 24;
    private static final int MOVES = Integer.getInteger("weirlog.leader.moves", 200);

    private static final List<PartitionRef> ALL = IntStream.range(0, PARTITIONS)
            .mapToObj(partition -> new PartitionRef(TOPIC, partition))
            .toList();

    @TempDir
    private Path folder;

    @Test
    void nobodySkipsOrRepeatsOrIsRefused() throws Exception {
        try (var servers = ServerProcesses.onLoopback(
                        folder, NODES, "auto.leader.rebalance.enable=false", "broker.rack=here");
                var load = new SteadyLoad(TOPIC, PARTITIONS, servers.addresses());
                var readers = new CaughtUpReaders(TOPIC, PARTITIONS)) {
            servers.startAll();
            try (var client = servers.client(Duration.ofSeconds(60))) {
                client.admin().createTopic(new NewTopic(TOPIC, PARTITIONS, NODES, Map.of("min.insync.replicas", "2")));
                begin(readers, servers);
                load.start();
                var begunNanos = System.nanoTime();
                var begun = epochs(client);
                try {
                    move(client);
                    var acknowledged = load.finish();
                    System.out.printf(
                            "leaderships moved %d times in %d ms; %d records acknowledged%n",
                            epochs(client) - begun,
                            TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - begunNanos),
                            load.history.acks());
                    await(
                            "every reader has every record",
                            () -> !anomalies(readers).isEmpty()
                                    || readers.all().stream().allMatch(reader -> reader.hasAll(acknowledged)));
                } finally {
                    readers.all().forEach(System.out::println);
                    anomalies(readers).forEach(System.out::println);
                }
            }
            assertEquals(List.of(), anomalies(readers));
        }
    }

    private static List<String> anomalies(CaughtUpReaders readers) {
        return readers.all().stream()
                .flatMap(reader -> reader.anomalies().stream())
                .toList();
    }

    private static void begin(CaughtUpReaders readers, ServerProcesses servers) throws InterruptedException {
        readers.stream("stream through node 1", servers.address(1), "");
        readers.stream("stream through node 2", servers.address(2), "");
        readers.stream("stream of followers", servers.address(3), "here");
        readers.fetches("fetches through node 1", servers.address(1), "");
        readers.fetches("fetches from followers", servers.address(2), "here");
        readers.consumer("Java consumer", servers.addresses());
        readers.command("weirlog consume", servers.addresses());
        readers.group("earliest", StartAt.earliest(), servers.addresses());
        readers.group("latest", StartAt.latest(), servers.addresses());
        // The other members read from the leaders. This one's broker forwards the records, as for older clients.
        readers.group(
                "forwarded",
                StartAt.earliest(),
                WeirlogClient.builder().bootstrap(servers.address(1)).bootstrapOnly(true));
    }

    /// Drains one broker after the other, and gives each back what it led.
    private static void move(WeirlogClient client) throws InterruptedException {
        var begun = epochs(client);
        for (var turn = 0; epochs(client) - begun < MOVES; turn++) {
            var broker = new BrokerId(turn % NODES + 1);
            client.admin().drainBroker(broker);
            await(
                    "broker " + broker + " leads nothing",
                    () -> partitions(client).stream()
                            .allMatch(each -> each.leader().isPresent()
                                    && !each.leader().get().broker().equals(broker)));
            client.admin().cancelDrain(broker);
            await("all preferred leaders lead", () -> {
                client.admin().electLeaders(LeaderElection.PREFERRED, ALL);
                return partitions(client).stream()
                        .allMatch(each -> each.leader()
                                .filter(leader ->
                                        leader.broker().equals(each.replicas().getFirst()))
                                .isPresent());
            });
        }
    }

    private static List<PartitionDescription> partitions(WeirlogClient client) {
        try {
            return client.admin().describeTopic(TOPIC).partitions();
        } catch (WeirlogException e) {
            throw new AssertionError("nothing but leaderships changes", e);
        }
    }

    private static long epochs(WeirlogClient client) {
        return partitions(client).stream()
                .mapToLong(PartitionDescription::leaderEpoch)
                .sum();
    }
}
