package io.weirlog.server.restore;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.common.ArchiveHead;
import io.weirlog.common.BrokerId;
import io.weirlog.common.LeaderEpoch;
import io.weirlog.common.Offset;
import io.weirlog.common.TopicId;
import io.weirlog.log.EmptyBatch;
import io.weirlog.log.LogSlice;
import io.weirlog.log.OffsetRange;
import io.weirlog.log.archive.ArchiveKey;
import io.weirlog.log.archive.ArchivedObject;
import io.weirlog.log.archive.ObjectWriter;
import io.weirlog.log.fault.FaultyStore;
import io.weirlog.log.store.ObjectStore;
import io.weirlog.log.store.StoreException;
import io.weirlog.metadata.image.PartitionImage;
import io.weirlog.metadata.image.TopicImage;
import io.weirlog.record.BatchFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class PartitionCheckTest {
    private static final TopicId ID = new TopicId(new UUID(1, 1));
    private static final String FOLDER = ArchiveKey.partitionFolder("c", ID, 0);
    private static final LeaderEpoch EPOCH = new LeaderEpoch(0);

    private final FaultyStore store = new FaultyStore();
    private final AtomicLong keys = new AtomicLong();

    /// Stores an object with one block for each offset.
    private ArchivedObject put(long version, long start, long end) throws Exception {
        try (var writer = new ObjectWriter(new Offset(start), 1)) {
            for (long at = start; at < end; at++) {
                writer.append(LogSlice.ofCopy(EmptyBatch.of(at, at + 1, EPOCH), new Offset(at), new Offset(at + 1)));
            }
            var object = writer.finish(new Offset(end), List.of())
                    .describe(new ArchiveKey(version, start, ArchiveKey.Kind.RECORDS).in(FOLDER));
            store.put(object.key(), new ObjectStore.Body(object.sizeBytes(), writer::open));
            return object;
        }
    }

    private static TopicImage topic(Map<String, String> configs) {
        var brokers = List.of(new BrokerId(1));
        var partition = new PartitionImage(0, brokers, brokers, Optional.of(brokers.getFirst()), EPOCH, 0);
        return new TopicImage("prices", ID, List.of(partition), configs);
    }

    @Test
    void anEarlierBackupIsNotCopiedWhileTheManifestAndAnObjectAreMissing() throws Exception {
        var topic = topic(Map.of("cleanup.policy", "compact"));
        var _ = put(1, 0, 3);
        var current = put(2, 0, 5);
        var lostManifest = new ArchiveKey(2, 0, ArchiveKey.Kind.MANIFEST).in(FOLDER);
        var contents =
                new ArchiveHead.Contents(lostManifest, current.sizeBytes(), 0, current.end(), current.sizeBytes(), 0);
        var head = new ArchiveHead(Offset.ZERO, current.end(), Optional.of(EPOCH), 3, Optional.of(contents));
        assertEquals(
                List.of(current),
                new PartitionCheck(store, topic, 0, head, System.currentTimeMillis()).soundObjects(false));

        store.delete(current.key());
        var check = new PartitionCheck(store, topic, 0, head, System.currentTimeMillis());
        assertTrue(check.hasLosses());
        assertEquals(List.of(), check.soundObjects(false));
    }

    /// Checks a head whose manifest is lost, as a restore does that skips the reading.
    private PartitionCheck rebuilt(Offset start, List<ArchivedObject> objects, boolean isSwept) throws Exception {
        var first = objects.getFirst();
        var lostManifest = new ArchiveKey(4, 0, ArchiveKey.Kind.MANIFEST).in(FOLDER);
        long sizeBytes = objects.stream().mapToLong(ArchivedObject::sizeBytes).sum();
        var contents = new ArchiveHead.Contents(lostManifest, sizeBytes, 0, first.end(), first.sizeBytes(), 0);
        var head = new ArchiveHead(start, objects.getLast().end(), Optional.of(EPOCH), 5, Optional.of(contents));
        var check = new PartitionCheck(store, topic(Map.of()), 0, head, System.currentTimeMillis());
        if (isSwept) {
            check.contestUnproven();
        }
        for (var object : check.suspects()) {
            check.readWhole(object);
        }
        return check;
    }

    private String newKey(ArchiveKey.Kind kind) {
        return new ArchiveKey(5, keys.incrementAndGet(), kind).in(FOLDER);
    }

    @Test
    void aFailureOfTheStoreRepeatsNoFinishedCopy() throws Exception {
        var check = rebuilt(Offset.ZERO, List.of(put(1, 0, 1), put(2, 1, 2), put(3, 2, 3), put(4, 3, 4)), true);
        var puts = new AtomicLong();
        store.inject((call, _) -> {
            boolean fails = call == FaultyStore.Call.PUT && puts.incrementAndGet() % 2 == 0;
            return fails ? FaultyStore.Fault.UNAVAILABLE : FaultyStore.Fault.NONE;
        });
        for (int left = 3; left >= 0; left--) {
            assertThrows(StoreException.class, () -> check.writeRepaired(this::newKey));
            assertEquals(left, check.copiesLeft());
        }

        var _ = check.writeRepaired(this::newKey);
        assertEquals(9, store.objects().size(), "four objects, their copies and the manifest");
    }

    @Test
    void aDamagedBlockOfDeletedRecordsIsNoLossAndIsNotCopied() throws Exception {
        var objects = List.of(put(1, 0, 3), put(2, 3, 4));
        var bytes = store.objects().get(objects.getFirst().key());
        // The search for leader epochs skips the second block.
        Objects.requireNonNull(bytes)[BatchFormat.HEADER_BYTES + 30] ^= 1;

        var check = rebuilt(new Offset(2), objects, true);
        assertFalse(check.hasLosses());

        var repaired = check.writeRepaired(this::newKey);
        objects.forEach(object -> store.objects().remove(object.key()));
        var after = new PartitionCheck(store, topic(Map.of()), 0, repaired, System.currentTimeMillis());
        assertEquals(
                List.of(OffsetRange.of(2, 3), OffsetRange.of(3, 4)),
                after.soundObjects(true).stream().map(ArchivedObject::offsets).toList());
        assertFalse(after.soundObjects(true).stream().anyMatch(ArchivedObject::isGap));
    }

    /// The search for leader epochs begins with the first block, although its records are deleted.
    @Test
    void aDamagedFirstBlockOfDeletedRecordsFailsNoRestoreFromAnotherCluster() throws Exception {
        var objects = List.of(put(1, 0, 3), put(2, 3, 4));
        Objects.requireNonNull(store.objects().get(objects.getFirst().key()))[30] ^= 1;

        var check = rebuilt(new Offset(2), objects, false);
        assertFalse(check.hasLosses());

        var repaired = check.writeRepaired(this::newKey);
        var after = new PartitionCheck(store, topic(Map.of()), 0, repaired, System.currentTimeMillis());
        assertEquals(
                List.of(OffsetRange.of(2, 3), OffsetRange.of(3, 4)),
                after.soundObjects(true).stream().map(ArchivedObject::offsets).toList());
        assertFalse(after.soundObjects(true).stream().anyMatch(ArchivedObject::isGap));
    }

    @Test
    void aDamagedObjectOfARebuiltManifestIsALossAndTheOthersAreCopied() throws Exception {
        var objects = List.of(put(1, 0, 1), put(2, 1, 2), put(3, 2, 3), put(4, 3, 4));
        // The search for leader epochs skips this object.
        Objects.requireNonNull(store.objects().get(objects.get(1).key()))[30] ^= 1;

        var check = rebuilt(Offset.ZERO, objects, true);
        assertTrue(check.hasLosses());

        var repaired = check.writeRepaired(this::newKey);
        objects.forEach(object -> store.objects().remove(object.key()));
        var after = new PartitionCheck(store, topic(Map.of()), 0, repaired, System.currentTimeMillis());
        assertEquals(
                List.of(false, true, false, false),
                after.soundObjects(true).stream().map(ArchivedObject::isGap).toList());
    }
}
