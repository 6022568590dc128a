package io.weirlog.replication;

import static io.weirlog.fixture.Await.await;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.common.Durability;
import io.weirlog.common.LeaderEpoch;
import io.weirlog.common.Offset;
import io.weirlog.log.CorruptLogException;
import io.weirlog.log.EmptyBatch;
import io.weirlog.log.LogConfig;
import io.weirlog.log.OffsetRange;
import io.weirlog.log.ReadResult;
import io.weirlog.log.RepairAnswer;
import io.weirlog.log.storage.FileStorage;
import io.weirlog.log.storage.SmallFiles;
import io.weirlog.record.BatchFormat;
import io.weirlog.record.Compression;
import io.weirlog.record.RecordBatch;
import io.weirlog.record.RecordBatchBuilder;
import io.weirlog.replication.append.Acks;
import io.weirlog.replication.append.AppendResult;
import io.weirlog.replication.partition.PartitionView;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.file.Files;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Replicas repair damaged segments from each other (L3).
class RepairTest extends DamagedReplicas {
    private ReadResult read(long offset) throws IOException {
        var leading = (PartitionView.Leading) broker(ONE).view(ID).orElseThrow();
        var result = leading.log().read(new Offset(offset), 1 << 20, leading.highWatermark());
        if (result instanceof ReadResult.Slice(var slice)) {
            slice.close();
        }
        return result;
    }

    @Test
    void replicasThatAreDamagedAtDifferentPlacesAllHeal() throws Exception {
        write();
        var old = segment(ONE);
        var active = Files.readAllBytes(file(ONE, ACTIVE));
        flip(ONE, OLD, 0, BatchFormat.LENGTH_AT + 3);
        flip(TWO, OLD, 0, BatchFormat.CRC_AT);
        flip(TWO, OLD, 1, Long.BYTES - 1);
        flip(THREE, OLD, 2, batchBytes - 5);
        flip(ONE, ACTIVE, 1, batchBytes - 5);

        ALL.forEach(broker -> report(broker, OLD));
        report(ONE, ACTIVE);

        awaitRepaired(ONE, 2);
        awaitRepaired(TWO, 1);
        awaitRepaired(THREE, 1);
        appended(ONE);
        awaitSameLogs(ALL, END + 2);
        assertArrayEquals(old, segment(ONE));
        assertArrayEquals(active, Files.readAllBytes(file(ONE, ACTIVE)));
        assertEquals(2L * batchBytes, broker(ONE).replicationStats().repairBytes());
    }

    @Test
    @Tag("slow")
    void aFollowerThatRejectsBatchesMakesItsLeaderRepairThem() throws Exception {
        write();
        var old = segment(ONE);
        flip(ONE, OLD, 1, batchBytes - 5);
        stop(THREE);
        Files.move(file(THREE, OLD).getParent(), folder.resolve("gone"));
        start(THREE);
        controller().restartWith(List.of(ONE, TWO));

        awaitSameLogs(ALL, END);
        assertArrayEquals(old, segment(THREE));
    }

    @Test
    void logsThatCannotBeOpenedRepairEachOther() throws Exception {
        write();
        var active = Files.readAllBytes(file(ONE, ACTIVE));
        ALL.forEach(this::stop);
        for (var broker : ALL) {
            forceScan(broker);
            flip(broker, ACTIVE, broker.equals(ONE) ? 0 : 1, batchBytes - 5);
            start(broker);
        }
        controller().restartWith(List.of(ONE));

        awaitSameLogs(ALL, END);
        for (var broker : ALL) {
            assertArrayEquals(active, Files.readAllBytes(file(broker, ACTIVE)));
            assertEquals(batchBytes, broker(broker).replicationStats().repairBytes());
        }
    }

    @Test
    @Tag("slow")
    void aClosedLogKeepsItsSoundBatchesWhenItsLeaderHasDeletedTheDamagedOnes() throws Exception {
        write();
        stop(TWO);
        stop(THREE);
        broker(ONE).deleteRecords(ID, Optional.of(new Offset(ACTIVE + 2))).get();
        forceScan(TWO);
        flip(TWO, ACTIVE, 0, batchBytes - 5);
        var active = Files.readAllBytes(file(ONE, ACTIVE));
        flip(ONE, ACTIVE, 1, batchBytes - 5);

        start(TWO);
        controller().restartWith(List.of(ONE));

        await(() -> highWatermark(TWO) >= ACTIVE + 2);
        assertFalse(Files.exists(folder.resolve(TWO + "/orders-0.stray")));
        report(ONE, ACTIVE + 2);
        awaitRepaired(ONE, 1);
        assertArrayEquals(active, Files.readAllBytes(file(ONE, ACTIVE)));
    }

    /// As after a deletion by a leader that had been replaced without knowing it.
    @Test
    @Tag("slow")
    void theLastCompleteReplicaDeletesWhatOthersHaveDeletedIfNoElectionWasUnclean() throws Exception {
        write();
        ALL.forEach(this::stop);
        forceScan(ONE);
        flip(ONE, ACTIVE, 0, batchBytes - 5);
        withoutController.addAll(List.of(TWO, THREE));
        start(ONE);
        transport(ONE).repairs = (_, _) -> new RepairAnswer.Deleted(new Offset(END));

        controller().restartWith(List.of(ONE));
        await(() -> broker(ONE).repairs().damage(ID).lost().equals(List.of(OffsetRange.of(ACTIVE, ACTIVE + 2))));
        assertInstanceOf(PartitionView.Failed.class, broker(ONE).view(ID).orElseThrow());
        controller().recordCleanElections();

        await(() -> highWatermark(ONE) == END);
        assertEquals(new ReadResult.OutOfRange(new Offset(ACTIVE + 2), new Offset(END)), read(ACTIVE));
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    @Tag("slow")
    void aLogThatIsReopenedAfterAFullDiskKeepsTheBatchesBehindDamage(int wrongBits) throws Exception {
        // One segment, because closing a segment syncs the log.
        write(LogConfig.builder().durability(Durability.PAGE_CACHE).build());
        batchBytes = segment(ONE).length / (END / 2);
        for (var i = 0; i < wrongBits; i++) {
            flip(THREE, OLD, 1, batchBytes - 5 - i);
        }
        disk.fill(folder.resolve(THREE.toString()));
        appended(ONE);

        disk.makeRoom(folder.resolve(THREE.toString()));

        awaitSameLogs(ALL, END + 2);
        assertEquals(batchBytes, broker(THREE).replicationStats().repairBytes());
    }

    /// As after an unclean election.
    @Test
    @Tag("slow")
    void aWrongBitBelowTheSavedWatermarkIsCutIfTheLeaderLacksItsOffsets() throws Exception {
        write();
        stop(THREE);
        forceScan(THREE);
        Files.delete(file(THREE, ACTIVE).resolveSibling("synced-offset"));
        flip(THREE, ACTIVE, 1, batchBytes - 5);
        start(THREE);
        var requests = new AtomicInteger();
        transport(THREE).repairs = (_, _) -> {
            requests.incrementAndGet();
            return new RepairAnswer.Absent();
        };

        controller().restartWith(List.of(ONE, TWO));

        awaitSameLogs(ALL, END);
        assertTrue(requests.get() > 0, "it asks before it cuts");
        assertTrue(Files.exists(folder.resolve(THREE + "/cut.stray")));
        assertFalse(Files.exists(folder.resolve(THREE + "/orders-0.stray")));
    }

    /// Sound batches then look damaged, and no replica has their offsets in that epoch.
    @Test
    @Tag("slow")
    void aWrongCheckpointOfEpochsIsNotTakenForLostRecords() throws Exception {
        write();
        var old = segment(TWO);
        controller().restartWith(ALL);
        assertTrue(broker(ONE).assignments().awaitOpen(List.of(ID), 20_000));
        appended(ONE);
        stop(TWO);
        var checkpoint = file(TWO, OLD).resolveSibling("leader-epoch-checkpoint");
        assertEquals("0\n2\n0 0\n1 16\n", Files.readString(checkpoint));
        SmallFiles.replace(new FileStorage(), checkpoint, "0\n2\n0 0\n1 12\n");
        start(TWO);
        controller().publish();
        assertTrue(broker(TWO).assignments().awaitOpen(List.of(ID), 20_000));

        report(TWO, ACTIVE);

        await(() -> Files.exists(folder.resolve(TWO + "/orders-0.stray")));
        awaitSameLogs(ALL, END + 2);
        assertArrayEquals(old, segment(TWO));
    }

    @Test
    @Tag("slow")
    void offsetsWithoutAGoodCopyAreNamedAndSkippedOnlyWithConsent() throws Exception {
        write();
        ALL.forEach(broker -> assertDoesNotThrow(() -> flip(broker, OLD, 1, batchBytes - 5)));
        flip(ONE, OLD, 0, batchBytes - 5);
        var lost = List.of(OffsetRange.of(2, 4));

        report(ONE, OLD);

        await(() -> broker(ONE).repairs().damage(ID).lost().equals(lost));
        assertThrows(CorruptLogException.class, () -> read(2));
        assertInstanceOf(ReadResult.Slice.class, read(4));
        appended(ONE);
        assertEquals(List.of(), broker(ONE).repairs().skipLost(ID, OffsetRange.of(0, 3)));

        assertEquals(lost, broker(ONE).repairs().skipLost(ID, OffsetRange.of(0, END)));
        ALL.forEach(broker -> awaitRepaired(broker, 1));
        awaitSameLogs(ALL, END + 2);
        assertEquals(2 * batchBytes + BatchFormat.HEADER_BYTES, segment(ONE).length);
    }

    /// One empty batch replaces the leader's offsets 14 to 17, while the followers are away and end at 16.
    @ParameterizedTest
    @ValueSource(longs = {0, END + 1})
    @Tag("slow")
    void followersThatEndWithinSkippedOffsetsCatchUp(long leaderStart) throws Exception {
        write();
        var kept = Files.readAllBytes(file(TWO, ACTIVE));
        var away = List.of(TWO, THREE);
        away.forEach(this::stop);
        assertInstanceOf(AppendResult.Appended.class, append(ONE, Acks.LEADER).get());
        controller().restartWith(List.of(ONE));
        await(() -> highWatermark(ONE) == END + 2);
        appended(ONE);
        flip(ONE, ACTIVE, 1, batchBytes - 5);
        flip(ONE, ACTIVE, 2, batchBytes - 5);
        report(ONE, ACTIVE + 2);
        await(() -> !broker(ONE).repairs().damage(ID).lost().isEmpty());
        broker(ONE).repairs().skipLost(ID, OffsetRange.of(0, END + 2));
        awaitRepaired(ONE, 1);
        assertEquals(batchBytes + BatchFormat.HEADER_BYTES, Files.size(file(ONE, ACTIVE)));
        broker(ONE).deleteRecords(ID, Optional.of(new Offset(leaderStart))).get();

        for (var follower : away) {
            start(follower);
        }
        controller().restartWith(List.of(ONE));

        await(() -> ALL.stream().allMatch(broker -> highWatermark(broker) == END + 4));
        await(() -> ALL.stream().allMatch(controller().current()::isComplete));
        // After the deletion a follower has no record left, and copies the whole batch.
        var epoch = new LeaderEpoch(RecordBatch.of(ByteBuffer.wrap(kept)).leaderEpoch());
        var expected = new ByteArrayOutputStream();
        expected.write(leaderStart == 0 ? kept : new byte[0]);
        Channels.newChannel(expected).write(EmptyBatch.of(leaderStart == 0 ? END : END - 2, END + 2, epoch));
        expected.write(Files.readAllBytes(file(ONE, END + 2)));
        for (var follower : away) {
            var found = new ByteArrayOutputStream();
            for (var base = ACTIVE; base <= END + 2; base++) {
                found.write(
                        Files.exists(file(follower, base)) ? Files.readAllBytes(file(follower, base)) : new byte[0]);
            }
            assertArrayEquals(expected.toByteArray(), found.toByteArray());
        }
    }

    /// As after the election of a replica that missed the last deletion.
    @Test
    @Tag("slow")
    void aLeaderDeletesTheDamagedRecordsThatTheOtherReplicasHaveDeleted() throws Exception {
        write();
        transport(ONE).repairs = (replica, _) ->
                replica.equals(TWO) ? new RepairAnswer.Deleted(new Offset(10)) : new RepairAnswer.Unavailable();
        flip(ONE, OLD, 1, batchBytes - 5);

        report(ONE, OLD);

        await(() -> broker(ONE).repairs().damage(ID).unanswered().equals(List.of(THREE)));
        assertInstanceOf(ReadResult.Slice.class, read(0), "the silent replica may have a good copy");
        transport(ONE).repairs = (_, _) -> new RepairAnswer.Deleted(new Offset(10));
        awaitRepaired(ONE, 1);
        assertEquals(new ReadResult.OutOfRange(new Offset(4), new Offset(END)), read(0));
    }

    @Test
    @Tag("slow")
    void aRepairWaitsForPeersOfAnOlderVersion() throws Exception {
        write();
        var old = segment(ONE);
        var upgraded = transport(ONE).repairs;
        transport(ONE).repairs = (_, _) -> new RepairAnswer.Declined();
        flip(ONE, OLD, 1, batchBytes - 5);

        report(ONE, OLD);

        await(() -> broker(ONE).repairs().damage(ID).unanswered().equals(List.of(TWO, THREE)));
        appended(ONE);
        transport(ONE).repairs = upgraded;
        awaitRepaired(ONE, 1);
        assertArrayEquals(old, segment(ONE));
    }

    /// The first answer widens the repair, and the next ones of both followers no longer suit it.
    @Test
    @Tag("slow")
    void aLeaderStaysInServiceWhenItsSuppliersDropDeletesMeanwhile() throws Exception {
        write(LogConfig.builder().segmentBytes(900).compacted(true).build());
        var answers = new AtomicInteger();
        var sound = transport(ONE).repairs;
        transport(ONE).repairs = (replica, request) -> answers.incrementAndGet() <= 3
                ? new RepairAnswer.Batches(
                        ByteBuffer.allocate(0), request.range().to(), new Offset(END + answers.get()))
                : sound.apply(replica, request);
        flip(ONE, ACTIVE, 1, batchBytes - 5);

        report(ONE, ACTIVE);

        awaitRepaired(ONE, 1);
        assertEquals(0, controller().current().metadata().partitionEpoch());
    }

    /// A supplier declines while a transaction is open in its log, and is unavailable while its log is closed.
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    @Tag("slow")
    void aCompactedLogIsRepairedFromReplicasThatCannotLeaveAbortedRecordsOut(boolean declines) throws Exception {
        write(LogConfig.builder().compacted(true).build());
        batchBytes = segment(ONE).length / (END / 2);
        var sound = transport(ONE).repairs;
        RepairAnswer refusal = declines ? new RepairAnswer.Declined() : new RepairAnswer.Unavailable();
        transport(ONE).repairs = (replica, request) -> request.mayBeCleaned() ? refusal : sound.apply(replica, request);
        flip(ONE, OLD, 1, batchBytes - 5);

        report(ONE, OLD);

        awaitRepaired(ONE, 1);
        assertEquals(batchBytes, broker(ONE).replicationStats().repairBytes());
    }

    /// `-Dweirlog.repair.mebibytes=2048` scales it.
    @Test
    @Tag("slow")
    void repairingASegmentCopiesAtMostTwo() throws Exception {
        var partitionBytes = Long.getLong("weirlog.repair.mebibytes", 2) << 20;
        var segmentBytes = (int) (partitionBytes / 16);
        var value = new byte[Math.min(512 << 10, segmentBytes / 3)];
        lagMax = Duration.ofSeconds(30);
        start(LogConfig.builder().segmentBytes(segmentBytes).build(), 1);
        for (var bytes = 0L; bytes < partitionBytes; bytes += value.length) {
            var builder = new RecordBatchBuilder(Compression.NONE, value.length + 512);
            builder.append(System.currentTimeMillis(), null, value, List.of());
            assertInstanceOf(
                    AppendResult.Appended.class, append(ONE, Acks.ALL, builder).get());
        }
        var sizeBytes = Files.size(file(ONE, OLD));
        var others = fileKeys();
        Files.write(file(ONE, OLD), new byte[0]);

        report(ONE, OLD);

        awaitRepaired(ONE, 1);
        var fetched = broker(ONE).replicationStats().repairBytes();
        System.out.printf("fetched %d of %d bytes; a segment has %d%n", fetched, partitionBytes, sizeBytes);
        assertEquals(sizeBytes, fetched);
        assertEquals(-1, Files.mismatch(file(ONE, OLD), file(TWO, OLD)));
        others.removeAll(fileKeys());
        assertEquals(1, others.size(), "one file is replaced");
    }

    private List<Object> fileKeys() throws IOException {
        var keys = new ArrayList<>();
        try (var files = Files.newDirectoryStream(file(ONE, OLD).getParent(), "*.log")) {
            for (var file : files) {
                keys.add(Files.readAttributes(file, BasicFileAttributes.class).fileKey());
            }
        }
        return keys;
    }
}
