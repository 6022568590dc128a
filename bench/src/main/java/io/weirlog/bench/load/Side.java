package io.weirlog.bench.load;

import io.weirlog.bench.Figures;
import io.weirlog.bench.ProcessorUse;
import io.weirlog.bench.cluster.KafkaNodes;
import io.weirlog.bench.cluster.Nodes;
import io.weirlog.bench.cluster.Polling;
import io.weirlog.bench.cluster.TemporaryDirectory;
import io.weirlog.bench.cluster.WeirlogNodes;
import io.weirlog.bench.load.Contender.Writing;
import io.weirlog.record.Compression;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.NewTopic;
import org.jspecify.annotations.Nullable;

/// One contender in a case of `bench/scale`, with a cluster of its own. Node 1 is the only controller, so that the
/// others can stop. A case may prepare the [#nodes] before it calls [#start].
final class Side implements AutoCloseable {
    static final double MEBIBYTE = 1 << 20;
    static final int LARGE_RECORD_BYTES = 100 * 1024;
    static final Writing IN_BATCHES = new Writing("all", Compression.NONE, Duration.ofMillis(5), 128 * 1024, true);
    static final Writing AT_ONCE = new Writing("all", Compression.NONE, Duration.ZERO, 16 * 1024, true);
    static final Polling POLLING = new Polling(300, 100);
    static final List<String> NAMES = List.of(Contenders.FSYNC, Contenders.KAFKA_PORT_FSYNC, Contenders.KAFKA);

    private final String name;
    private final Figures figures;
    private final TemporaryDirectory folder;
    private final Nodes nodes;
    private @Nullable KafkaContender kafka;
    private @Nullable Contender own;

    /// @param name one of [#NAMES], optionally followed by options as for [Clusters#connect]
    /// @param javaOptions more options for Weirlog's nodes
    Side(String name, Figures figures, int count, String javaOptions) throws IOException {
        this.name = name;
        this.figures = figures;
        if (!NAMES.contains(kind())) {
            throw new IllegalArgumentException("--only takes some of " + String.join(", ", NAMES));
        }
        var options = name.substring(kind().length());
        folder = TemporaryDirectory.create();
        if (isKafka()) {
            var settings = KafkaContender.brokerSettings(count);
            settings.put("replica.selector.class", "org.apache.kafka.common.replica.RackAwareReplicaSelector");
            settings.putAll(KafkaContender.settingsIn(options));
            nodes = new KafkaNodes(folder.path(), count, settings).withControllers(1);
        } else {
            var roles = new ArrayList<>(Collections.nCopies(count, "broker"));
            roles.set(0, "controller,broker");
            nodes = new WeirlogNodes(
                    folder.path(), roles, Map.of(), new WeirlogNodes.Extras(true, javaOptions + options));
        }
    }

    private String kind() {
        return name.split(" -", 2)[0];
    }

    boolean isKafka() {
        return kind().equals(Contenders.KAFKA);
    }

    boolean usesGrpc() {
        return kind().equals(Contenders.FSYNC);
    }

    Nodes nodes() {
        return nodes;
    }

    void start() throws IOException, InterruptedException {
        nodes.startAll();
        kafka = new KafkaContender(nodes, kafkaConfig(), Map.of());
        own = usesGrpc() ? new WeirlogContender((WeirlogNodes) nodes, "fsync") : kafka;
    }

    /// Returns the settings of Kafka's clients. The system sizes their socket buffers, as it does for Weirlog's.
    Map<String, Object> kafkaConfig() {
        var addresses = nodes instanceof WeirlogNodes weirlog ? weirlog.kafkaAddresses() : nodes.addresses();
        return new TreeMap<>(
                Map.of("bootstrap.servers", addresses, "send.buffer.bytes", -1, "receive.buffer.bytes", -1));
    }

    /// Returns the clients that are measured.
    Contender clients() {
        return Objects.requireNonNull(own, "not started");
    }

    /// Returns Kafka's clients, which manage the topics of all sides.
    KafkaContender kafka() {
        return Objects.requireNonNull(kafka, "not started");
    }

    /// Creates a topic whose partitions all have these replicas. The first one leads.
    void createTopic(String topic, int partitions, List<Integer> replicas) throws Exception {
        var placed = IntStream.range(0, partitions).boxed().collect(Collectors.toMap(number -> number, _ -> replicas));
        kafka().admin()
                .createTopics(List.of(new NewTopic(topic, placed)))
                .all()
                .get(POLLING.secondsMax(), TimeUnit.SECONDS);
        kafka().awaitLeaders(topic, partitions);
    }

    /// Writes at least this much to each partition, in large records.
    Measured fill(String topic, int partitions, int mebibytesEach) {
        var records = partitions * Math.ceilDiv((long) mebibytesEach << 20, LARGE_RECORD_BYTES);
        return new Workload(clients(), topic, LARGE_RECORD_BYTES).produceInTurn(IN_BATCHES, records, partitions);
    }

    /// Writes a small record to each partition.
    void touch(String topic, int partitions) {
        new Workload(clients(), topic, Probe.RECORD_BYTES).produceInTurn(AT_ONCE, partitions, partitions);
    }

    void awaitInSync(String topic) throws Exception {
        POLLING.until(topic + " is in sync", () -> clients().isInSync(topic));
    }

    void add(String row, double value) {
        add(row, value, false);
    }

    /// Adds a figure of the time between two snapshots, and marks it if the processors were full.
    void add(String row, double value, ProcessorUse before, ProcessorUse after) {
        add(row, value, after.isFullSince(before));
    }

    /// Also prints the figure, because a case takes minutes and may fail before its table.
    private void add(String row, double value, boolean isFull) {
        System.err.printf(Locale.ROOT, "  %s: %.2f%n", row, value);
        figures.add(row, name, value, isFull);
    }

    /// Returns how often Weirlog's controller has fenced brokers.
    int fencings() throws IOException {
        var controller = nodes.process(1);
        // The controller logs the fencing of one broker in capitals, and that of several without.
        return controller.linesWith(": FENCE") + controller.linesWith(": fence");
    }

    @Override
    public void close() throws IOException {
        try (folder;
                nodes) {
            Stream.of(kafka, own).filter(Objects::nonNull).distinct().forEach(Contender::close);
        }
    }
}
