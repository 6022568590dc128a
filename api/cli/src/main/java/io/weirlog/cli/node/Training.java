package io.weirlog.cli.node;

import com.google.common.util.concurrent.Futures;
import com.google.common.util.concurrent.ListenableFuture;
import com.google.common.util.concurrent.Uninterruptibles;
import com.google.protobuf.ByteString;
import io.grpc.ManagedChannelBuilder;
import io.weirlog.cli.record.SendTally;
import io.weirlog.cli.support.CommandFailed;
import io.weirlog.client.GroupOptions;
import io.weirlog.client.JobHandler;
import io.weirlog.client.JobResult;
import io.weirlog.client.NewTopic;
import io.weirlog.client.ProducerOptions;
import io.weirlog.client.ProducerRecord;
import io.weirlog.client.StartAt;
import io.weirlog.client.TlsOptions;
import io.weirlog.client.WeirlogClient;
import io.weirlog.kafka.training.KafkaLoad;
import io.weirlog.record.Compression;
import io.weirlog.server.NodeStartException;
import io.weirlog.server.config.ConfigResult;
import io.weirlog.server.config.ConfigSources;
import io.weirlog.server.config.ControllerKeys;
import io.weirlog.server.config.LiveConfig;
import io.weirlog.server.config.NodeConfig;
import io.weirlog.server.config.NodeConfigLoader;
import io.weirlog.server.config.NodeKeys;
import io.weirlog.server.config.SecurityKeys;
import io.weirlog.server.config.StorageKeys;
import io.weirlog.server.tls.DevelopmentCa;
import io.weirlog.v1.AppendRequest;
import io.weirlog.v1.AppendResponse;
import io.weirlog.v1.ProducerServiceGrpc;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

/// Puts a small cluster under load while the JVM records its cache for fast starts: the classes that it loads, and the
/// profiles of the methods that get hot.
///
/// A path that the profiles lack costs a node a second compilation. So the load has small and large batches, lz4
/// and zstd, unary appends, groups that commit, both durabilities, both protocols, and connections with and without
/// TLS. It is counted in records and not in seconds, so a busy machine records the same.
///
/// The cluster then starts a second time, with logins, because most starts of a node find data.
final class Training {
    /// The system property that makes `quickstart` train. The launcher also runs older builds, which would refuse an
    /// option.
    static final String PROPERTY = "weirlog.training";

    private static final int NODES = 3;
    private static final int PARTITIONS = 6;
    private static final String HOST = "127.0.0.1";
    private static final Duration SILENCE_MAX = Duration.ofSeconds(30);
    private static final Load LARGE = new Load(16_000, 1024, 256 << 10, Compression.NONE);
    private static final Load SMALL = new Load(4_000, 200, 1024, Compression.NONE);
    private static final int COMMANDS_MINUTES_MAX = 30;
    private static final int UNARY_WAVES = 25;
    private static final int UNARY_IN_FLIGHT = 16;
    private static final int RECORDS_PER_COMMIT = 250;
    private static final String QUEUE = "training-jobs";
    private static final int PUTS = 10;

    private record Load(int records, int recordBytes, int batchBytes, Compression compression) {
        Load with(Compression codec) {
            return new Load(records, recordBytes, batchBytes, codec);
        }

        /// Half of the value is noise, so that a compressed batch has both literals and matches.
        byte[] value() {
            var noise = new byte[recordBytes / 2];
            new Random(recordBytes).nextBytes(noise);
            return Arrays.copyOf(noise, recordBytes);
        }
    }

    /// The two passes divide these alternatives between them.
    private record Pass(String durability, Compression compression, String kafkaGroupProtocol) {}

    private final Path folder;

    /// @param folder a scratch directory for up to 150 MiB
    Training(Path folder) {
        this.folder = folder;
    }

    void run() throws IOException, NodeStartException, CommandFailed {
        var cluster = DevCluster.open(Files.createDirectories(folder), NODES, 0);
        writeCertificates();
        var token = UUID.randomUUID().toString();
        Files.writeString(folder.resolve("token"), token);
        var tls = TlsOptions.trusting(folder.resolve("ca.crt"));
        try (var nodes = start(cluster, "off")) {
            var client = WeirlogClient.builder().bootstrap(nodes.addresses().split(","));
            load(client, nodes, new Pass("fsync", Compression.LZ4, "classic"));
            var encrypted = client.tls(tls);
            load(encrypted, nodes, new Pass("page-cache", Compression.ZSTD, "consumer"));
            trainCommands(nodes.addresses());
            try (var admin = client.build()) {
                admin.queues().create(QUEUE);
            }
            work(client);
        }
        try (var nodes = start(cluster, "on")) {
            var client = WeirlogClient.builder().bootstrap(nodes.addresses().split(","));
            work(client.tls(tls).token(token));
        }
    }

    private RunningNodes start(DevCluster cluster, String authMode) throws NodeStartException {
        return RunningNodes.start(IntStream.rangeClosed(1, NODES)
                .mapToObj(id -> new LiveConfig(config(cluster, id, authMode)))
                .toList());
    }

    /// Runs a few jobs, of which one comes from a transaction.
    private static void work(WeirlogClient.Builder builder) throws CommandFailed {
        var left = new CountDownLatch(PUTS + 1);
        JobHandler handler = _ -> {
            left.countDown();
            return JobResult.done();
        };
        try (var client = builder.build();
                var producer = client.transactions(QUEUE);
                var _ = client.worker(QUEUE, handler)) {
            producer.run(transaction -> transaction.send(QUEUE, "key", "job"));
            for (int i = 0; i < PUTS; i++) {
                client.queues().put(List.of(ProducerRecord.of(QUEUE, "job")));
            }
            if (!Uninterruptibles.awaitUninterruptibly(left, SILENCE_MAX)) {
                throw new CommandFailed("the worker misses " + left.getCount() + " jobs");
            }
        }
    }

    /// Starts a JVM like this one, whose cache gets this one's name and `-commands`.
    private void trainCommands(String addresses) throws IOException, CommandFailed {
        var builder = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString())
                .inheritIO();
        for (var option : ManagementFactory.getRuntimeMXBean().getInputArguments()) {
            builder.command().add(option.startsWith("-XX:AOTCacheOutput=") ? option + "-commands" : option);
        }
        // Without the optimizing compiler, the cache holds no profiles.
        builder.command().add("-XX:TieredStopAtLevel=1");
        builder.command()
                .addAll(List.of(
                        "-cp",
                        System.getProperty("java.class.path"),
                        "io.weirlog.cli.CommandTraining",
                        addresses,
                        folder.resolve("ca.crt").toString()));
        // The user's login is for another cluster, and the arguments already have the options of the variables.
        builder.environment().keySet().removeIf(name -> name.matches("WEIRLOG_.*|.*JAVA.*_OPTIONS"));
        var commands = builder.start();
        var ended = commands.onExit().completeOnTimeout(commands, COMMANDS_MINUTES_MAX, TimeUnit.MINUTES);
        if (ended.join().isAlive() || commands.exitValue() != 0) {
            commands.destroy();
            throw new CommandFailed("the training of the commands has failed");
        }
    }

    private void writeCertificates() throws IOException {
        var validity = new DevelopmentCa.Validity(Instant.now(), Duration.ofDays(1));
        var authority = DevelopmentCa.create("training", validity);
        var node = authority.node("node", List.of(HOST), validity);
        Files.writeString(folder.resolve("ca.crt"), authority.certificatePem());
        Files.writeString(folder.resolve("node.crt"), node.certificatePem());
        Files.writeString(folder.resolve("node.key"), node.keyPem());
    }

    /// Node 1 connects to the others without TLS. The user's environment variables and config files do not apply.
    private NodeConfig config(DevCluster cluster, int id, String authMode) {
        var ports = cluster.ports().get(id - 1);
        var sources = ConfigSources.NONE
                .withFlag(NodeKeys.NODE_ID, Integer.toString(id))
                .withFlag(NodeKeys.CLUSTER_ID, cluster.clusterId())
                .withFlag(ControllerKeys.CONTROLLER_QUORUM, cluster.quorum())
                .withFlag(NodeKeys.DATA_DIR, folder.resolve("node-" + id).toString())
                .withFlag(NodeKeys.CLIENT_HOST, HOST)
                .withFlag(NodeKeys.CLIENT_PORT, "0")
                .withFlag(NodeKeys.INTERNAL_PORT, Integer.toString(ports.internal()))
                .withFlag(NodeKeys.RAFT_PORT, Integer.toString(ports.raft()))
                .withFlag(NodeKeys.KAFKA_PORT, "0")
                .withFlag(NodeKeys.HTTP_PORT, "0")
                .withFlag(NodeKeys.GROUP_INITIAL_REBALANCE_DELAY_MS, "0")
                .withFlag(StorageKeys.DISK_BALLAST, "0")
                .withFlag(SecurityKeys.AUTH_MODE, authMode)
                .withFlag(
                        SecurityKeys.AUTH_ADMIN_TOKEN_FILE,
                        folder.resolve("token").toString())
                .withFlag(SecurityKeys.TLS_MODE, id == 1 ? "allow" : "prefer")
                .withFlag(SecurityKeys.TLS_CA, folder.resolve("ca.crt").toString())
                .withFlag(
                        SecurityKeys.TLS_CERTIFICATE, folder.resolve("node.crt").toString())
                .withFlag(SecurityKeys.TLS_KEY, folder.resolve("node.key").toString());
        return switch (NodeConfigLoader.load(sources)) {
            case ConfigResult.Valid valid -> valid.config();
            case ConfigResult.Invalid(var problems) -> throw new IllegalStateException(problems.toString());
        };
    }

    private static void load(WeirlogClient.Builder builder, RunningNodes nodes, Pass pass) throws CommandFailed {
        var topic = "training-" + pass.durability();
        var kafka = new KafkaLoad(nodes.kafkaAddresses(), topic);
        try (var client = builder.build()) {
            client.admin().createTopic(new NewTopic(topic, PARTITIONS, NODES, Map.of("durability", pass.durability())));
            int records = UNARY_WAVES * UNARY_IN_FLIGHT;
            for (var load : List.of(LARGE, SMALL, SMALL.with(pass.compression()))) {
                write(client, topic, load);
                kafka.write(load.records() / 2, load.value(), load.batchBytes(), load.compression());
                records += load.records() + load.records() / 2;
            }
            appendUnary(nodes.addresses().split(",", 2)[0], topic);
            read(client, topic, records);
            kafka.read(pass.kafkaGroupProtocol(), records, 4 * SMALL.batchBytes(), SILENCE_MAX);
            client.admin().deleteTopic(topic);
        }
    }

    private static void write(WeirlogClient client, String topic, Load load) throws CommandFailed {
        var tally = new SendTally();
        var options = ProducerOptions.builder().batchBytes(load.batchBytes()).compression(load.compression());
        try (var producer = client.producer(options.build())) {
            var value = load.value();
            for (int i = 0; i < load.records() && tally.failed() == 0; i++) {
                producer.send(ProducerRecord.of(topic, value), tally);
            }
        }
        var failures = tally.failures();
        if (failures.isPresent()) {
            throw new CommandFailed(failures.get());
        }
    }

    /// Appends keyed plain records as generated stubs do. The node forwards those of partitions that it does not lead.
    private static void appendUnary(String address, String topic) {
        var channel = ManagedChannelBuilder.forTarget(address).usePlaintext().build();
        var value = ByteString.copyFrom(SMALL.value());
        try {
            for (int wave = 0; wave < UNARY_WAVES; wave++) {
                var stub = ProducerServiceGrpc.newFutureStub(channel).withDeadlineAfter(SILENCE_MAX);
                var calls = new ArrayList<ListenableFuture<AppendResponse>>();
                for (int i = 0; i < UNARY_IN_FLIGHT; i++) {
                    var request = AppendRequest.newBuilder().setTopic(topic);
                    request.getRecordsBuilder()
                            .addRecordsBuilder()
                            .setKey(ByteString.copyFromUtf8(wave + "-" + i))
                            .setValue(value);
                    calls.add(stub.append(request.build()));
                }
                var _ = Futures.getUnchecked(Futures.allAsList(calls));
            }
        } finally {
            channel.shutdownNow();
        }
    }

    /// Reads as the only member of a group, and commits after each poll.
    private static void read(WeirlogClient client, String topic, int records) throws CommandFailed {
        var options = GroupOptions.builder(topic)
                .topic(topic)
                .start(StartAt.earliest())
                .manualCommits()
                .maxPollRecords(RECORDS_PER_COMMIT);
        try (var consumer = client.groupConsumer(options.build())) {
            for (int left = records; left > 0; ) {
                int count = consumer.poll(SILENCE_MAX).size();
                if (count == 0) {
                    throw new CommandFailed("the consumer misses " + left + " records");
                }
                consumer.commit();
                left -= count;
            }
        }
    }
}
