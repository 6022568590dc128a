package io.weirlog.log.archive;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.common.ArchiveHead;
import io.weirlog.common.Offset;
import io.weirlog.fixture.Archives;
import io.weirlog.log.fault.FaultyStore;
import io.weirlog.log.store.StoreException;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.lang.management.MemoryUsage;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class StoredObjectsCheckTest {
    private static List<String> lostKeys(StoredArchive archive, ArchiveHead head, ArchiveCheck.Depth depth)
            throws IOException {
        return Archives.losses(archive.store, head, depth).stream()
                .map(Loss::key)
                .toList();
    }

    @Test
    void eachMissingOrDamagedObjectIsNamed() throws Exception {
        var archive = new StoredArchive(8, 3);
        var head = archive.commit();
        var stored = archive.store.objects();
        for (var key : List.copyOf(stored.keySet())) {
            var bytes = Objects.requireNonNull(stored.remove(key));
            for (var depth : ArchiveCheck.Depth.values()) {
                assertEquals(List.of(key), lostKeys(archive, head, depth));
            }
            stored.put(key, Arrays.copyOf(bytes, bytes.length - 1));
            assertEquals(
                    List.of(key),
                    lostKeys(
                            archive,
                            head,
                            key.endsWith(".page") ? ArchiveCheck.Depth.PAGES : ArchiveCheck.Depth.LISTING));
            stored.put(key, bytes);
            for (int at = 0; at < bytes.length; at += 17) {
                bytes[at] ^= 1;
                assertEquals(List.of(key), lostKeys(archive, head, ArchiveCheck.Depth.CONTENT));
                bytes[at] ^= 1;
            }
        }
        assertEquals(List.of(), lostKeys(archive, head, ArchiveCheck.Depth.CONTENT));
    }

    @Test
    void anUncommittedTwinDoesNotHideALoss() throws Exception {
        var archive = new StoredArchive(3, 3);
        var head = archive.commit();
        var _ = archive.put(2, "v");
        archive.store.delete(archive.objects.get(2).key());
        assertEquals(List.of(archive.objects.get(2).key()), lostKeys(archive, head, ArchiveCheck.Depth.LISTING));
    }

    @Test
    void neitherDeletedRecordsNorAFailingStoreAreLosses() throws Exception {
        var archive = new StoredArchive(4, 3);
        var head = archive.commit().from(new Offset(1));
        archive.store.delete(archive.objects.getFirst().key());
        assertEquals(List.of(), lostKeys(archive, head, ArchiveCheck.Depth.LISTING));

        archive.store.inject((_, _) -> FaultyStore.Fault.REFUSED);
        assertThrows(StoreException.class, () -> lostKeys(archive, head, ArchiveCheck.Depth.LISTING));
    }

    @Test
    void theDigestOfAPageDoesNotChange() {
        assertEquals(0x464703a7bfd0b73bL, FolderListing.hash("o", 6));
    }

    @Tag("slow")
    @ParameterizedTest
    @ValueSource(ints = {10_000, 100_000})
    void aListingNeedsOneRequestForEachThousandObjects(int count) throws Exception {
        var archive = new StoredArchive(count, Manifest.PAGE_ENTRIES);
        var head = archive.commit();
        archive.store.listInPagesOf(1000);
        for (var depth : List.of(ArchiveCheck.Depth.PAGES, ArchiveCheck.Depth.LISTING)) {
            int before = requests(archive.store);
            var meter = new HeapMeter(count);
            new ArchiveCheck(archive.store, depth, meter).run(head);
            int requests = requests(archive.store) - before;
            System.out.printf(
                    "%s of %d objects: %d requests, %d KiB of heap held%n",
                    depth, count, requests, meter.heldBytes >> 10);

            assertEquals(0, meter.objectsLeft);
            assertEquals(
                    count / 1000 + 2 + (depth == ArchiveCheck.Depth.PAGES ? count / Manifest.PAGE_ENTRIES : 0),
                    requests);
            assertTrue(meter.heldBytes < 4 << 20, "the check holds " + meter.heldBytes + " bytes");
        }
    }

    private static int requests(FaultyStore store) {
        return store.calls(FaultyStore.Call.LIST) + store.calls(FaultyStore.Call.GET);
    }

    /// Measures at the last object, while the check still holds everything.
    private static final class HeapMeter implements ArchiveCheck.Listener {
        private final long bytesBefore = liveBytes();
        private long objectsLeft;
        private long heldBytes;

        HeapMeter(long objects) {
            objectsLeft = objects;
        }

        @Override
        public void lost(Loss loss) {
            throw new AssertionError(loss);
        }

        @Override
        public void checked(long objects, long bytes) {
            objectsLeft -= objects;
            if (objectsLeft == 0) {
                heldBytes = liveBytes() - bytesBefore;
            }
        }

        private static long liveBytes() {
            ManagementFactory.getMemoryMXBean().gc();
            return ManagementFactory.getMemoryPoolMXBeans().stream()
                    .map(MemoryPoolMXBean::getCollectionUsage)
                    .filter(Objects::nonNull)
                    .mapToLong(MemoryUsage::getUsed)
                    .sum();
        }
    }
}
