package io.weirlog.server.restore;

import static io.weirlog.fixture.Await.await;
import static io.weirlog.server.fixture.SomeRequests.configRequest;
import static io.weirlog.server.restore.RestoreScene.TIERED;
import static io.weirlog.server.restore.RestoreScene.TIMEOUT;
import static io.weirlog.server.restore.RestoreScene.assertProblem;
import static io.weirlog.server.restore.RestoreScene.assertRefused;
import static io.weirlog.server.restore.RestoreScene.missing;
import static io.weirlog.server.restore.RestoreScene.records;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.weirlog.client.RestoreReport;
import io.weirlog.client.WeirlogClient;
import io.weirlog.server.ProtoTimes;
import io.weirlog.server.config.ArchiveKeys;
import io.weirlog.server.fixture.Backups;
import io.weirlog.server.fixture.RestoreOptions;
import io.weirlog.server.fixture.RestoreSettings;
import io.weirlog.server.fixture.TestNode;
import io.weirlog.v1.ErrorReason;
import io.weirlog.v1.RestoreState;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
@Timeout(120)
class PointInTimeTest {
    private final RestoreScene scene;

    PointInTimeTest(@TempDir Path folder) throws IOException {
        scene = new RestoreScene(Files.createDirectory(folder.resolve("store")));
    }

    private static RestoreReport restoreWith(WeirlogClient client, RestoreOptions options, RestoreSettings settings) {
        return new Backups(client).restore(options, settings, TIMEOUT, _ -> {});
    }

    private static void configure(TestNode node, String topic, String key, String value) {
        node.admin().alterTopic(configRequest(topic, key, value));
    }

    @Test
    void aRetentionThatWasLoweredByMistakeIsUndoneAndSweepsSpareTheCopy() throws Exception {
        var copy = RestoreOptions.copyOf("orders", "former");
        try (var node = scene.startNode("one")) {
            var client = node.client();
            node.create("orders", 1, TIERED);
            configure(node, "orders", "local.retention.bytes", "0");
            scene.archive(node, "orders", 100);
            configure(node, "orders", "retention.ms", "1");
            await(() -> node.fetch("orders", 0, 0).getProblem().getReason()
                    == ErrorReason.ERROR_REASON_OFFSET_OUT_OF_RANGE);
            configure(node, "orders", "retention.ms", "-1");
            scene.archive(node, "orders", 1);
            scene.awaitBackup(client);
            var landmark = new Backups(client)
                    .checkpoints(Optional.empty()).stream()
                            .filter(one -> one.getReason().contains("orders"))
                            .findFirst()
                            .orElseThrow();
            var before = RestoreSettings.DEFAULT.at(ProtoTimes.instant(landmark.getTime()));

            assertRefused("no sound checkpoint up to 1970", () -> restoreWith(client, copy, before.at(Instant.EPOCH)));
            assertProblem("still exists", restoreWith(client, RestoreOptions.deletedTopic("orders"), before));
            assertEquals(List.of(), restoreWith(client, copy, before).problems());
            assertEquals(
                    RestoreState.RESTORE_STATE_RESTORED_BEFORE,
                    restoreWith(client, copy, before).topics().getFirst().getState());
            assertProblem("was restored from the checkpoint", restoreWith(client, copy, before.at(Instant.now())));
            scene.archive(node, "former", 2);
            assertEquals(1, records(client, "orders").size());
        }
        try (var node = scene.startNode("one", setup -> setup.with(ArchiveKeys.ARCHIVE_KEEP_MS, "200"))) {
            var source = node.client().admin().describeTopic("orders").id().toString();
            node.client().admin().deleteTopic("orders");
            await(
                    "a sweep of the original",
                    () -> scene.files(source, ".manifest").isEmpty()
                            && scene.files(source, ".records").size() <= 1);
            assertEquals(1, scene.files(source, ".records").size());
            assertEquals(102, records(node.client(), "former").size());
            node.client().admin().deleteTopic("former");
            await("a sweep of the copy", () -> scene.files("", ".records").isEmpty());
        }
    }

    /// Repeats with a longer retention if the cluster has run for so long that it may have deleted the records itself.
    private RestoreOptions lostBeforeItsRecordsExpire() throws Exception {
        for (long retentionMillis = 5_000; ; retentionMillis *= 2) {
            RestoreOptions options;
            long writtenMillis;
            try (var old = scene.startNode("old-" + retentionMillis)) {
                old.create(
                        "orders",
                        1,
                        Map.of("remote.storage.enable", "true", "retention.ms", Long.toString(retentionMillis)));
                writtenMillis = System.currentTimeMillis();
                scene.archive(old, "orders", 100);
                options = RestoreOptions.cluster(scene.backupOf(old.client()).name());
            }
            if (System.currentTimeMillis() - writtenMillis < retentionMillis) {
                return options;
            }
        }
    }

    @Test
    void aClusterThatWasLostForLongerThanItsRetentionKeepsItsRecords() throws Exception {
        var options = lostBeforeItsRecordsExpire();
        try (var node = scene.startNode("new")) {
            var client = node.client();
            await(() -> missing(new Backups(client).plan(options, TIMEOUT)).equals(List.of("EXPIRED 0-100")));
            assertProblem(
                    "retention.ms",
                    restoreWith(client, options, RestoreSettings.DEFAULT.withConfigs(Map.of("retention.ms", "soon"))));
            assertRefused(
                    "cannot change",
                    () -> restoreWith(
                            client, options, RestoreSettings.DEFAULT.withConfigs(Map.of("importing", "false"))));

            assertEquals(
                    List.of(),
                    missing(restoreWith(
                            client, options, RestoreSettings.DEFAULT.withConfigs(Map.of("retention.ms", "-1")))));
            scene.archive(node, "orders", 1);
            assertEquals(101, records(client, "orders").size());
        }
    }
}
