package io.weirlog.cli.migrate;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.client.DiskDescription;
import io.weirlog.client.TopicConfig;
import io.weirlog.common.BrokerId;
import io.weirlog.kafka.migrate.SourceGroup;
import io.weirlog.kafka.migrate.SourceRange;
import io.weirlog.kafka.migrate.SourceTopic;
import io.weirlog.metadata.core.ConfigRules;
import io.weirlog.metadata.core.MetadataLimits;
import io.weirlog.metadata.core.TopicConfigs;
import io.weirlog.v1.TopicArchiveStatus;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// Tests the decisions of a migration that need no cluster.
class MigrationRulesTest {
    private static final ProgressListener RUNNING = new ProgressListener() {
        @Override
        public void advanced(long offsets) {}

        @Override
        public boolean isStopped() {
            return false;
        }
    };

    @Test
    void aProofIsAValidConfigFromLevelFourOn() {
        var proof = Proof.begun("id")
                .withConfigs(Map.of("retention.ms", "-1"), Set.of("durability"))
                .upTo(Collections.nCopies(MetadataLimits.PARTITIONS_PER_TOPIC_MAX, Long.MAX_VALUE))
                .finishedAt(Instant.EPOCH, false)
                .withReaders(MovedGroups.of(Set.of("", "M\u00fcller \"\n", "g".repeat(40_000))));
        assertEquals(Optional.of(proof), Proof.parse(proof.text()));
        var configs = Map.of(TopicConfigs.MIGRATION, proof.text());
        assertEquals(List.of(), ConfigRules.strictProblems(configs, 1, 4));
        assertEquals(List.of("unknown config \"migration\""), ConfigRules.strictProblems(configs, 1, 3));

        var names = IntStream.range(0, MovedGroups.COUNT_MAX)
                .mapToObj(number -> "g".repeat(200) + number)
                .toList();
        var full = proof.upTo(List.of(Long.MAX_VALUE)).withReaders(MovedGroups.of(names));
        assertTrue(full.text().length() < MetadataLimits.CONFIG_CHARS_MAX * 4 / 5, full::text);
        var stored = Proof.parse(full.text()).flatMap(Proof::readers).orElseThrow();
        assertTrue(names.stream().allMatch(stored::contains));
        assertFalse(stored.contains("another"));
        var released = "{'source':'id','ends':[1],'carried':{},'chosen':[],'compared':true,'readers':['a','b']}";
        assertEquals(
                Optional.of(MovedGroups.of(Set.of("a", "b"))),
                Proof.parse(released.replace('\'', '"')).flatMap(Proof::readers));

        var crowded = proof.withReaders(stored.with("another"));
        assertEquals(Optional.empty(), Proof.parse(crowded.text()).orElseThrow().readers());
        for (var text : List.of("", "[", "{}", proof.text().replace("\"id\"", "null"))) {
            assertEquals(Optional.empty(), Proof.parse(text));
        }
    }

    @Test
    void aNoteSaysWhyAcknowledgementsAreUnknown() {
        var start = new SourceGroup.Position(5, "", OptionalLong.empty(), Optional.of("no answer"));
        var group = new SourceGroup(
                "workers", SourceGroup.Type.SHARE, false, Map.of("jobs", Map.of(0, start)), Optional.empty());
        var notes = new ArrayList<String>();
        GroupPositions.of(
                group,
                Map.of("jobs", new TreeMap<>(Map.of(0, new SourceRange(0, 9, 9)))),
                (_, note) -> notes.add(note));
        assertEquals(List.of("group workers may get acknowledged records again: no answer"), notes);
    }

    private static Map<String, String> changesWithoutProof(String key, String inKafka, String inCopy)
            throws MigrationFailed {
        var original = new SourceTopic("t", "id", 1, Map.of(key, inKafka), Map.of(), List.of(), Map.of());
        return new CopyConfigs(original, Map.of(), 1, false, _ -> {})
                .ofCopy(List.of(new TopicConfig(key, inCopy, true)), Optional.empty())
                .changes();
    }

    @Test
    void withoutAProofTheConfigThatKeepsMoreRecordsWins() throws MigrationFailed {
        assertEquals(Map.of("retention.ms", "-1"), changesWithoutProof("retention.ms", "-1", "1000"));
        assertEquals(Map.of(), changesWithoutProof("retention.ms", "1000", "-1"));
        assertEquals(Map.of(), changesWithoutProof("segment.ms", "2000", "1000"));
        assertEquals(Map.of(), changesWithoutProof("cleanup.policy", "compact,delete", "compact"));
        assertThrows(MigrationFailed.class, () -> changesWithoutProof("cleanup.policy", "compact", "delete"));
    }

    @Test
    void levelsOfCompressionFollowKafka() throws MigrationFailed {
        var zstd = "compression.zstd.level";
        var configs = Map.of(zstd, "9", "compression.lz4.level", "9");
        var original = new SourceTopic("t", "id", 1, configs, Map.of(), List.of(), Map.of());
        var first = new CopyConfigs(original, Map.of(), 1, false, _ -> {}).ofNewCopy();
        assertEquals(Map.of(zstd, "9"), first.changes());

        var reset = new SourceTopic("t", "id", 1, Map.of(zstd, "3"), Map.of(), List.of(), Map.of());
        var later = new CopyConfigs(reset, Map.of(), 1, false, _ -> {})
                .ofCopy(List.of(new TopicConfig(zstd, "9", true)), Optional.of(first.proof()));
        assertEquals(Map.of(zstd, "3"), later.changes());
    }

    @Test
    void aTieredCopyWaitsWhileItsUploadsAdvance() throws MigrationFailed {
        var status = TopicArchiveStatus.newBuilder().setTopic("t").setLagBytes(UploadBacklog.BYTES_MAX + 500);
        var backlog =
                new UploadBacklog(() -> List.of(status.build()), () -> status.setLagBytes(status.getLagBytes() - 1));
        assertTrue(backlog.isDue("t", UploadBacklog.CHECK_BYTES));
        assertFalse(backlog.isDue("untiered", 1));
        backlog.await(RUNNING);
        assertEquals(UploadBacklog.BYTES_MAX, status.getLagBytes());
    }

    @Test
    void stalledUploadsStopTheCopyOnlyIfTheyFail() throws MigrationFailed {
        var status = TopicArchiveStatus.newBuilder()
                .setTopic("t")
                .setLagBytes(UploadBacklog.BYTES_MAX + 1)
                .setProblem("the store is down");
        var backlog = new UploadBacklog(() -> List.of(status.build()), () -> {});
        assertTrue(backlog.isDue("t", UploadBacklog.CHECK_BYTES));
        assertThrows(MigrationFailed.class, () -> backlog.await(RUNNING));
        status.clearProblem();
        backlog.await(RUNNING);
        assertFalse(backlog.isDue("t", UploadBacklog.CHECK_BYTES));
    }

    @Test
    void cordonedDisksOfferNoRoom() throws MigrationFailed {
        var disks = Stream.of(false, true)
                .map(cordoned -> new DiskDescription(
                        new BrokerId(1), "/d", "", Optional.empty(), cordoned, false, 0, 0, 100, 200, List.of()))
                .toList();
        DiskForecast.requireRoom(100, disks);
        assertThrows(MigrationFailed.class, () -> DiskForecast.requireRoom(101, disks));
    }
}
