package io.weirlog.replication;

import static io.weirlog.fixture.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.weirlog.common.BrokerId;
import io.weirlog.common.LeaderEpoch;
import io.weirlog.common.Offset;
import io.weirlog.log.LogSlice;
import io.weirlog.log.OffsetRange;
import io.weirlog.log.RepairAnswer;
import io.weirlog.log.archive.Manifest;
import io.weirlog.log.archive.ManifestCodec;
import io.weirlog.log.archive.ObjectWriter;
import io.weirlog.log.cache.ArchiveCache;
import io.weirlog.log.cache.CacheConfig;
import io.weirlog.log.fault.FaultyStorage;
import io.weirlog.log.fault.FaultyStore;
import io.weirlog.memory.HeapAccount;
import io.weirlog.record.BatchFormat;
import io.weirlog.record.RecordBatch;
import io.weirlog.replication.append.Acks;
import io.weirlog.replication.append.AppendResult;
import io.weirlog.replication.partition.PartitionView;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Replicas drop or repair damaged records that the archive has.
class TieredRepairTest extends TieredBrokers {
    @Test
    @Tag("slow")
    void aDamagedFrontStaysUntilTheStoreIsKnownToHaveIt() throws Exception {
        write(ALL_BYTES);
        var asked = new CompletableFuture<Runnable>();
        broker(ONE).guardLocalCopies((_, wanted, confirmed) -> {
            asked.complete(confirmed);
            return wanted.from();
        });
        controller().archive(0, 6, 0);
        for (var broker : ALL) {
            damageFirstBatch(broker, 0);
        }
        broker(ONE).repairs().damaged(ID, OffsetRange.of(0, 6));
        await(asked::isDone);
        // The owner thread has finished the round when it takes this append.
        append(ONE, END).get();
        assertEquals(0, localStart(ONE));

        broker(ONE).guardLocalCopies((_, wanted, _) -> wanted.to());
        asked.join().run();
        await(() -> localStart(ONE) == 6);
    }

    @Test
    void damageThatNoReplicaCanRepairIsDroppedOnlyIfItIsArchived() throws Exception {
        write(ALL_BYTES);
        controller().archive(0, 6, 0);
        for (var broker : ALL) {
            damageFirstBatch(broker, 0);
            damageFirstBatch(broker, 6);
        }

        ALL.forEach(broker -> broker(broker).repairs().damaged(ID, OffsetRange.of(0, 12)));

        awaitLogs(ALL, 6, END);
        await(() -> broker(ONE).repairs().damage(ID).lost().equals(List.of(OffsetRange.of(6, 8))));
        assertEquals(6, localStart(ONE));
        assertEquals(Offset.ZERO, leading(ONE).start());
    }

    @Test
    @Tag("slow")
    void theLastReplicaOpensWithoutItsDamagedArchivedRecords() throws Exception {
        write(ALL_BYTES);
        controller().archive(0, 14, 0);
        ALL.forEach(this::stop);
        forceScan(ONE);
        damageFirstBatch(ONE, 12);
        start(ONE);

        controller().restartWith(List.of(ONE));

        awaitLogs(List.of(ONE), 14, END);
        assertEquals(Offset.ZERO, leading(ONE).start());
    }

    @Test
    @Tag("slow")
    void theLastReplicaRepairsItselfFromTheArchiveAndKeepsItsProducers() throws Exception {
        write(ALL_BYTES);
        controller().archive(0, 14, 0);
        ALL.forEach(this::stop);
        var store = storeWithSegment(ONE, 12, 14);
        forceScan(ONE);
        damageFirstBatch(ONE, 12);
        start(ONE);
        var threads = Executors.newSingleThreadScheduledExecutor();
        try (var cache = cacheOf(store, threads)) {
            broker(ONE).readArchiveThrough(cache);

            controller().restartWith(List.of(ONE));

            assertEquals(Offset.ZERO, leading(ONE).log().logStartOffset());
            assertInstanceOf(AppendResult.Repeated.class, append(ONE, 0).get());
        } finally {
            threads.shutdownNow();
        }
    }

    @Test
    @Tag("slow")
    void aDamagedLogWithAnUncommittedTailIsRepairedFromTheArchiveAndKeepsItsProducers() throws Exception {
        write(OptionalLong.of(0));
        stop(TWO);
        stop(THREE);
        assertInstanceOf(AppendResult.Appended.class, append(ONE, Acks.LEADER).get());
        stop(ONE);
        start(TWO);
        leadAlone(TWO, 1);
        var store = storeWithSegment(TWO, 12, END + 2);
        controller().archive(0, END + 2, 1);
        awaitLogs(List.of(TWO), END + 2, END + 2);
        Files.write(file(ONE, 12), new byte[100]);
        start(ONE);
        var threads = Executors.newSingleThreadScheduledExecutor();
        try (var cache = cacheOf(store, threads)) {
            broker(ONE).readArchiveThrough(cache);

            controller().publish();

            awaitLogs(List.of(ONE), END + 2, END + 2);
            assertEquals(1, broker(ONE).replicationStats().repairedSegments());
            await(() -> controller().current().metadata().inSync().contains(ONE));
            controller().restartWith(List.of(ONE, TWO));
            leading(ONE);
            assertInstanceOf(AppendResult.Repeated.class, append(ONE, 0).get());
        } finally {
            threads.shutdownNow();
        }
    }

    @Test
    @Tag("slow")
    void aLogOfALostHistoryIsNotRepairedFromTheCurrentArchive() throws Exception {
        write(ALL_BYTES);
        controller().archive(0, 6, 0);
        controller().review(Set.of(THREE), Set.of());
        var repairs = broker(THREE).repairs();
        var stats = broker(THREE).replicationStats();
        var threads = Executors.newSingleThreadScheduledExecutor();
        try (var cache = cacheOf(storeWithSegment(ONE, 0, 6), threads)) {
            broker(THREE).readArchiveThrough(cache);
            damageFirstBatch(THREE, 0);

            repairs.damaged(ID, OffsetRange.of(0, 6));

            await(() -> !repairs.damage(ID).lost().isEmpty() || stats.repairedSegments() > 0 || localStart(THREE) > 0);
            // The owner thread has finished the round when it takes this append.
            append(ONE, END).get();
            assertEquals(0, stats.repairedSegments());
            assertEquals(0, localStart(THREE));

            controller().review(Set.of(), Set.of());
            await(() -> stats.repairedSegments() == 1);
        } finally {
            threads.shutdownNow();
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @Tag("slow")
    void aClosedLogOfALostHistoryKeepsWhatOnlyTheCurrentOneHasArchived(boolean othersHaveDeleted) throws Exception {
        write(ALL_BYTES);
        controller().archive(0, 14, 0);
        stop(THREE);
        forceScan(THREE);
        damageFirstBatch(THREE, 12);
        controller().review(Set.of(THREE), Set.of());
        start(THREE);
        var requests = new AtomicInteger();
        RepairAnswer answer =
                othersHaveDeleted ? new RepairAnswer.Deleted(new Offset(14)) : new RepairAnswer.Unavailable();
        transport(THREE).repairs = (_, _) -> {
            requests.incrementAndGet();
            return answer;
        };

        controller().restartWith(List.of(ONE));

        // Each round asks both replicas.
        await(() -> requests.get() > 6 || localStart(THREE) > 0);
        assertInstanceOf(PartitionView.Failed.class, view(THREE));
        assertEquals(List.of(OffsetRange.of(12, 14)), broker(THREE).repairs().skipLost(ID, OffsetRange.of(0, END)));
        await(() -> localStart(THREE) == 0);
    }

    @Test
    @Tag("slow")
    void aClosedLogPrefersItsArchiveToAnotherHistory() throws Exception {
        write(ALL_BYTES);
        controller().archive(0, 14, 0);
        ALL.forEach(this::stop);
        var store = storeWithSegment(ONE, 12, 14);
        forceScan(ONE);
        damageFirstBatch(ONE, 12);
        controller().review(Set.of(TWO, THREE), Set.of());
        start(ONE);
        var hasAsked = new AtomicBoolean();
        transport(ONE).repairs = (_, _) -> {
            hasAsked.set(true);
            return new RepairAnswer.Unavailable();
        };
        var threads = Executors.newSingleThreadScheduledExecutor();
        try (var cache = cacheOf(store, threads)) {
            broker(ONE).readArchiveThrough(cache);

            controller().restartWith(List.of(ONE));

            assertEquals(Offset.ZERO, leading(ONE).log().logStartOffset());
            assertFalse(hasAsked.get());
        } finally {
            threads.shutdownNow();
        }
    }

    @Test
    @Tag("slow")
    void aReplicaWithoutRoomForARepairDeletesTheArchivedSegment() throws Exception {
        write(ALL_BYTES);
        controller().archive(0, 6, 0);
        var threads = Executors.newSingleThreadScheduledExecutor();
        try (var cache = cacheOf(storeWithSegment(ONE, 0, 2), threads)) {
            broker(ONE).readArchiveThrough(cache);
            for (var broker : ALL) {
                damageFirstBatch(broker, 0);
            }
            full.add(ONE);

            broker(ONE).repairs().damaged(ID, OffsetRange.of(0, 2));

            awaitLogs(List.of(ONE), 6, END);
        } finally {
            threads.shutdownNow();
        }
        full.clear();
        ALL.forEach(this::stop);
        forceScan(ONE);
        start(ONE);
        controller().restartWith(List.of(ONE));
        assertEquals(Offset.ZERO, leading(ONE).start());
        assertInstanceOf(AppendResult.Repeated.class, append(ONE, 0).get());
    }

    /// The archive has the first batch as part of a transaction. The logs have it as a backfill leaves it.
    @Test
    @Tag("slow")
    void aRepairDoesNotBringBackATransactionWithoutItsMarker() throws Exception {
        write(ALL_BYTES);
        var bytes = ByteBuffer.wrap(Files.readAllBytes(file(ONE, 0)));
        bytes.putShort(BatchFormat.ATTRIBUTES_AT, (short) BatchFormat.TRANSACTIONAL_BIT);
        RecordBatch.stampCrc(bytes, 0);
        controller().archive(0, 6, 0);
        leadAlone(ONE, 1);
        var threads = Executors.newSingleThreadScheduledExecutor();
        try (var cache = cacheOf(storeWith(bytes, 0, 6), threads)) {
            broker(ONE).readArchiveThrough(cache);
            var mayDownload = new AtomicBoolean();
            broker(ONE).backfillRoom().obey((_, _) -> mayDownload.get());
            for (var broker : ALL) {
                damageFirstBatch(broker, 0);
            }

            broker(ONE).repairs().damaged(ID, OffsetRange.of(0, 2));

            await(() -> localStart(ONE) == 6 || broker(ONE).replicationStats().repairedSegments() > 0);
            mayDownload.set(true);
            await(() -> localStart(ONE) == 0);
            var first = RecordBatch.at(ByteBuffer.wrap(Files.readAllBytes(file(ONE, 0))), 0);
            assertFalse(first.isTransactional());
            assertEquals(2, first.recordCount());
        } finally {
            threads.shutdownNow();
        }
    }

    @Test
    @Tag("slow")
    void aLogThatIsDamagedAtItsOpeningGetsNoTransactionWithoutItsMarker() throws Exception {
        write(ALL_BYTES);
        var bytes = ByteBuffer.wrap(Files.readAllBytes(file(ONE, 12)));
        bytes.putShort(BatchFormat.ATTRIBUTES_AT, (short) BatchFormat.TRANSACTIONAL_BIT);
        RecordBatch.stampProducer(bytes, 0, 99, (short) 0, 0);
        RecordBatch.stampCrc(bytes, 0);
        controller().archive(0, END, 0);
        ALL.forEach(this::stop);
        forceScan(ONE);
        damageFirstBatch(ONE, 12);
        start(ONE);
        var threads = Executors.newSingleThreadScheduledExecutor();
        try (var cache = cacheOf(storeWith(bytes, 12, END), threads)) {
            broker(ONE).readArchiveThrough(cache);
            broker(ONE).backfillRoom().obey((_, _) -> false);

            controller().restartWith(List.of(ONE));

            assertEquals(new Offset(END), leading(ONE).log().lastStableOffset(new Offset(END)));
            assertEquals(Offset.ZERO, leading(ONE).start());
        } finally {
            threads.shutdownNow();
        }
    }

    private static ArchiveCache cacheOf(FaultyStore store, ScheduledExecutorService threads) {
        return new ArchiveCache(
                HeapAccount.unlimited(),
                store,
                new FaultyStorage(1),
                Path.of("/cache"),
                new CacheConfig(1 << 20, 1 << 20, 0, 100, 100, 30_000),
                new ArchiveCache.Scheduling(threads, threads, () -> 0));
    }

    private FaultyStore storeWithSegment(BrokerId broker, long baseOffset, long endOffset) throws Exception {
        return storeWith(ByteBuffer.wrap(Files.readAllBytes(file(broker, baseOffset))), baseOffset, endOffset);
    }

    private static FaultyStore storeWith(ByteBuffer bytes, long baseOffset, long endOffset) throws Exception {
        var store = new FaultyStore();
        var epochs = new TreeMap<Integer, Manifest.EpochStart>();
        try (var writer = new ObjectWriter(new Offset(baseOffset), 6_000)) {
            var position = 0;
            for (var start = new Offset(baseOffset); start.value() < endOffset; start = start.plus(2)) {
                var batch = RecordBatch.at(bytes, position);
                position += batch.sizeBytes();
                writer.append(LogSlice.ofCopy(batch.slice(), start, start.plus(2)));
                epochs.putIfAbsent(
                        batch.leaderEpoch(), new Manifest.EpochStart(new LeaderEpoch(batch.leaderEpoch()), start));
            }
            var object = writer.finish(new Offset(endOffset), List.of()).describe("object");
            store.objects().put(object.key(), writer.open().readAllBytes());
            var manifest = Manifest.EMPTY.plus(new Manifest.Entry(object, 0), List.copyOf(epochs.values()));
            store.objects().put("manifest", ManifestCodec.encode(manifest));
        }
        return store;
    }

    private Path file(BrokerId broker, long baseOffset) {
        return folder.resolve(broker + "/orders-0/%020d.log".formatted(baseOffset));
    }

    private void damageFirstBatch(BrokerId broker, long baseOffset) throws IOException {
        var bytes = Files.readAllBytes(file(broker, baseOffset));
        bytes[100] ^= 1;
        Files.write(file(broker, baseOffset), bytes);
    }
}
