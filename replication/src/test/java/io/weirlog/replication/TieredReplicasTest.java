package io.weirlog.replication;

import static io.weirlog.testing.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.weirlog.common.BrokerId;
import io.weirlog.common.LeaderEpoch;
import io.weirlog.common.Offset;
import io.weirlog.log.LocalRetention;
import io.weirlog.log.LogConfig;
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
import io.weirlog.record.BatchFormat;
import io.weirlog.record.RecordBatch;
import io.weirlog.replication.append.Acks;
import io.weirlog.replication.append.AppendResult;
import io.weirlog.replication.partition.DeletionResult;
import io.weirlog.replication.partition.PartitionView;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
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
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Replicas of a partition whose head the test moves (A2, A5). Segments begin at 0, 6 and 12.
class TieredReplicasTest extends ThreeBrokers {
    private static final int END = 16;
    private static final OptionalLong ALL_BYTES = OptionalLong.empty();

    private void start(OptionalLong localBytes) throws Exception {
        lagMax = Duration.ofSeconds(30);
        var local = new LocalRetention(OptionalLong.empty(), localBytes, false);
        start(
                LogConfig.builder()
                        .segmentBytes(900)
                        .localRetention(Optional.of(local))
                        .build(),
                1);
    }

    /// Only the first batch is of a producer.
    private void write(OptionalLong localBytes) throws Exception {
        start(localBytes);
        assertInstanceOf(AppendResult.Appended.class, append(ONE, 0).get());
        for (var i = 1; i < END / 2; i++) {
            appended(ONE);
        }
        awaitSameLogs(ALL, END);
    }

    private void stop(BrokerId broker) {
        reachable.remove(broker);
        broker(broker).close();
        ALL.forEach(other -> transport(other).cut(broker));
    }

    private PartitionView view(BrokerId broker) {
        return broker(broker).view(ID).orElseThrow();
    }

    private PartitionView.Leading leading(BrokerId broker) {
        await(() -> view(broker) instanceof PartitionView.Leading leading
                && leading.epoch().equals(controller().current().leaderEpoch()));
        return (PartitionView.Leading) view(broker);
    }

    private long localStart(BrokerId broker) {
        return view(broker) instanceof PartitionView.Open open
                ? open.log().logStartOffset().value()
                : -1;
    }

    private void awaitLogs(List<BrokerId> replicas, long start, long end) {
        await(() -> replicas.stream().allMatch(one -> localStart(one) == start && highWatermark(one) == end));
    }

    private Path file(BrokerId broker, long baseOffset) {
        return folder.resolve(broker + "/orders-0/%020d.log".formatted(baseOffset));
    }

    private void damageFirstBatch(BrokerId broker, long baseOffset) throws IOException {
        var bytes = Files.readAllBytes(file(broker, baseOffset));
        bytes[100] ^= 1;
        Files.write(file(broker, baseOffset), bytes);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aWipedReplicaKnowsTheLastFiveBatchesWhetherArchivedOrDeleted(boolean tiered) throws Exception {
        if (tiered) {
            start(OptionalLong.of(0));
        } else {
            start(LogConfig.builder().segmentBytes(900).build(), 1);
        }
        for (var sequence = 0; sequence < END; sequence += 2) {
            assertInstanceOf(AppendResult.Appended.class, append(ONE, sequence).get());
        }
        awaitSameLogs(ALL, END);
        if (tiered) {
            controller().archive(0, 14, 0);
            awaitLogs(ALL, 12, END);
        } else {
            broker(ONE).deleteRecords(ID, Optional.of(new Offset(14))).get();
        }
        stop(THREE);
        Files.move(folder.resolve(THREE.toString()), folder.resolve("wiped"));
        start(THREE);
        controller().restartWith(List.of(ONE, TWO));
        awaitLogs(List.of(THREE), tiered ? 12 : 14, END);

        controller().restartWith(List.of(THREE, ONE, TWO));
        leading(THREE);
        for (var sequence = END - 10; sequence < END; sequence += 2) {
            var retry = assertInstanceOf(
                    AppendResult.Repeated.class, append(THREE, sequence).get());
            assertEquals(Optional.of(new Offset(sequence)), retry.first().map(AppendResult.First::baseOffset));
        }
    }

    /// KAFKA-15695.
    @ParameterizedTest
    @ValueSource(ints = {0, 12})
    void aWipedReplicaCopiesWhatLocalRetentionKeepsAndKnowsEarlierProducers(int start) throws Exception {
        write(start == 0 ? ALL_BYTES : OptionalLong.of(0));
        controller().archive(0, 14, 0);
        awaitLogs(ALL, start, END);
        stop(THREE);
        Files.move(folder.resolve(THREE.toString()), folder.resolve("wiped"));
        start(THREE);
        controller().restartWith(List.of(ONE, TWO));
        awaitLogs(List.of(THREE), start, END);

        controller().restartWith(List.of(THREE, ONE, TWO));

        assertEquals(Offset.ZERO, leading(THREE).start());
        assertInstanceOf(AppendResult.Repeated.class, append(THREE, 0).get());
        assertEquals(END, leading(THREE).log().logEndOffset().value(), "the batch is a duplicate");
        assertInstanceOf(AppendResult.Appended.class, append(THREE, 2).get());
        awaitLogs(List.of(ONE, TWO), start, END + 2);

        controller().dropArchive();
        appended(THREE);
        awaitLogs(ALL, start, END + 4);
    }

    @Test
    @Tag("slow")
    void recordsAreDeletedOnlyAfterTheHeadHasMoved() throws Exception {
        write(ALL_BYTES);
        assertEquals(
                new DeletionResult.Unconfirmed(),
                broker(ONE).deleteRecords(ID, Optional.empty()).get());
        assertEquals(0, localStart(ONE));

        controller().archive(7, 14, 0);

        awaitLogs(ALL, 7, END);
    }

    @Test
    @Tag("slow")
    void aNewHeadFreesTheDisksAndClientsKeepTheirStart() throws Exception {
        write(OptionalLong.of(0));
        controller().archive(1, 10, 0);
        awaitLogs(ALL, 6, END);
        controller().archive(1, END, 0);
        awaitLogs(ALL, END, END);

        controller().restartWith(List.of(TWO, ONE, THREE));

        assertEquals(new Offset(1), leading(TWO).start());
        assertEquals(
                new DeletionResult.Begins(new Offset(1)),
                broker(TWO).deleteRecords(ID, Optional.of(Offset.ZERO)).get());
        assertInstanceOf(AppendResult.Appended.class, append(TWO, 2).get());
        awaitLogs(ALL, END, END + 2);
    }

    @Test
    @Tag("slow")
    void aFollowerAppliesAnEarlierHeadOnceItHasCaughtUp() throws Exception {
        write(OptionalLong.of(0));
        stop(THREE);
        controller().restartWith(List.of(ONE, TWO));
        leading(ONE);
        appended(ONE);
        withoutController.add(ONE);
        start(THREE);

        controller().archive(0, END + 2, 1);

        awaitLogs(List.of(THREE), END + 2, END + 2);
    }

    /// Uploads wait for this deletion, so the leader must not answer that the records are gone already.
    @Test
    @Tag("slow")
    void aLeaderThatBeginsAfterItsArchiveAsksTheControllerToCloseTheGap() throws Exception {
        write(OptionalLong.of(0));
        controller().archive(0, 12, 0);
        awaitLogs(ALL, 12, END);
        controller().archive(0, 6, 0);

        assertEquals(
                new DeletionResult.Unconfirmed(),
                broker(ONE).deleteRecords(ID, Optional.of(new Offset(12))).get());
    }

    /// KAFKA-15241. The last leader's log is too short, or has other records.
    @ParameterizedTest
    @ValueSource(ints = {0, 3})
    @Tag("slow")
    void theArchiveWinsAnUncleanElection(int ownBatches) throws Exception {
        write(ALL_BYTES);
        controller().allowUncleanElections();
        reachable.clear();
        ALL.forEach(from -> ALL.forEach(transport(from)::cut));
        leadAlone(THREE, ownBatches);
        leadAlone(ONE, 2);
        controller().archive(0, END + 2, 2);
        reachable.put(THREE, broker(THREE).followers());

        leadAlone(THREE, 1);

        assertEquals(Offset.ZERO, leading(THREE).start());
        assertEquals(END + 2, leading(THREE).epochStart().value());
        awaitLogs(ALL, END + 2, END + 4);
    }

    @Test
    @Tag("slow")
    void aLogThatContradictsTheArchiveWaitsForRoomToBeKept() throws Exception {
        write(ALL_BYTES);
        controller().allowUncleanElections();
        reachable.clear();
        ALL.forEach(from -> ALL.forEach(transport(from)::cut));
        leadAlone(THREE, 3);
        leadAlone(ONE, 2);
        controller().archive(0, END + 2, 2);

        full.add(THREE);
        controller().restartWith(List.of(THREE));
        await(() -> localStart(THREE) != 0);
        assertInstanceOf(PartitionView.Failed.class, view(THREE));

        full.clear();
        assertEquals(END + 2, leading(THREE).epochStart().value());
        await(() -> !broker(THREE).disks().keptTails().isEmpty());
    }

    @ParameterizedTest
    @CsvSource({"false,false", "false,true", "true,false", "true,true"})
    @Tag("slow")
    void aShortLogIsKeptAsideUnlessTheStoreConfirmsIt(boolean leads, boolean isStored) throws Exception {
        write(OptionalLong.of(0));
        stop(THREE);
        leadAlone(ONE, 1);
        controller().archive(0, END + 2, 1);
        awaitLogs(List.of(ONE), END + 2, END + 2);
        start(THREE);
        var questions = new AtomicInteger();
        broker(THREE)
                .guardLocalCopies(
                        (_, wanted, _) -> questions.incrementAndGet() > 3 && isStored ? wanted.to() : wanted.from());

        controller().restartWith(List.of(leads ? THREE : ONE));

        awaitLogs(List.of(THREE), END + 2, END + 2);
        assertEquals(
                isStored ? List.of() : List.of(OffsetRange.of(0, END)),
                broker(THREE).disks().keptTails().stream()
                        .map(tail -> OffsetRange.of(tail.startOffset(), tail.endOffset()))
                        .toList());
    }

    private void leadAlone(BrokerId broker, int batches) throws Exception {
        controller().restartWith(List.of(broker));
        leading(broker);
        for (var i = 0; i < batches; i++) {
            appended(broker);
        }
    }

    @Test
    @Tag("slow")
    void aRestoredPartitionBeginsAtTheEndOfItsArchiveWithAllReplicasInSync() throws Exception {
        withoutController.addAll(ALL);
        start(ALL_BYTES);
        controller().archive(5, 1000, 0);
        withoutController.clear();
        controller().restartWith(ALL);
        awaitLogs(ALL, 1000, 1000);

        for (var broker : ALL) {
            stop(broker);
            start(broker);
        }
        controller().restartWith(ALL);

        assertEquals(new Offset(5), leading(ONE).start());
        appended(ONE);
        awaitLogs(ALL, 1000, 1002);
        assertEquals(2, controller().current().metadata().partitionEpoch(), "no replica has left");
    }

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
        Files.delete(file(ONE, 12).resolveSibling("clean-shutdown"));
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
        Files.delete(file(ONE, 12).resolveSibling("clean-shutdown"));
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
        Files.delete(file(THREE, 12).resolveSibling("clean-shutdown"));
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
        Files.delete(file(ONE, 12).resolveSibling("clean-shutdown"));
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
        Files.delete(file(ONE, 12).resolveSibling("clean-shutdown"));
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
        Files.delete(file(ONE, 12).resolveSibling("clean-shutdown"));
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
}
