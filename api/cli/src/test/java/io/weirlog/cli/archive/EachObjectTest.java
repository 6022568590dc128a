package io.weirlog.cli.archive;

import static io.weirlog.cli.archive.ArchivingNode.assertSays;
import static io.weirlog.cli.archive.ArchivingNode.offline;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.log.archive.Manifest;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Each object of a small backup is removed or gets a flipped bit, one at a time.
@Tag("long")
class EachObjectTest {
    private static final List<String> TOPICS = List.of("orders", "prices", "paged");

    @TempDir
    private Path folder;

    private final Map<String, SortedMap<Long, String>> written = new HashMap<>();
    private int restores;

    private enum Damage {
        REMOVED,
        MIDDLE_BIT,
        LAST_BIT;

        /// Returns the action that puts the object back.
        Closeable to(Path file) throws IOException {
            var sound = Files.readAllBytes(file);
            Files.delete(file);
            if (this != REMOVED) {
                var bytes = sound.clone();
                bytes[this == MIDDLE_BIT ? bytes.length / 2 : bytes.length - 1] ^= 1;
                Files.write(file, bytes);
            }
            return () -> Files.write(file, sound);
        }
    }

    /// The last two checkpoints have the same records.
    private void fill(ArchivingNode shop) throws Exception {
        shop.create("orders", 3, "retention.ms=-1");
        shop.create("prices", 3, "cleanup.policy=compact");
        shop.create("paged", Manifest.PAGE_ENTRIES + 2, "retention.ms=-1");
        shop.run(0, "archive flush");
        TOPICS.forEach(topic -> written.put(topic, shop.records(topic)));
        assertTrue(shop.keys("paged").get(1).endsWith(".page"));
        assertSays("read " + (Manifest.PAGE_ENTRIES + 8) + " objects of 3 topics", shop.verify(0, ""));
    }

    @Test
    void aRunningClusterRepairsIt() throws Exception {
        try (var shop = ArchivingNode.start(folder, "shop")) {
            fill(shop);
            for (var topic : TOPICS) {
                var export = "log export " + topic + " --archive " + shop.store();
                var before = exported(export);
                for (int index = 0; index < shop.keys(topic).size(); index++) {
                    for (var damage : Damage.values()) {
                        var key = shop.keys(topic).get(index);
                        var _ = damage.to(shop.store().resolve(key));
                        var output = shop.verify(0, topic + " --repair");
                        assertSays(key, output);
                        assertSays("1 problem, 1 repaired", output);
                        assertSays("no problems", shop.verify(0, topic));
                        assertTrue(before.equals(exported(export)), key);
                    }
                }
            }
        }
    }

    private static List<String> exported(String command) {
        return offline(0, command).lines().filter(line -> line.startsWith("{")).toList();
    }

    @Test
    void aRestoreReturnsEverythingElse() throws Exception {
        var topics = new LinkedHashMap<String, String>();
        var offsets = new HashMap<String, Long>();
        var others = new ArrayList<String>();
        try (var shop = ArchivingNode.start(folder, "shop")) {
            fill(shop);
            for (var topic : TOPICS) {
                shop.keys(topic).forEach(key -> topics.put(key, topic));
                shop.objects(topic)
                        .forEach(object ->
                                offsets.put(object.key(), object.start().value()));
            }
            others.addAll(shop.list(""));
            others.removeIf(key -> key.contains("/topics/"));
            // The cluster keeps the first checkpoint and the last three; the others wait for their deletion.
            var checkpoints = shop.list("checkpoints");
            others.removeAll(checkpoints.subList(1, checkpoints.size() - 3));
        }
        try (var spare = ArchivingNode.start(folder, "spare")) {
            for (var damage : Damage.values()) {
                for (var object : topics.entrySet()) {
                    var key = object.getKey();
                    try (var _ = damage.to(spare.store().resolve(key))) {
                        var output = spare.verify(1, "--from shop");
                        assertSays(key, output);
                        assertSays(": 1 problem", output);
                        if (damage == Damage.REMOVED) {
                            assertSays(key, spare.verify(1, "--from shop --skip-reading"));
                        }
                        assertRestored(spare, object.getValue(), Optional.ofNullable(offsets.get(key)));
                    }
                }
                for (var key : others) {
                    try (var _ = damage.to(spare.store().resolve(key))) {
                        assertNamed(
                                spare,
                                key,
                                damage,
                                others.stream()
                                        .filter(one -> one.contains("/checkpoints/"))
                                        .toList());
                        assertRestored(spare, "orders", Optional.empty());
                    }
                }
            }
        }
    }

    private static void assertNamed(ArchivingNode spare, String key, Damage damage, List<String> checkpoints) {
        if (damage != Damage.REMOVED) {
            assertSays(key, spare.verify(checkpoints.contains(key) ? 1 : 0, "--from shop"));
        } else if (key.equals(checkpoints.getLast())) {
            // No object names the newest checkpoint, so only the time of the backup shows its loss.
            var millis = checkpoints.get(checkpoints.size() - 2).split("-", -1)[1];
            assertSays("as of " + Instant.ofEpochMilli(Long.parseLong(millis)), spare.verify(0, "--from shop"));
        } else {
            assertSays(
                    key.replaceFirst("broker-.*", ""), spare.verify(key.endsWith("/cluster") ? 1 : 0, "--from shop"));
        }
    }

    private void assertRestored(ArchivingNode spare, String topic, Optional<Long> lost) {
        var name = topic + ++restores;
        var restore = "archive restore " + topic + " --from shop --yes --as " + name;
        var expected = new TreeMap<>(Objects.requireNonNull(written.get(topic)));
        lost.ifPresent(expected::remove);
        var output = lost.isEmpty() ? spare.run(0, restore) : spare.run(1, restore + " --accept-loss");
        assertEquals(expected, spare.records(name), output);
    }
}
