package io.weirlog.bench.load;

import io.weirlog.bench.cluster.NodeProcess;
import io.weirlog.client.Admin;
import io.weirlog.client.BrokerDescription;
import io.weirlog.client.LeaderElection;
import io.weirlog.client.PartitionRef;
import io.weirlog.client.WeirlogClient;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.stream.IntStream;

/// Measures what grows with the partitions of three Weirlog brokers. Each partition has two replicas and is written to.
final class ManyPartitions {
    /// This node is measured. It is no controller.
    private static final int NODE = 3;

    private static final int TOPIC_PARTITIONS = 500;
    private static final Duration SETTLING = Duration.ofSeconds(11);
    /// The time covers two periods of checkpoints and of followers' acknowledgements.
    private static final Duration WATCHED = Duration.ofSeconds(10);

    private final Side side;
    private final int partitions;
    private final Map<String, Integer> topics = new LinkedHashMap<>();

    private interface Step {
        void run() throws Exception;
    }

    ManyPartitions(Side side, int partitions) {
        if (!side.usesGrpc()) {
            throw new IllegalArgumentException("the case partitions measures only " + Contenders.FSYNC);
        }
        this.side = side;
        this.partitions = partitions;
        for (var left = partitions; left > 0; left -= TOPIC_PARTITIONS) {
            topics.put("many-" + left, Math.min(left, TOPIC_PARTITIONS));
        }
    }

    void measure(int rounds) throws Exception {
        side.start();
        time("creating them", this::create);
        var nodes = side.nodes();
        try (var client = WeirlogClient.connect(nodes.address(1))) {
            var admin = client.admin();
            for (var round = 0; round < rounds; round++) {
                restoreLeaders(admin);
                topics.forEach(side::touch);
                idle(nodes.process(NODE));
                time("clean stop", () -> nodes.process(NODE).stopCleanly());
                time("start, until all replicas are in sync", this::start);
                time("the node leads again", () -> restoreLeaders(admin));
                time("SIGKILL, until all partitions answer", () -> {
                    nodes.process(NODE).crash();
                    Side.POLLING.until("others lead", () -> led(admin) == 0);
                    awaitLeaders();
                });
                time("the start after that", this::start);
            }
            add("fencings besides those of the stops and kills", side.fencings() - 2.0 * rounds);
        }
    }

    private void create() throws Exception {
        for (var topic : topics.entrySet()) {
            side.clients().createTopic(topic.getKey(), topic.getValue(), 2);
        }
    }

    private void idle(NodeProcess node) throws Exception {
        Thread.sleep(SETTLING);
        var before = node.cpu();
        Thread.sleep(WATCHED);
        add("idle, % of a core", 100.0 * node.cpu().minus(before).toNanos() / WATCHED.toNanos());
        add("live heap, MiB", node.liveHeapBytes() / Side.MEBIBYTE);
    }

    private void start() throws Exception {
        side.nodes().start(NODE);
        for (var topic : topics.keySet()) {
            side.awaitInSync(topic);
        }
    }

    private void restoreLeaders(Admin admin) throws Exception {
        for (var topic : topics.entrySet()) {
            side.awaitInSync(topic.getKey());
            var all = IntStream.range(0, topic.getValue())
                    .mapToObj(number -> new PartitionRef(topic.getKey(), number))
                    .toList();
            var _ = admin.electLeaders(LeaderElection.PREFERRED, all);
        }
        Side.POLLING.until(
                "the node leads its share",
                () -> led(admin) >= partitions / (side.nodes().count() + 1));
        awaitLeaders();
    }

    private void awaitLeaders() throws Exception {
        for (var topic : topics.entrySet()) {
            side.kafka().awaitLeaders(topic.getKey(), topic.getValue());
        }
    }

    private static int led(Admin admin) {
        return admin.describeCluster().brokers().stream()
                .filter(broker -> broker.id().value() == NODE)
                .mapToInt(BrokerDescription::ledPartitions)
                .sum();
    }

    private void time(String row, Step step) throws Exception {
        var beganNanos = System.nanoTime();
        step.run();
        add(row + ", s", (System.nanoTime() - beganNanos) / 1e9);
    }

    private void add(String row, double value) {
        side.add(partitions + " partitions: " + row, value);
    }
}
