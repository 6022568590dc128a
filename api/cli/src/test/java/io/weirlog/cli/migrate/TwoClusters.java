package io.weirlog.cli.migrate;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.cli.Console;
import io.weirlog.client.PartitionRef;
import io.weirlog.client.TopicConfig;
import io.weirlog.fixture.Await;
import io.weirlog.fixture.FreePorts;
import io.weirlog.kafka.KafkaPort;
import io.weirlog.kafka.migrate.KafkaSource;
import io.weirlog.server.config.NodeKeys;
import io.weirlog.server.fixture.NodeSetup;
import io.weirlog.server.fixture.TestNode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.kafka.clients.admin.Admin;

/// A node whose Kafka port is the source of migrations, and their target. Both have an archive.
final class TwoClusters implements AutoCloseable {
    final TestNode source;
    final TestNode target;
    final Admin sourceAdmin;
    final Admin targetAdmin;
    private final int sourcePort = FreePorts.next();

    TwoClusters(Path folder) throws Exception {
        int targetPort = FreePorts.next();
        source = start(folder.resolve("source"), sourcePort);
        target = start(folder.resolve("target"), targetPort);
        sourceAdmin = Admin.create(Map.of("bootstrap.servers", "127.0.0.1:" + sourcePort));
        targetAdmin = Admin.create(Map.of("bootstrap.servers", "127.0.0.1:" + targetPort));
    }

    static NodeSetup servingKafka(Path folder, int kafkaPort) {
        return NodeSetup.in(folder)
                .with(NodeKeys.KAFKA_PORT, Integer.toString(kafkaPort))
                .serving(KafkaPort::new);
    }

    private static TestNode start(Path folder, int kafkaPort) throws Exception {
        var node = servingKafka(folder.resolve("data"), kafkaPort)
                .withVariable(
                        "WEIRLOG_ARCHIVE_URL",
                        Files.createDirectories(folder.resolve("store")).toString())
                .withVariable("WEIRLOG_ARCHIVE_INTERVAL_MS", "50")
                .with(NodeSetup.ARCHIVES_NEW_TOPICS, "false")
                .withVariable("WEIRLOG_LOG_CLEANER_BACKOFF_MS", "20")
                .start();
        Await.await(
                "the archive is claimed",
                () -> !node.client()
                        .admin()
                        .describeArchive(Optional.empty())
                        .getFolder()
                        .isEmpty());
        return node;
    }

    /// Runs the command, expects its exit code, and returns its notes and errors.
    String migrate(int code, String topic, String... options) {
        return migrate(sourcePort, target, code, topic, options);
    }

    String migrateTo(TestNode other, int code, String topic, String... options) {
        return migrate(sourcePort, other, code, topic, options);
    }

    static String migrate(int from, TestNode to, int code, String topic, String... options) {
        var arguments = new ArrayList<>(
                List.of("migrate", "--from", "127.0.0.1:" + from, "--topic", topic, "-b", to.clientAddress()));
        arguments.addAll(List.of(options));
        var done = Console.run(arguments.toArray(String[]::new));
        assertEquals(code, done.code(), done.out() + done.err());
        return done.err();
    }

    /// Runs `--finish --no-compare`, and `meanwhile` between its copies and its moves of groups.
    MigrationResult finishWhile(String topic, Runnable meanwhile) throws InterruptedException {
        var options = new MigrationOptions(
                name -> name.matches(topic), _ -> true, _ -> false, false, OptionalInt.empty(), Map.of(), false, true);
        var due = new AtomicBoolean(true);
        var caller = Thread.currentThread();
        try (var kafka = KafkaSource.open(Map.of("bootstrap.servers", "127.0.0.1:" + sourcePort))) {
            var migration = new Migration(kafka, target.client(), options);
            return migration.run(migration.plan(), new ProgressListener() {
                @Override
                public void advanced(long offsets) {}

                @Override
                public boolean isStopped() {
                    if (Thread.currentThread().equals(caller) && due.getAndSet(false)) {
                        meanwhile.run();
                    }
                    return false;
                }
            });
        }
    }

    /// Creates a topic of 100 records in the source.
    PartitionRef fill(String topic, Map<String, String> configs) {
        source.create(topic, 1, configs);
        source.write(topic, 0, 0, 100);
        return new PartitionRef(topic, 0);
    }

    static String config(TestNode node, String topic, String key) {
        return node.client().admin().describeTopic(topic).configs().stream()
                .filter(config -> config.key().equals(key))
                .map(TopicConfig::value)
                .findFirst()
                .orElse("");
    }

    static void assertSays(String expected, String output) {
        assertTrue(output.contains(expected), output);
    }

    @Override
    public void close() {
        sourceAdmin.close();
        targetAdmin.close();
        target.close();
        source.close();
    }
}
