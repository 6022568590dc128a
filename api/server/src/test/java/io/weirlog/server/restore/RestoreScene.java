package io.weirlog.server.restore;

import static io.weirlog.testing.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.client.ConsumerOptions;
import io.weirlog.client.GroupPosition;
import io.weirlog.client.Isolation;
import io.weirlog.client.PartitionRef;
import io.weirlog.client.ProducerOptions;
import io.weirlog.client.ProducerRecord;
import io.weirlog.client.RestoreOptions;
import io.weirlog.client.RestoreReport;
import io.weirlog.client.StartAt;
import io.weirlog.client.WeirlogClient;
import io.weirlog.client.WeirlogException;
import io.weirlog.log.store.ObjectStore;
import io.weirlog.log.store.StoreLocation;
import io.weirlog.metadata.image.TopicImage;
import io.weirlog.server.NodeStartException;
import io.weirlog.server.backup.BackupFolder;
import io.weirlog.server.config.ArchiveKeys;
import io.weirlog.server.fixture.NodeSetup;
import io.weirlog.server.fixture.TestNode;
import io.weirlog.v1.Backup;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.UnaryOperator;

/// One store with the helpers that tests of restores share.
public record RestoreScene(Path root) {
    static final Duration TIMEOUT = Duration.ofSeconds(60);
    public static final Map<String, String> TIERED = Map.of("remote.storage.enable", "true", "retention.ms", "-1");
    static final Map<String, String> COMPACTED =
            Map.of("remote.storage.enable", "true", "cleanup.policy", "compact,delete");

    public NodeSetup archiving(NodeSetup setup) {
        return setup.with(ArchiveKeys.ARCHIVE_URL, root.toString())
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

    /// Writes one batch, which becomes one object, and waits for its checkpoint.
    void archive(TestNode node, String topic, int count) throws IOException {
        var options = ProducerOptions.builder().linger(Duration.ofSeconds(5)).build();
        try (var producer = node.client().producer(options)) {
            for (int i = 0; i < count; i++) {
                var _ = producer.send(ProducerRecord.of(topic, UUID.randomUUID().toString(), "value")
                        .toPartition(0));
            }
            producer.flush(TIMEOUT);
        }
        awaitBackup(node.client(), topic);
    }

    public String backupName(WeirlogClient client) {
        return backupOf(client).name();
    }

    /// Waits for the cluster's first checkpoint.
    BackupFolder backupOf(WeirlogClient client) {
        var names = new ArrayList<String>();
        await("a checkpoint", () -> {
            try {
                return names.addAll(client.backups().list().getBackupsList().stream()
                        .filter(Backup::getOwn)
                        .map(Backup::getName)
                        .toList());
            } catch (WeirlogException notClaimedYet) {
                return false;
            }
        });
        return new BackupFolder(new StoreLocation.Folder(root).open(), names.getFirst());
    }

    /// Waits until the checkpoints that a restore reads have all records of these topics, and the current offsets.
    public void awaitBackup(WeirlogClient client, String... topics) throws IOException {
        var backup = backupOf(client);
        for (var topic : topics) {
            await("the upload of " + topic, () -> {
                var newest = backup.newest(backup.checkpoints(), _ -> {});
                var known = newest.isEmpty()
                        ? Optional.<TopicImage>empty()
                        : newest.get().image().topic(topic);
                return client.admin().describeTopic(topic).partitions().stream()
                        .allMatch(one -> known.flatMap(found -> found.archiveHead(one.partition()))
                                .filter(head -> one.highWatermark()
                                        .equals(OptionalLong.of(head.end().value())))
                                .isPresent());
            });
        }
        for (int i = 0; i < 3; i++) {
            var last = backup.checkpoints().getLast();
            await("another checkpoint", () -> !backup.checkpoints().getLast().equals(last));
        }
    }

    List<Path> files(String part, String ending) throws IOException {
        var found = new ArrayList<Path>();
        collect(new StoreLocation.Folder(root).open(), "", found);
        return found.stream()
                .filter(file ->
                        file.toString().contains(part) && file.toString().endsWith(ending))
                .toList();
    }

    private void collect(ObjectStore store, String folder, List<Path> found) throws IOException {
        store.forEachPage(folder, page -> {
            page.objects().forEach(object -> found.add(root.resolve(object.key())));
            for (var inner : page.folders()) {
                collect(store, inner, found);
            }
        });
    }

    public static RestoreReport restore(WeirlogClient client, RestoreOptions options) {
        return client.backups().restore(options, TIMEOUT, _ -> {});
    }

    public static void write(WeirlogClient client, String topic, int partition, int count) {
        try (var producer = client.producer()) {
            for (int i = 0; i < count; i++) {
                producer.send(ProducerRecord.of(topic, "key " + i, "value " + i).toPartition(partition))
                        .join();
            }
        }
    }

    static Set<String> records(WeirlogClient client, String topic) {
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

    static void assertRefused(String part, Runnable call) {
        var message =
                String.valueOf(assertThrows(WeirlogException.class, call::run).getMessage());
        assertTrue(message.contains(part), message);
    }

    static void assertProblem(String part, RestoreReport report) {
        assertTrue(report.problems().size() == 1 && report.problems().getFirst().contains(part), report::toString);
    }
}
