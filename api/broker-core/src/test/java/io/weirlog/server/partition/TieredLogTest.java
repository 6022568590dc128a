package io.weirlog.server.partition;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.common.ArchiveHead;
import io.weirlog.common.LeaderEpoch;
import io.weirlog.common.Offset;
import io.weirlog.common.TopicId;
import io.weirlog.common.TopicPartition;
import io.weirlog.log.AbortedTransaction;
import io.weirlog.log.CommittedRead;
import io.weirlog.log.EpochEnd;
import io.weirlog.log.LogConfig;
import io.weirlog.log.LogSlice;
import io.weirlog.log.PartitionIdentity;
import io.weirlog.log.PartitionLog;
import io.weirlog.log.ReadResult;
import io.weirlog.log.archive.Manifest;
import io.weirlog.log.archive.ManifestCodec;
import io.weirlog.log.archive.ObjectWriter;
import io.weirlog.log.cache.ArchiveCache;
import io.weirlog.log.cache.ArchiveReadException;
import io.weirlog.log.cache.CacheConfig;
import io.weirlog.log.cache.NotCachedException;
import io.weirlog.log.fault.FaultyStorage;
import io.weirlog.log.fault.FaultyStore;
import io.weirlog.log.storage.CachedReads;
import io.weirlog.log.storage.ColdReadException;
import io.weirlog.memory.HeapAccount;
import io.weirlog.record.BatchFormat;
import io.weirlog.record.Compression;
import io.weirlog.record.RecordBatchBuilder;
import io.weirlog.replication.partition.PartitionView;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.Supplier;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/// The archive has a record at offset 0, and then a gap up to 20, in epoch 3. The log has offset 20, in epoch 5.
class TieredLogTest {
    private static final TopicPartition ID = new TopicPartition(new TopicId(new UUID(1, 2)), 0);
    private static final LeaderEpoch ARCHIVED = new LeaderEpoch(3);
    private static final LeaderEpoch CURRENT = new LeaderEpoch(5);
    private static final Offset LOCAL_START = new Offset(20);
    private static final Offset END = new Offset(21);
    private static final AbortedTransaction ABORTED = new AbortedTransaction(7, 0, 20, 21);

    private final FaultyStore store = new FaultyStore();

    @AutoClose("shutdownNow")
    private final ScheduledExecutorService timers = Executors.newSingleThreadScheduledExecutor();

    private final FaultyStorage disk = new FaultyStorage(1);
    private final TieredLog log;

    TieredLogTest() throws Exception {
        upload("o", "m");
        var local = PartitionLog.open(disk, Path.of("/data/t-0"), new PartitionIdentity("t", ID), LogConfig.defaults());
        local.cuts().truncateFullyAndStartAt(LOCAL_START);
        local.beginEpoch(CURRENT);
        local.append(List.of(batch(30)), CURRENT, 30);
        var contents = new ArchiveHead.Contents("m", 1, 0, LOCAL_START, 1, 0);
        local.tier()
                .setHead(Optional.of(
                        new ArchiveHead(Offset.ZERO, LOCAL_START, Optional.of(ARCHIVED), 1, Optional.of(contents))));
        var atOnce = new ArchiveCache.Scheduling(Runnable::run, timers, () -> 0);
        log = new TieredLog(
                ID,
                CURRENT,
                local,
                Optional.of(new ArchiveCache(
                        HeapAccount.unlimited(), store, disk, Path.of("/cache"), CacheConfig.of(1), atOnce)));
    }

    private void upload(String objectKey, String manifestKey) throws Exception {
        try (var writer = new ObjectWriter(Offset.ZERO, 100)) {
            writer.append(LogSlice.ofCopy(batch(10), Offset.ZERO, new Offset(1)));
            var object = writer.finish(LOCAL_START, List.of(ABORTED, new AbortedTransaction(8, 1, 2, 0)))
                    .describe(objectKey);
            store.objects().put(objectKey, writer.open().readAllBytes());
            var manifest = Manifest.EMPTY.plus(
                    new Manifest.Entry(object, 0), List.of(new Manifest.EpochStart(ARCHIVED, Offset.ZERO)));
            store.objects().put(manifestKey, ManifestCodec.encode(manifest));
        }
    }

    private static ByteBuffer batch(long millis) {
        var builder = new RecordBatchBuilder(Compression.NONE, 128);
        builder.append(millis, null, new byte[1], List.of());
        return builder.build();
    }

    private static CommittedRead read(TieredLog from, long offset) throws IOException {
        return from.read(new Offset(offset), 1_000, END, IsolationLevel.READ_COMMITTED);
    }

    @Test
    void aNetworkThreadLeavesTheArchivesCacheAlone() {
        Supplier<CommittedRead> archived = () -> {
            try {
                return read(log, 0);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        };
        assertThrows(ColdReadException.class, () -> CachedReads.inMemory(archived));
        assertThrows(ColdReadException.class, () -> CachedReads.inOpenFiles(archived));
    }

    /// KAFKA-15388.
    @Test
    void aGapAtTheArchivesEndLeadsToTheFirstLocalBatch() throws Exception {
        assertThrows(NotCachedException.class, () -> read(log, 1));
        try (var slice =
                assertInstanceOf(ReadResult.Slice.class, read(log, 1).result()).slice()) {
            assertEquals(List.of(LOCAL_START, END), List.of(slice.baseOffset(), slice.nextOffset()));
        }
    }

    /// A small cache may never hold both objects at once.
    @Test
    void aGapBeforeAnotherObjectIsPassedWithoutThatObject() throws Exception {
        assertThrows(NotCachedException.class, () -> read(log, 1));
        var later = new Offset(30);
        var contents = new ArchiveHead.Contents("newer", 2, 0, LOCAL_START, 1, 0);
        log.local().cuts().truncateFullyAndStartAt(later);
        log.local()
                .tier()
                .setHead(Optional.of(
                        new ArchiveHead(Offset.ZERO, later, Optional.of(ARCHIVED), 2, Optional.of(contents))));

        try (var slice =
                assertInstanceOf(ReadResult.Slice.class, read(log, 1).result()).slice()) {
            assertEquals(LOCAL_START, slice.nextOffset());
        }
    }

    /// KAFKA-16780.
    @Test
    void aTransactionThatIsAbortedLaterCostsNoFurtherRequest() throws Exception {
        assertThrows(NotCachedException.class, () -> read(log, 0));
        assertEquals(List.of(ABORTED), read(log, 0).aborted());
        assertEquals(3, store.calls(FaultyStore.Call.GET));
    }

    @Test
    void aReaderAtTheLocalStartNeedsNoStore() throws Exception {
        assertEquals(new EpochEnd(ARCHIVED, LOCAL_START), log.endOffsetForEpoch(ARCHIVED));
        assertEquals(Optional.of(ARCHIVED), log.epochAt(new Offset(19)));
        assertInstanceOf(ReadResult.Slice.class, read(log, 20).result());
        assertEquals(0, store.calls(FaultyStore.Call.GET));
    }

    @Test
    void aFollowerOfAnotherHistoryServesNothing() {
        var view = new PartitionView.Following(CURRENT, END, log.local());
        assertTrue(ReplicaRead.covers(view, 20));

        var tier = log.local().tier();
        var contents = tier.head().orElseThrow().contents();
        tier.setHead(Optional.of(new ArchiveHead(Offset.ZERO, END, Optional.of(CURRENT.next()), 2, contents)));
        assertFalse(ReplicaRead.covers(view, 20));
    }

    @Test
    void theStartIsNeverListedWithALaterEpoch() {
        assertEquals(Optional.empty(), log.listedEpochAt(Offset.ZERO));
        assertThrows(NotCachedException.class, () -> read(log, 0));
        assertEquals(Optional.of(ARCHIVED), log.listedEpochAt(Offset.ZERO));
        assertEquals(Optional.of(CURRENT), log.listedEpochAt(END));
    }

    @Test
    void lagCountsArchivedOffsetsWithoutDownloadingABlock() throws Exception {
        assertEquals(21, Backlog.of(log, 0, END, true).records());
        assertEquals(OptionalLong.of(10), Backlog.of(log, 0, END, true).firstMillis());
        assertEquals(2, store.calls(FaultyStore.Call.GET));
    }

    @Test
    void theArchiveStaysReadableBeforeRecordsThatTheLogHasLost() throws Exception {
        log.local().deleteRecordsBefore(END);
        assertEquals(Offset.ZERO, log.readableStart());
        assertThrows(NotCachedException.class, () -> read(log, 0));
        assertInstanceOf(ReadResult.Slice.class, read(log, 0).result());
        assertEquals(new ReadResult.OutOfRange(END, END), read(log, 20).result());
    }

    @Test
    void searchesByTimeFindTheArchiveBeforeRecordsThatTheLogHasLost() throws Exception {
        log.local().deleteRecordsBefore(END);

        assertThrows(NotCachedException.class, () -> log.findByTimestamp(10, END));
        assertEquals(Offset.ZERO, log.findByTimestamp(10, END).orElseThrow().offset());
        assertThrows(NotCachedException.class, () -> log.findLatest(END));
        assertEquals(Offset.ZERO, log.findLatest(END).orElseThrow().offset());
    }

    @Test
    void readersWaitInARecoveryForRecordsThatALostHistoryHasArchived() throws Exception {
        log.local().deleteRecordsBefore(END);
        log.local().reconfigure(LogConfig.builder().held(true).build());
        assertThrows(ArchiveReadException.class, () -> read(log, 20));
        assertThrows(ArchiveReadException.class, () -> log.findByTimestamp(30, END));
    }

    @Test
    void aBrokerWithoutAStoreNamesTheMissingKey() {
        var without = new TieredLog(ID, CURRENT, log.local(), Optional.empty());
        assertTrue(assertThrows(ArchiveReadException.class, () -> read(without, 0))
                .toString()
                .contains("archive.url"));
    }

    @Test
    void theArchiveServesADamagedBatchUntilItIsRepaired() throws Exception {
        var local = log.local();
        local.cuts().truncateFullyAndStartAt(Offset.ZERO);
        local.beginEpoch(ARCHIVED);
        local.append(Collections.nCopies(21, batch(10)), ARCHIVED, 10);
        disk.flipBit(local.directory().resolve("0".repeat(20) + ".log"), 8L * BatchFormat.MAGIC_AT);

        assertThrows(NotCachedException.class, () -> read(log, 0));
        assertEquals(List.of(ABORTED), read(log, 0).aborted());
    }

    /// The cache has room for one block. Two readers that lost theirs after each prefetch would never advance.
    @Test
    void aPrefetchedBlockStaysForItsReaderWhileAnotherWaitsForRoom() throws Exception {
        upload("o2", "m2");
        var contents = new ArchiveHead.Contents("m2", 1, 0, LOCAL_START, 1, 0);
        var head = new ArchiveHead(Offset.ZERO, LOCAL_START, Optional.of(ARCHIVED), 1, Optional.of(contents));
        var rival = log.cache().orElseThrow().of(new TopicPartition(ID.topicId(), 1), CURRENT, head);
        assertThrows(NotCachedException.class, () -> read(log, 0));
        assertThrows(NotCachedException.class, () -> rival.read(Offset.ZERO, 1, END));

        var wanted = new PartitionRead(ID, 0, Optional.empty(), 1_000, IsolationLevel.READ_COMMITTED, false);
        new ReplicaRead(log, wanted).prefetch(END);

        assertInstanceOf(ReadResult.Slice.class, read(log, 0).result()).slice().close();
        try (var slice = rival.read(Offset.ZERO, 1, END).slice()) {
            assertFalse(slice.isEmpty());
        }
    }
}
