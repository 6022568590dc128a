package io.weirlog.server.restore;

import static io.weirlog.fixture.Await.await;

import io.weirlog.client.ProducerOptions;
import io.weirlog.client.ProducerRecord;
import io.weirlog.client.WeirlogClient;
import io.weirlog.client.WeirlogException;
import io.weirlog.log.store.ObjectStore;
import io.weirlog.metadata.image.TopicImage;
import io.weirlog.server.backup.BackupFolder;
import io.weirlog.server.fixture.Backups;
import io.weirlog.server.fixture.NodeCalls;
import io.weirlog.v1.Backup;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.function.Supplier;

/// Fills an object store through real or simulated nodes, and waits for what they upload and delete.
public class StoreScene {
    public static final Map<String, String> ONLY_IN_STORE =
            Map.of("remote.storage.enable", "true", "retention.ms", "-1", "local.retention.bytes", "0");

    private final Supplier<ObjectStore> store;

    public StoreScene(Supplier<ObjectStore> store) {
        this.store = store;
    }

    /// Creates the topics with ten records each, and returns the name of the backup that has them.
    public String archiveTen(NodeCalls node, String... topics) throws IOException {
        var name = backupOf(node.client()).name();
        for (var topic : topics) {
            node.create(topic, 1, ONLY_IN_STORE);
            RestoreScene.write(node.client(), topic, 0, 10);
        }
        awaitBackup(node.client(), topics);
        return name;
    }

    /// Writes one batch, which becomes one object, and waits for its checkpoint.
    public void archive(NodeCalls node, String topic, int count) throws IOException {
        var options = ProducerOptions.builder().linger(Duration.ofSeconds(5)).build();
        try (var producer = node.client().producer(options)) {
            for (int i = 0; i < count; i++) {
                var _ = producer.send(ProducerRecord.of(topic, UUID.randomUUID().toString(), "value")
                        .toPartition(0));
            }
            producer.flush(RestoreScene.TIMEOUT);
        }
        awaitBackup(node.client(), topic);
    }

    public String backupName(WeirlogClient client) {
        return backupOf(client).name();
    }

    /// Waits for the cluster's first checkpoint.
    public BackupFolder backupOf(WeirlogClient client) {
        var names = new ArrayList<String>();
        await("a checkpoint", () -> {
            try {
                return names.addAll(new Backups(client)
                        .list().getBackupsList().stream()
                                .filter(Backup::getOwn)
                                .map(Backup::getName)
                                .toList());
            } catch (WeirlogException notClaimedYet) {
                return false;
            }
        });
        return new BackupFolder(store.get(), names.getFirst());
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

    /// Waits until a sweep has seen all earlier changes.
    public void awaitSweep(NodeCalls node) throws IOException {
        node.create("swept", 1, ONLY_IN_STORE);
        var id = node.client().admin().describeTopic("swept").id().toString();
        RestoreScene.write(node.client(), "swept", 0, 1);
        await("an upload", () -> !keys(id, ".manifest").isEmpty());
        node.client().admin().deleteTopic("swept");
        await("a sweep", () -> keys(id, "").isEmpty());
    }

    public List<String> keys(String part, String ending) throws IOException {
        var found = new ArrayList<String>();
        collect(store.get(), "", found);
        return found.stream()
                .filter(key -> key.contains(part) && key.endsWith(ending))
                .toList();
    }

    private static void collect(ObjectStore store, String folder, List<String> found) throws IOException {
        store.forEachPage(folder, page -> {
            page.objects().forEach(object -> found.add(object.key()));
            for (var inner : page.folders()) {
                collect(store, inner, found);
            }
        });
    }
}
