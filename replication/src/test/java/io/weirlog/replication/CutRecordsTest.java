package io.weirlog.replication;

import static io.weirlog.fixture.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.common.BrokerId;
import io.weirlog.common.Offset;
import io.weirlog.log.CompactionMemory;
import io.weirlog.log.LogConfig;
import io.weirlog.log.OwnerThread;
import io.weirlog.log.PartitionIdentity;
import io.weirlog.log.PartitionLog;
import io.weirlog.log.inspect.LogFiles;
import io.weirlog.log.inspect.LogVerifier;
import io.weirlog.record.Compression;
import io.weirlog.record.RecordBatchBuilder;
import io.weirlog.replication.append.Acks;
import io.weirlog.replication.core.CutDetails;
import io.weirlog.replication.directory.HighWatermarkCheckpoint;
import io.weirlog.replication.directory.KeptTails;
import io.weirlog.replication.partition.PartitionView;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// The first broker has records beyond its watermark that the next leader lacks.
class CutRecordsTest extends ThreeBrokers {
    private int commonBytes;

    private byte[] writeTail(int batches, int valueBytes) throws Exception {
        lagMax = Duration.ofMinutes(1);
        start(LogConfig.defaults(), 1);
        appended(ONE);
        awaitSameLogs(ALL, 2);
        commonBytes = segment(ONE).length;
        for (var id : List.of(TWO, THREE)) {
            broker(id).close();
        }
        for (var i = 0; i < batches; i++) {
            var builder = new RecordBatchBuilder(Compression.NONE, 128);
            builder.append(System.currentTimeMillis(), null, new byte[valueBytes], List.of());
            append(ONE, Acks.LEADER, builder).get(20, TimeUnit.SECONDS);
        }
        start(TWO);
        start(THREE);
        return Arrays.copyOfRange(segment(ONE), commonBytes, segment(ONE).length);
    }

    @Test
    void anOrdinaryFailoverKeepsNothing() throws Exception {
        writeTail(1, 10);
        controller().restartWith(List.of(TWO));
        await(() -> segment(ONE).length == commonBytes);
        assertFalse(Files.exists(folder.resolve("1/cut.stray")));
    }

    @Test
    void aDoubtfulTailIsCutOnlyOnceThereIsRoomToKeepIt() throws Exception {
        var tail = writeTail(3, 700_000);
        full.add(ONE);
        electTheSecondAfterAnOutage();
        await(() -> highWatermark(ONE) < 0);
        assertEquals(commonBytes + tail.length, segment(ONE).length);
        assertTrue(broker(ONE).hosted().soundLog(ID).isPresent(), "an election would not see this log");

        full.clear();
        await(() -> segment(ONE).length == commonBytes);
        assertEquals(1, broker(ONE).disks().keptTails().size(), "the copy is reported with the cut");
        broker(ONE).close();
        start(ONE);
        broker(ONE).assignments().quarantineUnexpected(Set.of("orders-0"));
        var kept = broker(ONE).disks().keptTails();
        var directory = kept.getFirst().directory();
        assertEquals(List.of(new KeptTails.Tail(directory, KeptTails.Risk.UNSURE, ID.topicId(), 2, 11)), kept);
        var files = LogFiles.find(directory).getFirst();
        assertEquals(-1, Arrays.mismatch(tail, Files.readAllBytes(files.segmentFile(2, LogFiles.LOG))));
        assertEquals(List.of(), LogVerifier.verify(files, false, _ -> {}));

        broker(ONE).assignments().deleteTopic(ID.topicId());
        await(() -> !Files.exists(directory.getParent()));
    }

    @Test
    void aCompactedLogIsKeptBeforeItStartsOverForAnEmptyLeader() throws Exception {
        start(LogConfig.builder().compacted(true).wasCompacted(true).build(), 1);
        appended(ONE);
        awaitSameLogs(ALL, 2);
        var whole = segment(ONE);
        broker(TWO).close();
        Files.move(folder.resolve("2"), folder.resolve("lost"));
        start(TWO);
        electTheSecondAfterAnOutage();
        await(() -> segment(ONE).length == 0 && !broker(ONE).disks().keptTails().isEmpty());
        var files = LogFiles.find(broker(ONE).disks().keptTails().getFirst().directory())
                .getFirst();
        assertEquals(-1, Arrays.mismatch(whole, Files.readAllBytes(files.segmentFile(0, LogFiles.LOG))));
    }

    @Test
    void aKeyReturnsIfCompactionReplacedItWithARecordThatIsCut() throws Exception {
        var config = LogConfig.builder().compacted(true).wasCompacted(true).build();
        start(config, 1);
        controller().allowUncleanElections();
        appendKeys(1, 2);
        awaitSameLogs(ALL, 4);
        Objects.requireNonNull(brokers.remove(TWO)).close();
        Objects.requireNonNull(brokers.remove(THREE)).close();
        controller().restartWith(List.of(ONE));
        await(() -> broker(ONE).view(ID).orElseThrow() instanceof PartitionView.Leading leading
                && leading.epoch().value() == 1);
        appendKeys(1);
        Objects.requireNonNull(brokers.remove(ONE)).close();
        var identity = new PartitionIdentity("orders", ID);
        try (var log = PartitionLog.open(disk.storage(), folder.resolve("1/orders-0"), identity, config)) {
            log.roll();
            var memory = new CompactionMemory(1 << 20, 0.75, 3, 4);
            log.compaction()
                    .clean(OwnerThread.Step::run, memory, _ -> {}, log.logEndOffset(), System.currentTimeMillis());
        }
        controller().restartWith(List.of(TWO));
        start(TWO);
        start(ONE);
        controller().publish();

        awaitLeader(TWO);
        appended(TWO);
        awaitSameLogs(List.of(ONE, TWO), 6);
    }

    /// The batch also gets two records without a key.
    private void appendKeys(int... keys) throws Exception {
        var builder = new RecordBatchBuilder(Compression.NONE, 128);
        for (int key : keys) {
            builder.append(System.currentTimeMillis(), new byte[] {(byte) key}, new byte[1], List.of());
        }
        append(ONE, Acks.ALL, builder).get(20, TimeUnit.SECONDS);
    }

    /// The third broker is away for two epochs, and misses a tombstone that its leader drops.
    @ParameterizedTest
    @EnumSource
    void aPrefixOfACompactedLogNeedsNoCopy(CutDetails details) throws Exception {
        var config = LogConfig.builder().compacted(true).wasCompacted(true).build();
        start(config, 1);
        controller().limitTo(details);
        appended(ONE);
        awaitSameLogs(ALL, 2);
        Objects.requireNonNull(brokers.remove(THREE)).close();
        controller().restartWith(List.of(ONE));
        await(() -> broker(ONE).view(ID).orElseThrow() instanceof PartitionView.Leading leading
                && leading.epoch().value() == 1);
        appended(ONE);
        broker(ONE).close();
        var identity = new PartitionIdentity("orders", ID);
        try (var log = PartitionLog.open(disk.storage(), folder.resolve("1/orders-0"), identity, config)) {
            log.compaction().deletes().noteUpTo(log.logEndOffset());
        }
        start(ONE);
        start(THREE);
        controller().restartWith(List.of(ONE));

        await(() -> highWatermark(THREE) == 4);
        assertEquals(0, broker(THREE).disks().keptTails().size());
    }

    @Test
    void aTruncationThatFailsHalfwayIsFinishedWhenTheLogIsOpenedAgain() throws Exception {
        var index = divergeInALaterEpoch();
        disk.silence(index);
        controller().restartWith(List.of(TWO));
        disk.awaitAsked();
        disk.failNextRead(index.resolveSibling("00000000000000000000.log"));
        disk.answer();

        awaitSameLogs(List.of(ONE, TWO), 5);
        assertEquals(1, disk.refused());
    }

    @Test
    void theSavedWatermarkIsLoweredBeforeTheEpochsAreCut() throws Exception {
        var index = divergeInALaterEpoch();
        await(() -> savedWatermark() == 4);
        disk.silence(index);
        try {
            controller().restartWith(List.of(TWO));
            disk.awaitAsked();
            assertEquals(2, savedWatermark());
        } finally {
            disk.answer();
        }
        await(() -> savedWatermark() == 5);
    }

    private long savedWatermark() throws IOException {
        return HighWatermarkCheckpoint.read(disk.storage(), folder.resolve("1"))
                .getOrDefault(ID, Offset.ZERO)
                .value();
    }

    /// After two common records the second broker has a batch of three, and the first a batch of two in a later epoch.
    ///
    /// @return a file that the first broker's truncation replaces after the epochs and before the segment
    private Path divergeInALaterEpoch() throws Exception {
        lagMax = Duration.ofMinutes(1);
        start(LogConfig.builder().wasCompacted(true).build(), 1);
        controller().allowUncleanElections();
        controller().restartWith(List.of(TWO, ONE));
        awaitLeader(TWO);
        appended(TWO);
        awaitSameLogs(ALL, 2);
        withoutController.addAll(List.of(TWO, THREE));
        controller().restartWith(List.of(ONE));
        awaitLeader(ONE);
        appended(ONE);
        var longer = new RecordBatchBuilder(Compression.NONE, 128);
        longer.append(System.currentTimeMillis(), null, new byte[1], List.of());
        append(TWO, Acks.LEADER, longer).get(20, TimeUnit.SECONDS);
        withoutController.clear();
        return folder.resolve("1/orders-0/00000000000000000000.index");
    }

    private void awaitLeader(BrokerId id) {
        await(() -> broker(id).view(ID).orElseThrow() instanceof PartitionView.Leading);
    }

    private void electTheSecondAfterAnOutage() {
        withoutController.addAll(ALL);
        controller().restartWith(List.of(THREE));
        withoutController.clear();
        controller().restartWith(List.of(TWO));
    }
}
