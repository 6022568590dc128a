package io.weirlog.server.restore;

import static io.weirlog.fixture.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.client.ConsumerOptions;
import io.weirlog.client.GroupPosition;
import io.weirlog.client.Isolation;
import io.weirlog.client.PartitionRef;
import io.weirlog.client.ProducerRecord;
import io.weirlog.client.RestoreReport;
import io.weirlog.client.StartAt;
import io.weirlog.client.WeirlogClient;
import io.weirlog.client.WeirlogException;
import io.weirlog.log.store.StoreLocation;
import io.weirlog.server.NodeStartException;
import io.weirlog.server.config.ArchiveKeys;
import io.weirlog.server.fixture.Backups;
import io.weirlog.server.fixture.NodeSetup;
import io.weirlog.server.fixture.RestoreOptions;
import io.weirlog.server.fixture.TestNode;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.UnaryOperator;

/// A store in a real folder, with the helpers that tests of restores share.
public final class RestoreScene extends StoreScene {
    public static final Duration TIMEOUT = Duration.ofSeconds(60);
    public static final Map<String, String> TIERED = Map.of("remote.storage.enable", "true", "retention.ms", "-1");
    public static final Map<String, String> COMPACTED =
            Map.of("remote.storage.enable", "true", "cleanup.policy", "compact,delete");

    private final Path root;

    public RestoreScene(Path root) {
        super(() -> new StoreLocation.Folder(root).open());
        this.root = root;
    }

    public Path root() {
        return root;
    }

    public NodeSetup archiving(NodeSetup setup) {
        return setup.with(ArchiveKeys.ARCHIVE_URL, root.toString())
                .with(NodeSetup.ARCHIVES_NEW_TOPICS, "false")
                .with(ArchiveKeys.ARCHIVE_INTERVAL_MS, "50")
                .with(ArchiveKeys.ARCHIVE_CHECKPOINT_INTERVAL_MS, "200");
    }

    /// Starts a node in a folder beside the store, and waits for its first checkpoint.
    TestNode startNode(String name, UnaryOperator<NodeSetup> changes) throws NodeStartException {
        var node = changes.apply(archiving(NodeSetup.in(root.resolveSibling(name))))
                .start();
        backupOf(node.client());
        return node;
    }

    TestNode startNode(String name) throws NodeStartException {
        return startNode(name, UnaryOperator.identity());
    }

    List<Path> files(String part, String ending) throws IOException {
        return keys("", ending).stream()
                .map(root::resolve)
                .filter(file -> file.toString().contains(part))
                .toList();
    }

    public static RestoreReport restore(WeirlogClient client, RestoreOptions options) {
        return new Backups(client).restore(options, TIMEOUT, _ -> {});
    }

    public static void write(WeirlogClient client, String topic, int partition, int count) {
        try (var producer = client.producer()) {
            for (int i = 0; i < count; i++) {
                producer.send(ProducerRecord.of(topic, "key " + i, "value " + i).toPartition(partition))
                        .join();
            }
        }
    }

    public static Set<String> records(WeirlogClient client, String topic) {
        var records = new TreeSet<String>();
        try (var consumer = client.consumer(ConsumerOptions.builder()
                .topic(topic)
                .start(StartAt.earliest())
                .isolation(Isolation.READ_COMMITTED)
                .build())) {
            await("the end of " + topic, () -> {
                consumer.poll(Duration.ofMillis(50))
                        .forEach(one -> records.add(one.partition() + "@" + one.offset() + " " + one.timestampMillis()
                                + one.keyText() + one.valueText()));
                return consumer.caughtUp();
            });
        }
        return records;
    }

    static void commit(WeirlogClient client, String topic, long offset) {
        assertEquals(
                Map.of(),
                client.groups().commit("readers", Map.of(new PartitionRef(topic, 0), GroupPosition.of(offset))));
    }

    static long committed(WeirlogClient client, String topic) {
        return Objects.requireNonNull(client.groups().committed("readers").get(new PartitionRef(topic, 0)))
                .nextOffset();
    }

    static List<String> missing(RestoreReport report) {
        return report.topics().stream()
                .flatMap(topic -> topic.getPartitionsList().stream())
                .flatMap(partition -> partition.getMissingList().stream())
                .map(range -> range.getCause().name().replace("MISSING_CAUSE_", "") + " " + range.getStartOffset() + "-"
                        + range.getEndOffset())
                .toList();
    }

    public static void assertRefused(String part, Runnable call) {
        var message =
                String.valueOf(assertThrows(WeirlogException.class, call::run).getMessage());
        assertTrue(message.contains(part), message);
    }

    public static void assertProblem(String part, RestoreReport report) {
        assertTrue(report.problems().size() == 1 && report.problems().getFirst().contains(part), report::toString);
    }
}
