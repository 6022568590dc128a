package io.weirlog.cli.migrate;

import static io.weirlog.cli.migrate.TwoClusters.assertSays;
import static io.weirlog.cli.migrate.TwoClusters.config;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.cli.Console;
import io.weirlog.client.ConsumerOptions;
import io.weirlog.client.PartitionRef;
import io.weirlog.client.ProducerRecord;
import io.weirlog.client.StartAt;
import io.weirlog.client.WeirlogClient;
import io.weirlog.fixture.Await;
import io.weirlog.fixture.ImportedBatches;
import io.weirlog.log.ContiguousBatches;
import io.weirlog.server.fixture.Backups;
import io.weirlog.server.fixture.TestNode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import org.apache.kafka.common.config.ConfigResource;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Exit code 0 means that both clusters have the same records, living keys and configs.
@Tag("slow")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Timeout(120)
class MigrateProofTest {
    private static final Map<String, String> EAGERLY_COMPACTED = Map.of(
            "cleanup.policy",
            "compact",
            "segment.bytes",
            "4096",
            "min.cleanable.dirty.ratio",
            "0",
            "delete.retention.ms",
            "0");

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
    void eachRunCarriesChangedConfigsAndKeepsChosenOnes() {
        clusters.fill("kept", Map.of("retention.ms", "3600000"));
        clusters.migrate(0, "kept", "-c", "segment.ms=604800000");
        copy.admin().alterTopic("kept", Map.of("segment.bytes", "77777"), Set.of());
        original.admin().alterTopic("kept", Map.of("retention.ms", "-1", "segment.ms", "5000"), Set.of());
        assertSays("retention.ms changes from 3600000 to -1", clusters.migrate(0, "kept", "--dry-run"));
        assertEquals("3600000", config(clusters.target, "kept", "retention.ms"));
        clusters.migrate(0, "kept");
        clusters.migrate(0, "kept", "--finish", "-c", "max.message.bytes=5000");
        Map.of("retention.ms", "-1", "segment.ms", "604800000", "segment.bytes", "77777", "max.message.bytes", "5000")
                .forEach((key, value) -> assertEquals(value, config(clusters.target, "kept", key), key));
    }

    @Test
    void theLevelOfCompressionIsCarried() {
        clusters.fill("packed", Map.of("compression.type", "zstd", "compression.zstd.level", "9"));
        assertEquals("", clusters.migrate(0, "packed"));
        assertEquals("9", config(clusters.target, "packed", "compression.zstd.level"));
        assertSays("whole number", clusters.migrate(1, "packed", "-c", "compression.zstd.level=23"));
        original.admin().alterTopic("packed", Map.of(), Set.of("compression.zstd.level"));
        clusters.migrate(0, "packed", "--finish");
        assertEquals("3", config(clusters.target, "packed", "compression.zstd.level"));
    }

    @Test
    void optionsThatCannotBeAppliedAreRefused() {
        clusters.fill("fixed", Map.of());
        clusters.migrate(0, "fixed");
        for (var mode : List.of("--dry-run", "--finish")) {
            assertSays("durability", clusters.migrate(1, "fixed", mode, "-c", "durability=page-cache"));
            assertSays("replication factor", clusters.migrate(1, "fixed", mode, "-r", "2"));
        }
        clusters.migrate(0, "fixed", "--finish");
        assertSays("is not applied", clusters.migrate(0, "fixed", "-c", "retention.ms=1000"));
    }

    private void put(String topic, String key, @Nullable String value) {
        try (var producer = original.producer()) {
            producer.send(ProducerRecord.of(topic, key.getBytes(UTF_8), value == null ? null : value.getBytes(UTF_8)))
                    .join();
        }
    }

    private void awaitCompacted(String topic, long before) {
        Await.await("the first records are compacted away", () -> {
            put(topic, "bob", "x".repeat(2_500));
            try (var reader = original.consumer(ConsumerOptions.builder()
                    .partition(topic, 0, StartAt.earliest())
                    .build())) {
                return reader.poll(Duration.ofSeconds(30)).iterator().next().offset() >= before;
            }
        });
    }

    @Test
    void aKeyWhoseTombstoneWasNeverCopiedKeepsTheTopicClosed() {
        clusters.source.create("homes", 1, EAGERLY_COMPACTED);
        put("homes", "ann", "Paris");
        clusters.migrate(0, "homes");
        put("homes", "ann", null);
        awaitCompacted("homes", 2);
        original.admin().alterTopic("homes", Map.of("delete.retention.ms", "86400000"), Set.of());
        clusters.migrate(0, "homes", "--no-compare");
        for (int run = 0; run < 2; run++) {
            assertSays("the key at offset 0 of homes-0 was deleted", clusters.migrate(1, "homes", "--finish"));
        }
        copy.admin().deleteTopic("homes");
        clusters.migrate(0, "homes", "--finish");
    }

    @Test
    void keysAreComparedAfterKafkaHasStoppedCompacting() {
        var partition = new PartitionRef("former", 0);
        clusters.source.create("former", 1, EAGERLY_COMPACTED);
        put("former", "ann", "Paris");
        // The gap puts the key before the offsets that each run compares again.
        original.admin().alterTopic("former", Map.of("importing", "true"), Set.of());
        try (var writer = original.importTo(partition, 1)) {
            writer.append(ContiguousBatches.gap(1, 20_000));
            writer.flush();
        }
        original.admin().alterTopic("former", Map.of(), Set.of("importing"));
        clusters.migrate(0, "former");
        put("former", "ann", null);
        awaitCompacted("former", 20_001);
        original.admin().alterTopic("former", Map.of("cleanup.policy", "delete"), Set.of());
        clusters.migrate(0, "former", "--no-compare");
        assertSays("the key at offset 0 of former-0 was deleted", clusters.migrate(1, "former", "--finish"));
    }

    @Test
    void theLargestProofIsHiddenFromKafkasClients() throws Exception {
        var proof = Proof.begun("id")
                .upTo(Collections.nCopies(1_650, Long.MAX_VALUE))
                .text();
        assertTrue(proof.length() > Short.MAX_VALUE, "Kafka's older messages cannot hold such a text");
        clusters.source.create("onward", 100, Map.of());
        clusters.source.write("onward", 0, 0, 100);
        original.admin().alterTopic("onward", Map.of("migration", proof), Set.of());
        assertEquals(proof, config(clusters.source, "onward", "migration"));
        var resource = new ConfigResource(ConfigResource.Type.TOPIC, "onward");
        clusters.sourceAdmin
                .describeConfigs(List.of(resource))
                .all()
                .get()
                .values()
                .forEach(configs -> assertNull(configs.get("migration")));
        assertEquals("", clusters.migrate(0, "onward", "--finish"));
        assertSays("[100,0,", config(clusters.target, "onward", "migration"));
    }

    @Test
    void replacedKeysAndCopiedTombstonesAreNoDifference() {
        clusters.source.create("towns", 1, EAGERLY_COMPACTED);
        put("towns", "ann", "Paris");
        put("towns", "eve", "Rome");
        put("towns", "eve", null);
        clusters.migrate(0, "towns");
        put("towns", "ann", "Oslo");
        put("towns", "ann", "Bern");
        awaitCompacted("towns", 4);
        clusters.migrate(0, "towns", "--finish");
    }

    @Test
    void recordsThatStayedBehindAreReported() {
        clusters.fill("forgotten", Map.of());
        clusters.migrate(0, "forgotten", "--finish");
        clusters.target.write("forgotten", 0, 0, 50);
        copy.groups().delete("weirlog-migrate");
        clusters.migrate(0, "forgotten", "--finish");
        clusters.source.write("forgotten", 0, 100, 120);
        for (var mode : List.of("--dry-run", "--finish")) {
            assertSays("20 offsets stayed behind", clusters.migrate(1, "forgotten", mode));
        }
        original.admin().createPartitions("forgotten", 2);
        clusters.source.write("forgotten", 1, 0, 5);
        assertSays("25 offsets stayed behind", clusters.migrate(1, "forgotten"));
    }

    @Test
    void aTieredTopicIsUploadedAndLeavesTheDiskDuringTheCopy() {
        var partition = new PartitionRef("tiered", 0);
        clusters.source.create(
                "tiered",
                1,
                Map.of("remote.storage.enable", "true", "local.retention.bytes", "4096", "segment.bytes", "4096"));
        for (int batch = 0; batch < 100; batch++) {
            clusters.source.append("tiered", 0, batch + "x".repeat(2_000));
        }
        original.admin().deleteRecords(Map.of(partition, 10L));
        assertEquals("", clusters.migrate(0, "tiered", "-c", "retention.bytes=4096"));
        Await.await("the copy has left the disk", () -> localBytesOfCopy("tiered") < 10_000);
        assertEquals(OptionalLong.of(10), startOfCopy("tiered"));

        original.admin().deleteRecords(Map.of(partition, 20L));
        clusters.migrate(0, "tiered", "--finish", "-c", "retention.bytes=-1");
        assertEquals(OptionalLong.of(20), startOfCopy("tiered"));
        assertEquals("true", config(clusters.target, "tiered", "remote.storage.enable"));
    }

    @Test
    void aCopyWithGapsAndALateStartIsReadBackFromTheArchive() {
        long start = 5_000_000_000L;
        var partition = new PartitionRef("sparse", 0);
        clusters.source.create("sparse", 1, Map.of("importing", "true", "retention.ms", "-1"));
        try (var writer = original.importTo(partition, 0)) {
            while (writer.position() < start) {
                writer.append(ContiguousBatches.gap(writer.position(), start));
            }
            for (long base = start; base < start + 1_000; base += 10) {
                writer.append(ImportedBatches.of(base, base + 10, 1_700_000_000_000L, base + 3));
            }
            writer.flush();
        }
        original.admin().deleteRecords(Map.of(partition, start));
        clusters.migrate(0, "sparse", "-c", "remote.storage.enable=true", "-c", "local.retention.bytes=0");
        Await.await("the copy has left the disk", () -> localBytesOfCopy("sparse") == 0);
        clusters.migrate(0, "sparse", "--finish");
        assertEquals(OptionalLong.of(start), startOfCopy("sparse"));
    }

    @Test
    void aTieredTopicStaysOnTheDisksOfAClusterWithoutAnArchive(@TempDir Path folder) throws Exception {
        clusters.fill("untiered", Map.of("remote.storage.enable", "true"));
        try (var plain = TestNode.start(folder)) {
            for (var mode : List.of("--dry-run", "--no-compare", "--finish")) {
                assertSays("this cluster has no archive", clusters.migrateTo(plain, 0, "untiered", mode));
            }
            assertEquals("false", config(plain, "untiered", "remote.storage.enable"));
        }
    }

    @Test
    void aRestoredTopicKeepsItsProof() {
        clusters.fill("revived", Map.of("remote.storage.enable", "true"));
        clusters.migrate(0, "revived", "--finish");
        var proof = config(clusters.target, "revived", "migration");
        assertSays("[100]", proof);
        new Backups(copy).flush(Optional.of("revived"), Duration.ofSeconds(60));
        copy.admin().deleteTopic("revived");
        Console.run("archive", "restore", "revived", "--yes", "-b", clusters.target.clientAddress())
                .succeeded();
        assertEquals(proof, config(clusters.target, "revived", "migration"));
        clusters.migrate(0, "revived", "--finish");
    }

    @Test
    void aFailedLoginNamesItsInnermostCause(@TempDir Path folder) throws Exception {
        var login = Files.writeString(folder.resolve("login"), """
                security.protocol=SASL_PLAINTEXT
                sasl.mechanism=PLAIN
                sasl.jaas.config=example.Missing required;
                """);
        assertSays("No LoginModule found", clusters.migrate(1, "any", "--from-config", login.toString()));
    }

    private OptionalLong startOfCopy(String topic) {
        return copy.admin().listOffsets(topic, StartAt.earliest()).getFirst().offset();
    }

    private long localBytesOfCopy(String topic) {
        var partition = copy.admin().describeTopic(topic).partitions().getFirst();
        return partition.sizeBytes().orElseThrow();
    }
}
