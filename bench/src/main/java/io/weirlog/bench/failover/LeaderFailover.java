package io.weirlog.bench.failover;

import io.weirlog.bench.cluster.Polling;
import io.weirlog.bench.cluster.TemporaryDirectory;
import io.weirlog.bench.cluster.WeirlogNodes;
import io.weirlog.client.BrokerDescription;
import io.weirlog.client.NewTopic;
import io.weirlog.client.WeirlogClient;
import io.weirlog.client.WeirlogException;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Predicate;

/// Repeatedly kills the broker that leads all partitions, and measures the time until the other broker reports that it
/// leads them all. The controller, node 1, is a separate process and keeps running.
final class LeaderFailover {
    private static final int FIRST = 2;
    private static final int SECOND = 3;
    private static final int TOPIC_PARTITIONS_MAX = 1_000;
    private static final long STEP_SECONDS_MAX = 300;
    private static final Duration REQUEST_MAX = Duration.ofSeconds(20);

    private final int led;
    private final int runs;

    /// @param led how many partitions the broker leads
    LeaderFailover(int led, int runs) {
        this.led = led;
        this.runs = runs;
    }

    /// The milliseconds of each run.
    List<Double> run() throws IOException, InterruptedException {
        try (var folder = TemporaryDirectory.create();
                var nodes = new WeirlogNodes(
                        folder.path(),
                        List.of("controller", "broker", "broker"),
                        Map.of("auto.leader.rebalance.enable", "false"))) {
            nodes.startAll();
            create(nodes.address(FIRST));
            nodes.terminate(SECOND);
            await(nodes, FIRST, "it leads all", broker -> broker.ledPartitions() == led);
            nodes.start(SECOND);
            awaitWell(nodes, FIRST);
            int leader = FIRST;
            var millis = new ArrayList<Double>();
            for (int run = 1; run <= runs; run++) {
                int heir = FIRST + SECOND - leader;
                millis.add(killed(nodes, leader, heir));
                System.out.printf(
                        Locale.ROOT,
                        "%d: broker %d killed, broker %d leads its %d partitions after %.0f ms%n",
                        run,
                        leader,
                        heir,
                        led,
                        millis.getLast());
                nodes.start(leader);
                awaitWell(nodes, heir);
                leader = heir;
            }
            return millis;
        }
    }

    private void create(String address) {
        try (var client = client(address)) {
            for (int left = led; left > 0; left -= TOPIC_PARTITIONS_MAX) {
                client.admin()
                        .createTopic(new NewTopic("led-" + left, Math.min(left, TOPIC_PARTITIONS_MAX), 2, Map.of()));
            }
        }
    }

    private static WeirlogClient client(String address) {
        return WeirlogClient.builder()
                .bootstrap(address)
                .requestTimeout(REQUEST_MAX)
                .build();
    }

    private double killed(WeirlogNodes nodes, int leader, int heir) throws InterruptedException, IOException {
        try (var client = client(nodes.address(heir))) {
            client.admin().describeCluster(); // Connect before the clock starts.
            long begun = System.nanoTime();
            nodes.process(leader).kill();
            await(client, heir, "it leads all", broker -> broker.ledPartitions() == led);
            return (System.nanoTime() - begun) / 1e6;
        }
    }

    /// Waits until both brokers are in sync for all partitions.
    private static void awaitWell(WeirlogNodes nodes, int through) throws InterruptedException, IOException {
        try (var client = client(nodes.address(through))) {
            try {
                new Polling(STEP_SECONDS_MAX, 100)
                        .until(
                                "the cluster is healthy",
                                () -> client.admin().checkHealth().isEmpty());
            } catch (IOException e) {
                throw new IOException(client.admin().checkHealth().toString(), e);
            }
        }
    }

    private static void await(WeirlogNodes nodes, int broker, String what, Predicate<BrokerDescription> condition)
            throws InterruptedException, IOException {
        try (var client = client(nodes.address(broker))) {
            await(client, broker, what, condition);
        }
    }

    private static void await(WeirlogClient client, int id, String what, Predicate<BrokerDescription> condition)
            throws InterruptedException, IOException {
        new Polling(STEP_SECONDS_MAX, 1).until("broker " + id + ": " + what, () -> {
            try {
                return client.admin().describeCluster().brokers().stream()
                        .anyMatch(one -> one.id().value() == id && condition.test(one));
            } catch (WeirlogException e) {
                return false;
            }
        });
    }
}
