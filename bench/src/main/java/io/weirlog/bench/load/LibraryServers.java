package io.weirlog.bench.load;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.weirlog.bench.cluster.Nodes;
import io.weirlog.bench.cluster.Polling;
import io.weirlog.bench.cluster.QueueServer;
import io.weirlog.client.QueueSettings;
import io.weirlog.record.Compression;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;

/// The servers behind the contenders of [Libraries]. They prepare each turn's topic or queue, and remove it.
final class LibraryServers implements AutoCloseable {
    static final String WEIRLOG = "weirlog";
    static final String RELEASE = "release";
    static final String STUBS = "stubs";
    static final String RELEASE_STUBS = "release stubs";
    static final String BEANSTALKD = "beanstalkd";
    static final String REDIS = "redis";
    static final String CONFLUENT = "confluent-kafka";
    static final String KAFKA_JS = "kafkajs";
    static final String PLATFORMATIC = "platformatic";
    /// This contender is Kafka's client for administration.
    static final String KAFKA = "kafka";

    static final List<String> ALL = List.of(
            WEIRLOG, RELEASE, STUBS, RELEASE_STUBS, BEANSTALKD, REDIS, CONFLUENT, KAFKA_JS, PLATFORMATIC, KAFKA);

    private static final Map<String, String> PROGRAMS =
            Map.of(BEANSTALKD, QueueServer.BEANSTALKD, REDIS, QueueServer.REDIS);
    /// All readers find the same large batches.
    private static final Contender.Writing FILLING =
            new Contender.Writing("all", Compression.NONE, Duration.ofMillis(100), 1_000_000, true);

    private static final int KEYS = 10_000;
    private static final int PUTS_AT_ONCE = 500;
    private static final Polling SETTLED = new Polling(30, 10);

    private final Contenders clusters;
    private final boolean kafkaPort;
    private final int recordBytes;
    private final Map<String, QueueServer> queueServers = new HashMap<>();
    /// Creating 200 partitions takes longer than a turn, so these topics stay.
    private final Set<Nodes> withWideTopic = new HashSet<>();

    interface Turn {
        LibraryProgram.Answer in(String name) throws Exception;
    }

    /// @param clusters is closed with these servers
    /// @param kafkaPort whether Kafka's clients use Weirlog's brokers
    LibraryServers(Contenders clusters, boolean kafkaPort, int recordBytes) {
        this.clusters = clusters;
        this.kafkaPort = kafkaPort;
        this.recordBytes = recordBytes;
    }

    void start(Collection<String> contenders, Path folder) throws Exception {
        for (var contender : contenders.stream().filter(PROGRAMS::containsKey).toList()) {
            var program = Objects.requireNonNull(PROGRAMS.get(contender));
            if (!QueueServer.isInstalled(program)) {
                throw new IOException(
                        "%s is not on the PATH: install it, or use --without %s".formatted(program, contender));
            }
            var server = new QueueServer(program, Files.createDirectory(folder.resolve(contender)));
            server.watchSyncs();
            queueServers.put(contender, server);
        }
        clusters.select(contenders.stream()
                .filter(contender -> !PROGRAMS.containsKey(contender))
                .map(this::cluster)
                .distinct()
                .toList());
    }

    private String cluster(String contender) {
        return switch (contender) {
            case WEIRLOG, STUBS -> Contenders.FSYNC;
            case RELEASE, RELEASE_STUBS -> Contenders.RELEASE;
            default ->
                kafkaPort ? Contenders.KAFKA_PORT_FSYNC : Contenders.KAFKA + " -Dgroup.initial.rebalance.delay.ms=0";
        };
    }

    Nodes nodes(String contender) {
        var server = queueServers.get(contender);
        return server != null ? server : clusters.get(cluster(contender)).nodes();
    }

    String addresses(String contender) {
        return !queueServers.containsKey(contender) && clusters.get(cluster(contender)) instanceof KafkaContender
                ? String.valueOf(nodes(contender).kafkaClientConfig().get("bootstrap.servers"))
                : nodes(contender).addresses();
    }

    /// Returns the file with the certificate to trust, or an empty string without TLS.
    String authority(String contender) {
        return queueServers.containsKey(contender)
                ? ""
                : String.valueOf(nodes(contender).kafkaClientConfig().getOrDefault("ssl.truststore.location", ""));
    }

    /// Runs a turn with what it needs. Workers and readers find one record more than they count.
    LibraryProgram.Answer serve(String contender, LibraryJob job, int count, Turn turn) throws Exception {
        var name = "turn-" + UUID.randomUUID();
        var isFilled = job.action() == LibraryJob.Action.WORK || job == LibraryJob.READ || job == LibraryJob.CONSUME;
        var stored = isFilled ? count + 1 : 0;
        var server = queueServers.get(contender);
        if (server != null) {
            server.startAll();
            try {
                fill(server, contender, name, stored);
                return turn.in(name);
            } finally {
                server.process(1).crash();
            }
        }
        var cluster = clusters.get(cluster(contender));
        if (job == LibraryJob.WIDE) {
            if (withWideTopic.add(cluster.nodes())) {
                create(cluster, job, "wide", 0);
            }
            return turn.in("wide");
        }
        var topics = job == LibraryJob.PRIORITIES ? Map.of(name, 0, name + ".high", 1) : Map.of(name, 0);
        for (var topic : topics.entrySet()) {
            create(cluster, job, topic.getKey(), (stored + topic.getValue()) / topics.size());
        }
        var answer = job.isQueue() && cluster instanceof WeirlogContender weirlog
                ? inQueue(weirlog, job, name, topics, turn)
                : turn.in(name);
        for (var topic : topics.keySet()) {
            cluster.deleteTopic(topic);
            cluster.nodes().awaitGone(topic);
        }
        return answer;
    }

    private void create(Contender cluster, LibraryJob job, String topic, int records) throws Exception {
        cluster.createTopic(topic, job.partitions(), Math.min(cluster.nodes().count(), 3));
        if (records > 0) {
            try (var writer = cluster.writer(topic, FILLING)) {
                var counted = new Workload.Counted();
                var value = "x".repeat(recordBytes).getBytes(US_ASCII);
                for (var i = 0; i < records; i++) {
                    if (job == LibraryJob.ORDERED) {
                        writer.send(("key-" + i % KEYS).getBytes(US_ASCII), value, counted);
                    } else {
                        writer.send(value, counted);
                    }
                }
                writer.flush();
                counted.requireSuccess(records);
            }
        }
    }

    /// @param topics has each topic's priority
    private static LibraryProgram.Answer inQueue(
            WeirlogContender cluster, LibraryJob job, String name, Map<String, Integer> topics, Turn turn)
            throws Exception {
        var queues = cluster.client().queues();
        var settings = QueueSettings.builder().deadTopic("").orderByKey(job == LibraryJob.ORDERED);
        queues.create(name, topics, settings.build());
        var answer = turn.in(name);
        if (job.action() == LibraryJob.Action.WORK || job.action() == LibraryJob.Action.DELIVER) {
            SETTLED.until(
                    "all jobs are done", () -> queues.describe(name).figures().unfinished() == 0);
        }
        queues.delete(name);
        return answer;
    }

    private void fill(QueueServer server, String contender, String list, int jobs) throws IOException {
        var job = "x".repeat(recordBytes);
        var command =
                contender.equals(REDIS) ? "RPUSH " + list + " " + job + LineConnection.END : LineConnection.put(job, 0);
        try (var connection = new LineConnection(server.addresses())) {
            for (var left = jobs; left > 0; left -= PUTS_AT_ONCE) {
                var count = Math.min(left, PUTS_AT_ONCE);
                connection.send(command.repeat(count));
                for (var i = 0; i < count; i++) {
                    connection.expect("INSERTED", ":");
                }
            }
        }
    }

    @Override
    public void close() throws IOException {
        queueServers.values().forEach(Nodes::close);
        clusters.close();
    }
}
