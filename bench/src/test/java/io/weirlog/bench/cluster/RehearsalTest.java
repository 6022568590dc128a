package io.weirlog.bench.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.client.WeirlogClient;
import io.weirlog.fixture.Await;
import io.weirlog.fixture.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.GroupState;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Moves a team from a real, secured Kafka by the commands of `docs/guides/moving.md`, with the unpacked tarball.
@Tag("long")
@EnabledOnOs(OS.LINUX)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class RehearsalTest {
    private static final Path ROOT = Path.of("..").toAbsolutePath().normalize();
    private static final long SECONDS_MAX = 400;
    private static final int KILLED = 137;

    @TempDir
    private static Path folder;

    private final Deque<AutoCloseable> started = new ArrayDeque<>();
    private final String address = "127.0.0.1:" + FreePorts.next();
    private final int kafkaPort = FreePorts.next();
    private SecuredKafka kafka;
    private WeirlogClient weirlog;

    @BeforeAll
    void start() throws Exception {
        System.setProperty("weirlog.launcher", ROOT.resolve("weirlog").toString());
        unpack();
        var command = new ArrayList<>(List.of(folder.resolve("bin/weirlog").toString(), "server"));
        Stream.of(
                        "client.host=127.0.0.1",
                        "client.port=" + address.split(":", 2)[1],
                        "kafka.port=" + kafkaPort,
                        "http.port=off",
                        "internal.port=0",
                        "raft.port=0",
                        "data.dir=" + folder.resolve("data"),
                        "archive.url=" + Files.createDirectory(folder.resolve("archive")),
                        "topic.defaults.remote.storage.enable=false",
                        "archive.round.bytes=1MiB")
                .forEach(setting -> command.addAll(List.of("-c", setting)));
        var server = NodeProcess.start(
                command, Map.of("WEIRLOG_JAVA_OPTS", "-Xmx512m -XX:TieredStopAtLevel=1"), folder.resolve("server.out"));
        started.push(server::crash);
        kafka = new SecuredKafka(Files.createDirectory(folder.resolve("kafka")));
        started.push(kafka);
        kafka.start();
        server.awaitLine("ready ", SECONDS_MAX);
        weirlog = WeirlogClient.connect(address);
        started.push(weirlog);
    }

    /// Uses the bundle that the tests of `deploy` have made of this build, if there is one.
    private static void unpack() throws Exception {
        var bundle = Files.exists(ROOT.resolve("deploy/target/weirlog/bundle.made"))
                ? Map.of("WEIRLOG_BUNDLE", ROOT.resolve("deploy/target/bundle").toString())
                : Map.of("WEIRLOG_HOME", ROOT.resolve("deploy/target/weirlog").toString());
        var script = "\"$0\" \"$1\" && cd \"$1\" && tar -x --strip-components=1 -f weirlog-*.tar.gz";
        NodeProcess.start(
                        List.of(
                                "sh",
                                "-c",
                                script,
                                ROOT.resolve("deploy/tarball/build").toString(),
                                folder.toString()),
                        bundle,
                        folder.resolve("build.out"))
                .awaitEnd(SECONDS_MAX);
    }

    @AfterAll
    void stop() throws Exception {
        for (var one : started) {
            one.close();
        }
    }

    private NodeProcess begin(Map<String, String> login, String... options) throws IOException {
        var command = new ArrayList<>(List.of(folder.resolve("bin/weirlog").toString(), "migrate", "-b", address));
        command.addAll(List.of(
                "--from",
                login.getOrDefault("bootstrap.servers", ""),
                "--from-config",
                ShopPrograms.save(folder, login).toString()));
        command.addAll(List.of(options));
        var process = NodeProcess.start(
                command, Map.of("WEIRLOG_JAVA_OPTS", kafka.javaOptions()), folder.resolve("migrate.out"));
        started.push(process::kill);
        return process;
    }

    private static String end(NodeProcess process, int code) throws Exception {
        int actual = process.exitCode(SECONDS_MAX);
        var output = process.output();
        System.out.println("migrate ended with " + actual + "\n" + output);
        assertEquals(code, actual, output);
        return output;
    }

    private void migrate(Map<String, String> login, int code, String expected, String... options) throws Exception {
        var output = end(begin(login, options), code);
        assertTrue(output.contains(expected), output);
    }

    private void create(String topic, Map<String, String> configs) throws Exception {
        kafka.admin
                .createTopics(List.of(new NewTopic(topic, 2, (short) 1).configs(configs)))
                .all()
                .get();
    }

    private void configure(ConfigResource.Type type, String name, String key, String value) throws Exception {
        var change = new AlterConfigOp(new ConfigEntry(key, value), AlterConfigOp.OpType.SET);
        kafka.admin
                .incrementalAlterConfigs(Map.of(new ConfigResource(type, name), List.of(change)))
                .all()
                .get();
    }

    private void writeOne(String topic) throws Exception {
        try (var producer = new KafkaProducer<>(
                new HashMap<String, Object>(kafka.login("shop", "PLAIN")),
                new StringSerializer(),
                new StringSerializer())) {
            producer.send(new ProducerRecord<>(topic, 0, "key", "one")).get();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"SSL", "PLAIN", "SCRAM-SHA-256", "SCRAM-SHA-512", "OAUTHBEARER", "GSSAPI"})
    void theTarballLogsIn(String mechanism) throws Exception {
        create(mechanism, Map.of());
        writeOne(mechanism);
        migrate(kafka.login("mover", mechanism), 0, "moved", "--topic", mechanism, "--finish");
        assertEquals(1, copied(mechanism));
    }

    @Test
    void onlyAShareGroupWithABacklogRepeatsRecords() throws Exception {
        var topics = List.of("drained", "waiting");
        configure(ConfigResource.Type.GROUP, "porters", "share.auto.offset.reset", "earliest");
        for (var topic : topics) {
            create(topic, Map.of());
            writeOne(topic);
        }
        var configs = new HashMap<String, Object>(kafka.login("shop", "PLAIN"));
        configs.put("group.id", "porters");
        try (var worker = new KafkaShareConsumer<>(configs, new StringDeserializer(), new StringDeserializer())) {
            worker.subscribe(topics);
            var read = new AtomicInteger();
            Await.await(
                    read::toString,
                    Duration.ofSeconds(SECONDS_MAX),
                    () -> read.addAndGet(worker.poll(Duration.ofMillis(100)).count()) == 2);
            worker.commitSync();
        }
        writeOne("waiting");
        migrate(
                kafka.login("mover", "PLAIN"),
                0,
                "topic waiting: note: in partition 0, group porters has committed acknowledgements",
                "--finish",
                "--topic",
                "drained|waiting");
        var starts = weirlog.queues().describe("porters").partitions().stream()
                .collect(Collectors.toMap(
                        one -> one.partition().toString(),
                        one -> one.startOffset().orElseThrow()));
        assertEquals(Map.of("drained-0", 1L, "drained-1", 0L, "waiting-0", 0L, "waiting-1", 0L), starts);
    }

    @Test
    void noProgramNoticesTheMove() throws Exception {
        var mover = kafka.login("mover", "SCRAM-SHA-512");
        try (var programs = new ShopPrograms(folder)) {
            workInKafka(programs);
            copyUnderLoad(programs, mover);

            programs.stopReaders();
            programs.awaitWritten(50);
            programs.stopWriter();
            programs.await(
                    "all members have left",
                    () -> kafka.admin.listGroups().all().get().stream()
                            .allMatch(group -> group.groupState().equals(Optional.of(GroupState.EMPTY))));
            configure(ConfigResource.Type.TOPIC, "payments", "retention.ms", "-1");
            migrate(kafka.login("clerk", "PLAIN"), 1, "DESCRIBE on the cluster", "--finish", "--topic", "jobs");
            // The workers have a backlog, so their exact start needs CLUSTER_ACTION.
            migrate(kafka.login("shop", "PLAIN"), 0, "workers", "--finish", "--topic", "jobs");
            migrate(mover, 0, "retention.ms changes", "--finish");

            programs.start(Map.of("bootstrap.servers", "127.0.0.1:" + kafkaPort), "latest");
            programs.awaitWritten(100);
            programs.stopWriter();
            programs.awaitRead();
            programs.stopReaders();
            programs.assertExact();
        }
        assertConfig(ConfigResource.Type.TOPIC, "orders", "retention.ms", "-1");
        assertConfig(ConfigResource.Type.TOPIC, "payments", "retention.ms", "-1");
        assertConfig(ConfigResource.Type.GROUP, "workers", "share.delivery.count.limit", "9");
        assertConfig(ConfigResource.Type.GROUP, "ledger", "consumer.session.timeout.ms", "50000");
        migrate(mover, 0, "moved", "--finish");
        writeOne("jobs");
        migrate(mover, 1, "1 offset stayed behind", "--finish");
    }

    private void workInKafka(ShopPrograms programs) throws Exception {
        create(
                "orders",
                Map.of(
                        "remote.storage.enable",
                        "true",
                        "segment.bytes",
                        "1048576",
                        "local.retention.bytes",
                        "1048576"));
        create("homes", Map.of("cleanup.policy", "compact", "segment.ms", "2000", "min.cleanable.dirty.ratio", "0.01"));
        for (var topic : List.of("payments", "jobs", "words", "counts")) {
            create(topic, Map.of());
        }
        configure(ConfigResource.Type.GROUP, "workers", "share.auto.offset.reset", "earliest");
        programs.start(kafka.login("shop", "PLAIN"), "earliest");
        programs.awaitWritten(ShopPrograms.LARGE_ORDERS);
        programs.awaitRead();
        var first = new TopicPartition("orders", 0);
        programs.await(
                "only Kafka's store has the first orders",
                () -> kafka.admin
                                .listOffsets(Map.of(first, OffsetSpec.earliestLocal()))
                                .partitionResult(first)
                                .get()
                                .offset()
                        > 0);
        programs.await(
                "Kafka has compacted",
                () -> programs.records("homes").getFirst().offset() > 0);
    }

    private void copyUnderLoad(ShopPrograms programs, Map<String, String> mover) throws Exception {
        migrate(mover, 0, "The copies need about", "--dry-run");
        for (int kill = 0; kill < 2; kill++) {
            long before = copied("orders");
            var process = begin(mover);
            programs.await("the copy advances", () -> copied("orders") > before || !process.isAlive());
            process.kill();
            end(process, KILLED);
        }
        configure(ConfigResource.Type.TOPIC, "orders", "retention.ms", "-1");
        configure(ConfigResource.Type.GROUP, "workers", "share.delivery.count.limit", "9");
        configure(ConfigResource.Type.GROUP, "ledger", "consumer.session.timeout.ms", "50000");
        migrate(mover, 0, "retention.ms changes");
        programs.await(
                "most orders have left Weirlog's disk",
                () -> weirlog.admin().describeTopic("orders").partitions().stream()
                        .allMatch(partition -> partition.sizeBytes().orElseThrow() < 3 << 20));
        migrate(mover, 1, "not moved", "--finish", "--topic", "orders|payments|jobs|words");
    }

    private long copied(String topic) {
        if (weirlog.admin().listTopics().stream().noneMatch(one -> one.name().equals(topic))) {
            return 0;
        }
        return weirlog.admin().describeTopic(topic).partitions().stream()
                .mapToLong(partition -> partition.highWatermark().orElse(0))
                .sum();
    }

    private void assertConfig(ConfigResource.Type type, String name, String key, String value) throws Exception {
        try (var admin = Admin.create(Map.of("bootstrap.servers", "127.0.0.1:" + kafkaPort))) {
            var configs = admin.describeConfigs(List.of(new ConfigResource(type, name)))
                    .all()
                    .get();
            assertEquals(value, configs.values().iterator().next().get(key).value());
        }
    }
}
