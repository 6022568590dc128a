package io.weirlog.server.restore;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.common.ArchiveHead;
import io.weirlog.common.BrokerId;
import io.weirlog.common.LeaderEpoch;
import io.weirlog.common.Offset;
import io.weirlog.common.TopicId;
import io.weirlog.log.EmptyBatch;
import io.weirlog.log.LogSlice;
import io.weirlog.log.archive.ArchiveKey;
import io.weirlog.log.archive.ArchivedObject;
import io.weirlog.log.archive.ObjectWriter;
import io.weirlog.log.fault.FaultyStore;
import io.weirlog.log.store.ObjectStore;
import io.weirlog.metadata.image.PartitionImage;
import io.weirlog.metadata.image.TopicImage;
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

    private ArchivedObject put(long version, long start, long end) throws Exception {
        try (var writer = new ObjectWriter(new Offset(start), 100)) {
            writer.append(LogSlice.ofCopy(EmptyBatch.of(start, end, EPOCH), new Offset(start), new Offset(end)));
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

    @Test
    void aDamagedObjectOfARebuiltManifestIsALossAndTheOthersAreCopied() throws Exception {
        var objects = List.of(put(1, 0, 1), put(2, 1, 2), put(3, 2, 3), put(4, 3, 4));
        var first = objects.getFirst();
        var lostManifest = new ArchiveKey(4, 0, ArchiveKey.Kind.MANIFEST).in(FOLDER);
        var contents =
                new ArchiveHead.Contents(lostManifest, 4 * first.sizeBytes(), 0, first.end(), first.sizeBytes(), 0);
        var head = new ArchiveHead(Offset.ZERO, new Offset(4), Optional.of(EPOCH), 5, Optional.of(contents));
        // The search for leader epochs skips this object.
        Objects.requireNonNull(store.objects().get(objects.get(1).key()))[30] ^= 1;

        var check = new PartitionCheck(store, topic(Map.of()), 0, head, System.currentTimeMillis());
        check.distrustRebuilt();
        assertTrue(check.hasLosses());

        var keys = new AtomicLong();
        var repaired = check.writeRepaired(kind -> new ArchiveKey(5, keys.incrementAndGet(), kind).in(FOLDER));
        objects.forEach(object -> store.objects().remove(object.key()));
        var after = new PartitionCheck(store, topic(Map.of()), 0, repaired, System.currentTimeMillis());
        assertEquals(
                List.of(false, true, false, false),
                after.soundObjects(true).stream().map(ArchivedObject::isGap).toList());
    }
}
