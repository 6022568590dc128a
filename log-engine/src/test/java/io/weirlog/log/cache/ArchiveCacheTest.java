package io.weirlog.log.cache;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.common.LeaderEpoch;
import io.weirlog.common.Offset;
import io.weirlog.log.LeasedUnpacking;
import io.weirlog.log.LogSlice;
import io.weirlog.log.archive.Manifest;
import io.weirlog.log.archive.ManifestCodec;
import io.weirlog.log.archive.ObjectWriter;
import io.weirlog.log.fault.FaultyStore.Call;
import io.weirlog.log.fault.FaultyStore.Fault;
import io.weirlog.log.storage.SystemLimitException;
import io.weirlog.memory.HeapAccount;
import io.weirlog.memory.Holder;
import io.weirlog.record.Compression;
import io.weirlog.record.RecordBatch;
import io.weirlog.record.RecordBatchBuilder;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import org.junit.jupiter.api.Test;

class ArchiveCacheTest {
    private static final int ONE_BLOCK = 6_500;
    private static final int PLENTY = 1 << 20;

    private final CachedArchive archive;
    private final Offset end;

    ArchiveCacheTest() throws Exception {
        archive = new CachedArchive(1);
        end = new Offset(archive.end);
    }

    private ArchivedLog log(long bytesMax, int readAheadBlocks) {
        return archive.log(archive.cache(bytesMax, PLENTY, readAheadBlocks), 0);
    }

    private LogSlice read(ArchivedLog log, long from, int maxBytes) throws Exception {
        return archive.awaited(() -> log.read(new Offset(from), maxBytes, end)).slice();
    }

    /// Compares a slice with the batches that were uploaded, closes it, and returns its end.
    private long verified(LogSlice slice, long from) throws IOException {
        try (slice) {
            var expected = ByteBuffer.allocate(slice.length());
            archive.batches.stream()
                    .filter(batch -> batch.nextOffset() > from
                            && batch.baseOffset() < slice.nextOffset().value())
                    .forEach(batch -> expected.put(batch.slice()));
            var found = ByteBuffer.allocate(slice.length());
            slice.copyTo(found);
            assertEquals(expected.flip(), found.flip(), "from " + from);
            assertTrue(slice.nextOffset().value() > from);
            return slice.nextOffset().value();
        }
    }

    private void assertFails(ArchivedLog log, long from, String reason) {
        var failure = assertThrows(ArchiveReadException.class, () -> read(log, from, 1));
        assertTrue(String.valueOf(failure.getMessage()).contains(reason), failure.getMessage());
    }

    @Test
    void randomReadsReturnTheUploadedBatchesWithinAllLimits() throws Exception {
        var random = new Random(2);
        try (var cache = archive.cache(5 * ONE_BLOCK, 8_000, 2)) {
            var log = archive.log(cache, 0);
            for (int i = 0; i < 200; i++) {
                long from = random.nextLong(archive.end);
                int maxBytes = random.nextInt(1 << random.nextInt(14));
                var upTo = new Offset(from + 1 + random.nextInt(100));
                var slice = archive.awaited(() -> log.read(new Offset(from), maxBytes, upTo))
                        .slice();
                long next = verified(slice, from);
                var bases = archive.batches.stream()
                        .filter(batch -> batch.nextOffset() > from && batch.baseOffset() < next)
                        .map(RecordBatch::baseOffset)
                        .toList();
                assertTrue(bases.size() == 1 || slice.length() <= maxBytes);
                assertTrue(bases.stream().allMatch(base -> base < upTo.value()));
                assertTrue(archive.bytesOnDisk() <= 5 * ONE_BLOCK);
            }
        }
        archive.runDownloads();
        assertEquals(0, archive.bytesOnDisk());
        assertEquals(0, archive.disk.faults().openFiles());
    }

    @Test
    void searchesByTimeAgreeWithAScanFromAnyStart() throws Exception {
        var random = new Random(3);
        var unpacking = new LeasedUnpacking(HeapAccount.unlimited().work(), PLENTY);
        var cache = archive.cache(ONE_BLOCK, PLENTY, 0);
        for (long start = 0; start < archive.end - 3; ) {
            var first = new Offset(start);
            var log = archive.log(cache, start);
            var kept = archive.records.stream()
                    .filter(one -> !one.offset().isBefore(first))
                    .toList();
            var latest = kept.stream().reduce((a, b) -> b.timestampMillis() > a.timestampMillis() ? b : a);
            assertEquals(latest, archive.awaited(() -> log.findLatest(end, unpacking)));
            for (long millis :
                    List.of(0L, random.nextLong(7_000), latest.orElseThrow().timestampMillis() + 1)) {
                assertEquals(
                        kept.stream()
                                .filter(one -> one.timestampMillis() >= millis)
                                .findFirst(),
                        archive.awaited(() -> log.findByTimestamp(millis, end, unpacking)));
            }
            start = Math.min(start + random.nextInt(150), latest.get().offset().value()) + 1;
        }
    }

    @Test
    void aFullNodeRefusesASearchByTimeInALargeBatch() throws Exception {
        var large = new RecordBatchBuilder(Compression.ZSTD, 128);
        large.append(1, null, new byte[6 << 20], List.of());
        try (var writer = new ObjectWriter(Offset.ZERO, 6_000)) {
            writer.append(LogSlice.ofCopy(large.build(), Offset.ZERO, new Offset(1)));
            var object = writer.finish(end, List.of()).describe("large");
            archive.store.objects().put(object.key(), writer.open().readAllBytes());
            var manifest = Manifest.EMPTY.plus(
                    new Manifest.Entry(object, 0), List.of(new Manifest.EpochStart(new LeaderEpoch(0), Offset.ZERO)));
            archive.store.objects().put("m", ManifestCodec.encode(manifest));
        }
        var account = new HeapAccount(128 << 20, 100, Runnable::run);
        account.heap().charge(Holder.GROUPS, account.heap().room());
        var unpacking = new LeasedUnpacking(account.work(), 64 << 20);
        var log = log(ONE_BLOCK, 0);
        var failure = assertThrows(
                ArchiveReadException.class, () -> archive.awaited(() -> log.findByTimestamp(0, end, unpacking)));
        assertTrue(SystemLimitException.isCauseOf(failure));
    }

    @Test
    void anEpochWithoutRecordsEndsWithItsPredecessor() throws Exception {
        var log = log(PLENTY, 0);
        var found = archive.awaited(() -> log.endOffsetForEpoch(new LeaderEpoch(3), end));
        assertEquals(new LeaderEpoch(2), found.epoch());
        assertEquals(
                archive.batches.get(199).nextOffset() + 3, found.endOffset().value());
    }

    @Test
    void readersShareOneRequestForManifestPageFooterAndBlock() throws Exception {
        var log = log(PLENTY, 4);
        for (long from : List.of(0L, 0L, 1L, 2L)) {
            assertThrows(NotCachedException.class, () -> log.read(new Offset(from), 1, end));
        }
        assertEquals(0, archive.store.calls(Call.GET));
        archive.runDownloads();
        verified(log.read(Offset.ZERO, 1, end).slice(), 0);
        archive.runDownloads();
        assertEquals(4, archive.store.calls(Call.GET));
    }

    @Test
    void aSequentialReaderMissesOnlyOnce() throws Exception {
        var log = log(10 * ONE_BLOCK, 2);
        for (long from = verified(read(log, 0, 1), 0);
                from < archive.batches.get(399).nextOffset(); ) {
            from = verified(log.read(new Offset(from), 1_000, end).slice(), from);
            archive.runDownloads();
        }
    }

    @Test
    void readersThatOutnumberTheBlocksTakeTurns() throws Exception {
        var log = log(ONE_BLOCK, 2);
        var positions = new long[3];
        for (int round = 0; round < 200; round++) {
            for (int n = 0; n < 3; n++) {
                long from = Math.max(positions[n], archive.batches.get(100 * n).baseOffset());
                try {
                    if (from < archive.batches.get(100 * n + 99).nextOffset()) {
                        positions[n] =
                                verified(log.read(new Offset(from), 1_000, end).slice(), from);
                    }
                } catch (NotCachedException miss) {
                    archive.runDownloads();
                }
            }
        }
        assertEquals(archive.batches.get(299).nextOffset(), positions[2]);
        // The manifest, two pages, four footers, and each of nine blocks once.
        assertTrue(archive.store.calls(Call.GET) <= 16, archive.store.calls(Call.GET) + " requests");
    }

    /// Slow readers keep the only block for most of a deadline each.
    @Test
    void aReaderKeepsItsPlaceInAQueueThatAdvances() throws Exception {
        var log = log(1, 0);
        var starts = new ArrayList<Offset>();
        for (int n = 0; n < 6; n++) {
            var from = new Offset(archive.batches.get(100 * n).baseOffset());
            assertThrows(NotCachedException.class, () -> log.read(from, PLENTY, end));
            starts.add(from);
        }
        archive.runDownloads();
        var abandoned = starts.removeLast();
        var last = assertThrows(NotCachedException.class, () -> log.read(abandoned, PLENTY, end));
        while (!starts.isEmpty()) {
            var from = starts.removeFirst();
            var slice = log.read(from, PLENTY, end).slice();
            archive.pass(CachedArchive.DEADLINE_MILLIS * 2 / 3);
            starts.forEach(later -> assertThrows(NotCachedException.class, () -> log.read(later, PLENTY, end)));
            verified(slice, from.value());
            archive.runDownloads();
        }
        assertInstanceOf(ArchiveReadException.class, last.download().obstacle());
        verified(read(log, abandoned.value(), 1), abandoned.value());
    }

    @Test
    void anOpenSliceKeepsItsBlock() throws Exception {
        var log = log(1, 0);
        LogSlice shared;
        try (var slice = read(log, 0, PLENTY)) {
            shared = slice.share();
        }
        assertFails(log, 500, "archive.cache.bytes");
        verified(shared, 0);
        archive.pass(CachedArchive.RETRY_MILLIS);
        verified(read(log, 500, 1), 500);
    }

    @Test
    void aFailingStoreIsNamedAndNotFlooded() throws Exception {
        var log = log(ONE_BLOCK, 0);
        archive.store.inject((_, _) -> archive.store.calls(Call.GET) > 3 ? Fault.BROKEN : Fault.NONE);
        assertFails(log, 0, "unavailable");
        int calls = archive.store.calls(Call.GET);
        assertFails(log, 0, "unavailable");
        assertEquals(calls, archive.store.calls(Call.GET));
        assertEquals(0, archive.bytesOnDisk());
        archive.pass(CachedArchive.RETRY_MILLIS);
        archive.store.inject((_, _) -> archive.store.calls(Call.GET) == calls + 1 ? Fault.UNAVAILABLE : Fault.NONE);
        verified(read(log, 0, 1), 0);
    }

    @Test
    void aStoreThatHangsFailsOnlyTheReadersOfUncachedBlocks() throws Exception {
        var log = log(PLENTY, 0);
        verified(read(log, 0, 1), 0);
        assertThrows(NotCachedException.class, () -> log.read(new Offset(500), 1, end));
        archive.pass(CachedArchive.DEADLINE_MILLIS);
        assertFails(log, 500, "does not answer");
        verified(log.read(Offset.ZERO, 1, end).slice(), 0);
        assertEquals(1, archive.downloads.size());
        archive.runDownloads();
        archive.pass(CachedArchive.RETRY_MILLIS);
        verified(read(log, 500, 1), 500);
    }

    @Test
    void aDamagedShortenedOrMissingObjectFailsUntilItIsBack() throws Exception {
        for (var key : List.of("m", "p2", "o0")) {
            var sound = Objects.requireNonNull(archive.store.objects().remove(key));
            var log = log(PLENTY, 0);
            assertFails(log, 0, "missing");
            var flipped = sound.clone();
            flipped[70] ^= 1;
            for (var bad : List.of(Arrays.copyOf(sound, 70), flipped)) {
                archive.store.objects().put(key, bad);
                archive.pass(CachedArchive.RETRY_MILLIS);
                assertFails(log, 0, "an object in the archive");
            }
            archive.store.objects().put(key, sound);
            archive.pass(CachedArchive.RETRY_MILLIS);
            verified(read(log, 0, PLENTY), 0);
        }
    }

    /// KAFKA-15511.
    @Test
    void aDamagedCacheFileIsDownloadedAgain() throws Exception {
        var log = log(PLENTY, 0);
        for (long bit = 0; bit < 6_000 * 8; bit += 1_531) {
            verified(read(log, 0, PLENTY), 0);
            archive.disk.flipBit(archive.disk.files(CachedArchive.DIRECTORY).getFirst(), bit);
            assertThrows(ArchiveReadException.class, () -> read(log, 0, PLENTY));
        }
    }

    @Test
    void aBlockOutlivesAReadThatTimedOut() throws Exception {
        var log = log(PLENTY, 0);
        verified(read(log, 0, PLENTY), 0);
        int calls = archive.store.calls(Call.GET);
        archive.disk.faults().timeOutNextRead();
        var failure = assertThrows(IOException.class, () -> read(log, 0, PLENTY));
        verified(read(log, 0, PLENTY), 0);
        assertEquals(calls, archive.store.calls(Call.GET));
        assertInstanceOf(SystemLimitException.class, failure);
    }

    @Test
    void aFullDiskIsNamedAndEmptiesTheCache() throws Exception {
        var log = log(PLENTY, 0);
        verified(read(log, 0, PLENTY), 0);
        archive.disk.faults().limitGrowth(0);
        assertFails(log, 500, "archive.cache.dir");
        assertEquals(0, archive.bytesOnDisk());
        archive.disk.faults().calm();
        archive.pass(CachedArchive.RETRY_MILLIS);
        verified(read(log, 500, 1), 500);
    }

    @Test
    void aStartDeletesOnlyBlocks() throws Exception {
        verified(read(log(PLENTY, 0), 0, 1), 0);
        archive.disk.openForWrite(CachedArchive.DIRECTORY.resolve("notes")).close();
        var _ = log(PLENTY, 0);
        assertEquals(List.of("notes"), archive.disk.list(CachedArchive.DIRECTORY));
    }
}
