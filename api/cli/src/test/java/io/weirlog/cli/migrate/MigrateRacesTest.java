package io.weirlog.cli.migrate;

import static io.weirlog.cli.migrate.TwoClusters.assertSays;
import static io.weirlog.cli.migrate.TwoClusters.config;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.weirlog.client.GroupPosition;
import io.weirlog.client.PartitionRef;
import io.weirlog.client.WeirlogClient;
import io.weirlog.fixture.Await;
import io.weirlog.server.fixture.NodeSetup;
import io.weirlog.server.fixture.TestCluster;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Tests migrations while either cluster changes or fails.
@Tag("slow")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Timeout(120)
class MigrateRacesTest {
    @AutoClose
    private TwoClusters clusters;

    private WeirlogClient original;
    private WeirlogClient copy;

    @BeforeAll
    void start(@TempDir Path folder) throws Exception {
        clusters = new TwoClusters(folder);
        original = clusters.source.client();
        copy = clusters.target.client();
    }

    @Test
    void anOvertakenRunSetsNoGroupBack() throws Exception {
        var partition = clusters.fill("twice", Map.of());
        var at90 = Map.of(partition, GroupPosition.of(90));
        original.groups().commit("eager", Map.of(partition, GroupPosition.of(40)));
        var result = clusters.finishWhile("twice", () -> {
            clusters.migrate(0, "twice", "--finish");
            copy.groups().commit("eager", at90);
        });
        assertSays("opened meanwhile", result.toString());
        assertEquals(at90, copy.groups().committed("eager"));
    }

    @Test
    void changesInKafkaDuringTheLastRunAreNoticed() throws Exception {
        List.of("shop.grown", "shop.longer", "shop.recreated", "shop.written")
                .forEach(topic -> clusters.fill(topic, Map.of()));
        var result = clusters.finishWhile("shop.*", () -> {
            original.admin().createPartitions("shop.grown", 2);
            original.admin().alterTopic("shop.longer", Map.of("retention.ms", "-1"), Set.of());
            clusters.fill("shop.new", Map.of());
            original.admin().deleteTopic("shop.recreated");
            clusters.fill("shop.recreated", Map.of());
            clusters.source.write("shop.written", 0, 100, 101);
        });
        assertEquals(
                List.of("shop.grown", "shop.new", "shop.recreated", "shop.written"),
                result.topics().stream()
                        .filter(topic -> topic.state() == MigrationResult.State.FAILED)
                        .map(MigrationResult.Topic::name)
                        .toList());
        assertEquals("-1", config(clusters.target, "shop.longer", "retention.ms"));
    }

    @Test
    void aLateGroupWhoseMoveWasNotRecordedMayReadOn() {
        var partition = clusters.fill("killed", Map.of());
        var at40 = Map.of(partition, GroupPosition.of(40));
        original.groups().commit("late", at40);
        clusters.migrate(0, "killed", "--finish", "--skip-group", "late");
        copy.groups().commit("late", at40); // A run that is killed after its commit leaves this state.
        clusters.migrate(0, "killed", "--finish");
        copy.groups().commit("late", Map.of(partition, GroupPosition.of(100)));
        clusters.migrate(0, "killed", "--finish");
    }

    @Test
    void aTrialLeavesNoOffsetWhereKafkaHasNone() {
        clusters.source.create("tried", 3);
        clusters.source.write("tried", 1, 0, 100);
        var inKafka = Map.of(new PartitionRef("tried", 0), GroupPosition.of(0));
        original.groups().commit("trial", inKafka);
        clusters.migrate(0, "tried");
        copy.groups()
                .commit(
                        "trial",
                        Map.of(
                                new PartitionRef("tried", 1),
                                GroupPosition.of(100),
                                new PartitionRef("tried", 2),
                                GroupPosition.of(0)));
        clusters.migrate(0, "tried", "--finish");
        assertEquals(inKafka, copy.groups().committed("trial"));
    }

    @Test
    void recordsThatAMovedTopicHasLostAreReported() {
        clusters.fill("lossy", Map.of());
        clusters.migrate(0, "lossy", "--finish");
        // A restore leaves this state if the checkpoint is newer than the uploads.
        var proof = config(clusters.target, "lossy", "migration");
        copy.admin().deleteTopic("lossy");
        clusters.target.create("lossy", 1, Map.of("migration", proof));
        assertSays("has lost moved records", clusters.migrate(1, "lossy", "--finish"));
        clusters.target.write("lossy", 0, 500, 620);
        assertSays("has lost moved records", clusters.migrate(1, "lossy", "--finish"));
    }

    @Test
    void aTieredCopyContinuesOnANewLeader(@TempDir Path folder) throws Exception {
        var store = Files.createDirectories(folder.resolve("store")).toString();
        clusters.fill("deep", Map.of("remote.storage.enable", "true", "local.retention.bytes", "0"));
        original.admin().alterTopic("deep", Map.of("compression.type", "zstd"), Set.of());
        try (var three = new TestCluster(
                        folder,
                        3,
                        3,
                        data -> NodeSetup.in(data)
                                .withVariable("WEIRLOG_ARCHIVE_URL", store)
                                .withVariable("WEIRLOG_ARCHIVE_INTERVAL_MS", "50"))
                .startAll()) {
            var admin = three.node(1).client().admin();
            Await.await(
                    "the archive is claimed",
                    () -> !admin.describeArchive(Optional.empty()).getFolder().isEmpty());
            assertEquals("", clusters.migrateTo(three.node(1), 0, "deep"));
            awaitUploaded(three.node(1).client(), "deep");
            int leader = admin.describeTopic("deep")
                    .partitions()
                    .getFirst()
                    .leader()
                    .orElseThrow()
                    .broker()
                    .value();
            three.stop(leader);

            var other = three.node(leader % 3 + 1);
            clusters.source.write("deep", 0, 100, 200);
            original.admin().deleteRecords(Map.of(new PartitionRef("deep", 0), 150L));
            clusters.migrateTo(other, 0, "deep");
            awaitUploaded(other.client(), "deep");
            three.start(leader);
            clusters.migrateTo(other, 0, "deep", "--finish");
        }
    }

    private static void awaitUploaded(WeirlogClient client, String topic) {
        Await.await(
                "the copy has left the disk",
                () -> client.admin()
                                .describeTopic(topic)
                                .partitions()
                                .getFirst()
                                .sizeBytes()
                                .orElse(-1)
                        == 0);
    }
}
