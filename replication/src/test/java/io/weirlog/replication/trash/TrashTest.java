package io.weirlog.replication.trash;

import static io.weirlog.record.TransactionMarker.Outcome.ABORT;
import static io.weirlog.record.TransactionMarker.Outcome.COMMIT;
import static io.weirlog.replication.trash.TrashedLog.DAY;
import static io.weirlog.replication.trash.TrashedLog.DELETED;
import static io.weirlog.replication.trash.TrashedLog.ID;
import static io.weirlog.replication.trash.TrashedLog.ROOT;
import static io.weirlog.replication.trash.TrashedLog.UNLIMITED;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.common.ArchiveHead;
import io.weirlog.common.Offset;
import io.weirlog.log.CorruptLogException;
import io.weirlog.log.TrashReader;
import io.weirlog.log.fault.FaultyStorage;
import io.weirlog.log.fault.LossMode;
import io.weirlog.log.fault.Operation;
import io.weirlog.log.inspect.LogFiles;
import io.weirlog.log.inspect.LogVerifier;
import io.weirlog.log.storage.FileStorage;
import io.weirlog.replication.directory.ForwardingStorage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

class TrashTest {
    private static final Path TRASH = ROOT.resolve("trash");

    private final FaultyStorage disk = FaultyStorage.ofOneThread(1);

    private static List<Long> offsets(long from, long to) {
        return LongStream.range(from, to).boxed().toList();
    }

    @Test
    void deletedRecordsAreKeptAlsoInsideASegmentThatStays() throws Exception {
        var one = TrashedLog.ofThreeSegments(disk);

        one.deleteBefore(15);

        assertEquals(List.of("0-15"), one.held());
        assertEquals(offsets(0, 15), one.read());
        assertEquals(OptionalLong.of(one.nowMillis), one.ranges().getFirst().oldestSegmentMillis());
        assertThrows(TrashReader.NotHeldException.class, () -> one.holdings.read(ID, 15, 20, 1, OptionalLong.empty()));
    }

    @Test
    void eachRangeExpiresAfterItsOwnTimeUnlessARecoveryOrARestoreIsOpen() throws Exception {
        var one = TrashedLog.ofThreeSegments(disk);
        one.deleteBefore(15);
        one.nowMillis += DAY / 2;
        one.deleteBefore(25);
        one.nowMillis += DAY / 2 - 1;
        one.upkeep.expire();
        assertEquals(List.of("0-15", "15-25"), one.held());

        one.nowMillis++;
        one.trash.follow(new TrashPolicy(DAY, true, Map.of(), Set.of(), _ -> UNLIMITED));
        one.upkeep.expire();
        assertEquals(List.of("0-15", "15-25"), one.held());
        one.trash.follow(new TrashPolicy(DAY, false, Map.of(), Set.of(ID.topicId()), _ -> UNLIMITED));
        one.upkeep.expire();
        assertEquals(List.of("0-15", "15-25"), one.held());
        one.follow(UNLIMITED, 0);
        one.upkeep.expire();
        assertEquals(List.of("15-25"), one.held());
        assertEquals(offsets(10, 30), one.onDisk());

        one.nowMillis += DAY / 2;
        one.upkeep.expire();
        assertEquals(List.of(), disk.list(TRASH));
        assertEquals(0, one.trash.bytes(ROOT));
    }

    @Test
    void aClientThatDeletesEachRecordCausesNoMoreWrites() throws Exception {
        var calls = new ArrayList<Integer>();
        for (var topic : List.of(UNLIMITED, new TrashPolicy.Internal())) {
            var own = FaultyStorage.ofOneThread(1);
            var one = TrashedLog.ofThreeSegments(own);
            one.follow(topic, 0);
            one.deleteBefore(1);
            var before = own.faults().boundaries();
            for (var offset = 2; offset < 10; offset++) {
                one.deleteBefore(offset);
            }
            calls.add(own.faults().boundaries() - before);
        }
        assertEquals(calls.get(1), calls.get(0));
    }

    @Test
    void onlySegmentsThatAreOldByTheirTimestampsAndTheirWritesNeedNoTrash(@TempDir Path root) throws Exception {
        var one = new TrashedLog(new FileStorage(), root).open();
        one.follow(new TrashPolicy.Live(OptionalLong.of(7 * DAY), OptionalLong.empty(), false), 0);
        var old = one.nowMillis - 8 * DAY;
        for (var timestamp : List.of(old, old / 1000, one.nowMillis)) {
            one.append(timestamp, -1);
            one.log().roll();
        }
        Files.setLastModifiedTime(root.resolve("orders-0/00000000000000000000.log"), FileTime.fromMillis(old));
        one.nowMillis += 60_000;

        one.deleteBefore(6);

        assertEquals(List.of("2-6"), one.held());
        assertEquals(OptionalLong.of(old / 1000), one.ranges().getFirst().oldestSegmentMillis());
        one.log().close();
    }

    @Test
    void steadyExpiryBySizeNeedsNoTrashAlsoWhereTheLeadersSegmentsEndElsewhere() throws Exception {
        var one = TrashedLog.ofThreeSegments(disk);
        var segmentBytes = one.log().sizeBytes() / 3;
        one.follow(new TrashPolicy.Live(OptionalLong.empty(), OptionalLong.of(segmentBytes), false), 0);
        one.leads = false;

        one.deleteBefore(14);
        assertEquals(List.of(), one.held());

        one.deleteBefore(26);
        assertEquals(List.of("20-26"), one.held());
    }

    @Test
    void localCopiesOfArchivedRecordsNeedNoTrash() throws Exception {
        var one = TrashedLog.ofThreeSegments(disk);
        var contents = new ArchiveHead.Contents("manifest", 1, one.nowMillis, new Offset(20), 1, one.nowMillis);
        one.log()
                .tier()
                .setHead(Optional.of(
                        new ArchiveHead(Offset.ZERO, new Offset(20), Optional.empty(), 1, Optional.of(contents))));

        one.deleteBefore(10);
        one.deleteBefore(24);

        assertEquals(List.of("20-24"), one.held());
    }

    @Test
    void finishedJobsNeedNoTrashButThoseThatAnOperatorDeletesDo() throws Exception {
        var one = TrashedLog.ofThreeSegments(disk);
        one.follow(new TrashPolicy.Live(OptionalLong.empty(), OptionalLong.empty(), true), 0);
        var ended = one.trash.finished(ID, new Offset(4));
        one.deleteBefore(4);
        ended.run();
        one.deleteBefore(12);
        one.trash.finished(ID, new Offset(26));
        one.deleteBefore(26);

        assertEquals(offsets(4, 12), one.read());
    }

    @Test
    void aLogThatStartsOverKeepsNoRecordThatMayBeUncommitted() throws Exception {
        var one = TrashedLog.ofThreeSegments(disk);
        one.deleteBefore(12);

        one.log().cuts().truncateFullyAndStartAt(new Offset(25));

        assertEquals(offsets(0, 12), one.read());
    }

    @ParameterizedTest
    @ValueSource(longs = {25, 30, 40})
    void aLogThatStartsOverKeepsTheDeletedRecordsOfItsFirstSegment(long start) throws Exception {
        var one = TrashedLog.ofThreeSegments(disk);
        one.deleteBefore(Math.min(start, 30));

        one.log().cuts().truncateFullyAndStartAt(new Offset(start));

        assertEquals(offsets(0, Math.min(start, 30)), one.read());
    }

    @ParameterizedTest
    @EnumSource
    void noCrashWhileALogStartsOverLosesADeletedRecord(LossMode mode) throws Exception {
        var one = TrashedLog.ofThreeSegments(disk);
        one.deleteBefore(30);

        for (var crashed : crashesDuring(one, mode, on -> on.log().cuts().truncateFullyAndStartAt(new Offset(30)))) {
            assertEquals(offsets(0, 30), new TrashedLog(crashed, ROOT).open().read());
        }
    }

    @Test
    void aReplicaThatMovesAwayLeavesOnlyItsDeletedRecords() throws Exception {
        var one = TrashedLog.ofThreeSegments(disk);
        one.deleteBefore(15);

        one.deleteLog();

        assertEquals(List.of("trash"), disk.list(ROOT));
        assertEquals(offsets(0, 15), new TrashedLog(disk, ROOT).read());
    }

    @Test
    void rangesContinueOnTheDiskToWhichALogHasMoved() throws Exception {
        var other = Path.of("/other");
        var one = new TrashedLog(disk, ROOT, other).open();
        one.fill(3);
        one.deleteBefore(15);
        one.log().close();
        disk.rename(ROOT.resolve("orders-0"), other.resolve("orders-0"));

        one.open(other).deleteBefore(22);
        one.follow(new TrashPolicy.Internal(), 0);
        one.deleteBefore(28);
        one.log().close();

        assertEquals(
                offsets(0, 22), new TrashedLog(disk, ROOT, other).open(other).read());
        assertEquals(List.of("15-22"), new TrashedLog(disk, other).open().held(), "the first disk was taken out");
    }

    @Test
    void aDeletedTopicStaysAsLongAsTheMetadataKeepIt() throws Exception {
        var one = TrashedLog.ofThreeSegments(disk);
        one.deleteBefore(5);
        one.follow(DELETED, 0);
        one.deleteLog();
        assertEquals(List.of("0-5", "5-30"), one.held());
        assertEquals(offsets(0, 30), one.read());

        one.nowMillis += 2 * DAY;
        one.upkeep.expire();
        assertEquals(List.of("5-30"), one.held());
        var replica = one.holdings.of(ID).orElseThrow().replica().orElseThrow();
        assertEquals(30, replica.highWatermark());
        assertTrue(replica.isFinal());
        assertEquals(Optional.of(TrashedLog.EPOCH), replica.extent().lastEpoch());

        one.follow(new TrashPolicy.Erased(), 0);
        assertTrue(one.upkeep.isErasing(_ -> true));
        assertEquals(Optional.empty(), one.holdings.of(ID));
        one.upkeep.expire();
        assertFalse(one.upkeep.isErasing(_ -> true));
        assertEquals(List.of(), disk.list(TRASH));
    }

    @Test
    void metadataThatDoNotKnowATopicEraseNothingForADay() throws Exception {
        var one = TrashedLog.ofThreeSegments(disk);
        one.follow(DELETED, 0);
        one.deleteLog();

        one.trash.follow(new TrashPolicy(0, false, Map.of(), Set.of(), _ -> new TrashPolicy.Unknown()));
        one.upkeep.expire();
        assertEquals(List.of("0-30"), one.held());

        one.nowMillis += DAY;
        one.upkeep.expire();
        assertEquals(List.of(), disk.list(TRASH));
    }

    @Test
    void onlyCommittedTransactionsAreReadWhereverTheirMarkersLie() throws Exception {
        var one = new TrashedLog(disk, ROOT).open();
        for (var producer = 1; producer <= 4; producer++) {
            one.append(one.nowMillis, producer);
        }
        one.end(1, ABORT);
        one.log().roll();
        one.append(one.nowMillis, -1);
        one.end(2, COMMIT);
        one.end(3, ABORT);

        one.deleteBefore(11);
        assertThrows(TrashReader.UndecidedException.class, one::read, "producer 4 may still commit");

        one.follow(DELETED, 0);
        one.deleteLog();
        assertEquals(List.of(2L, 3L, 9L, 10L), one.read());
        var beforeTheCommit = one.holdings.read(ID, 0, 8, 1 << 20, OptionalLong.of(11));
        assertEquals(List.of(), beforeTheCommit.batches());
    }

    @Test
    void deletedRecordsOfAnOpenTransactionAreReadOnceItHasEnded() throws Exception {
        var one = new TrashedLog(disk, ROOT).open();
        one.append(one.nowMillis, 1);
        one.append(one.nowMillis, 2);
        one.log().roll();
        one.deleteBefore(4);
        one.end(1, ABORT);
        assertThrows(TrashReader.UndecidedException.class, one::read);

        one.end(2, COMMIT);

        assertEquals(offsets(2, 4), one.read());
    }

    @Test
    void compactionKeepsTheMarkerOfATransactionInTheTrash() throws Exception {
        var one = new TrashedLog(disk, ROOT);
        one.config.compacted(true);
        one.open().append(one.nowMillis, 1);
        one.log().roll();
        one.end(1, ABORT);
        one.deleteBefore(2);

        for (var days = 0; days < 6; days += 2) {
            one.append(one.nowMillis, 1);
            one.end(1, COMMIT);
            one.log().roll();
            one.compactAt(one.nowMillis + days * DAY);
        }

        assertEquals(List.of("0-2"), one.held());
        assertEquals(List.of(), one.read());
    }

    @Test
    void aFollowerKeepsWrongTimestampsInAnOldSegmentThatStays() throws Exception {
        var hour = DAY / 24;
        var one = new TrashedLog(
                        new ForwardingStorage(disk) {
                            @Override
                            public OptionalLong createdMillis(Path file) {
                                return OptionalLong.of(System.currentTimeMillis() - 2 * hour);
                            }
                        },
                        ROOT)
                .open();
        one.follow(new TrashPolicy.Live(OptionalLong.of(hour), OptionalLong.empty(), false), 0);
        one.leads = false;
        one.append(one.nowMillis - 3 * hour / 2, -1);
        one.append(one.nowMillis - hour, -1);
        one.append(one.nowMillis / 1000, -1);

        one.deleteBefore(2);
        one.deleteBefore(6);

        assertEquals(List.of("2-6"), one.held());
    }

    @Test
    void steadyExpiryNeedsNoTrashOnAFollowerThatHasJustCopiedTheLog(@TempDir Path root) throws Exception {
        var one = new TrashedLog(new FileStorage(), root).open();
        one.follow(new TrashPolicy.Live(OptionalLong.of(7 * DAY), OptionalLong.empty(), false), 0);
        one.leads = false;
        one.append(one.nowMillis - 8 * DAY, -1);
        one.append(one.nowMillis - 7 * DAY, -1);
        one.log().roll();
        one.append(one.nowMillis - 30 * DAY, -1);

        one.deleteBefore(4);
        assertEquals(List.of(), one.held());

        one.deleteBefore(6);
        assertEquals(List.of("4-6"), one.held(), "these have arrived expired");
        one.log().close();
    }

    @Test
    void aReplicaThatReturnsKeepsWhatItsFormerLogHasLeft() throws Exception {
        var one = TrashedLog.ofThreeSegments(disk);
        one.deleteBefore(15);
        one.deleteLog();

        one.open().log().cuts().truncateFullyAndStartAt(new Offset(15));

        assertEquals(offsets(0, 15), one.read());
    }

    @Test
    void aWriteThatFindsTheDiskFullEvictsAndIsRepeated() throws Exception {
        var one = TrashedLog.ofThreeSegments(disk);
        one.deleteBefore(20);
        disk.faults().limitGrowth(30);
        disk.faults().onBoundary(next -> {
            if (next == Operation.DELETE) {
                disk.faults().limitGrowth(1 << 20);
            }
        });

        one.append(one.nowMillis, -1);

        assertEquals(offsets(20, 32), one.onDisk());
        one.deleteBefore(32);
        assertEquals(offsets(20, 32), one.read());
        disk.faults().onBoundary(_ -> {});
        disk.faults().limitGrowth(0);
        assertThrows(IOException.class, () -> one.append(one.nowMillis, -1), "an empty trash cannot help");
    }

    @Test
    void filesThatCannotBeDeletedDoNotCountAsFree() throws Exception {
        var one = TrashedLog.ofThreeSegments(disk);
        one.deleteBefore(20);
        disk.faults().failNth(Operation.DELETE, 1);

        one.upkeep.evict(1);
        assertEquals(0, one.trash.bytesOnDiskOf(ROOT));

        one.upkeep.expire();
        assertEquals(List.of("10-20"), one.held());
        assertTrue(one.trash.bytesOnDiskOf(ROOT) > 0);
    }

    @Test
    void anUnchangedTrashIsNotExaminedUntilSomethingIsDue() throws Exception {
        var one = TrashedLog.ofThreeSegments(disk);
        one.deleteBefore(20);
        var lookups = new AtomicInteger();
        one.trash.follow(new TrashPolicy(DAY, false, Map.of(), Set.of(), _ -> {
            lookups.incrementAndGet();
            return UNLIMITED;
        }));
        one.upkeep.expire();
        lookups.set(0);

        one.nowMillis += DAY - 1;
        one.upkeep.expire();
        assertEquals(0, lookups.get());

        one.nowMillis++;
        one.upkeep.expire();
        assertEquals(List.of(), disk.list(TRASH));
    }

    @Test
    void aDamagedOrShortenedSegmentFailsTheRead() throws Exception {
        var one = TrashedLog.ofThreeSegments(disk);
        one.deleteBefore(20);
        var files = disk.files(TRASH).stream()
                .filter(file -> file.toString().endsWith(".segment"))
                .toList();
        disk.flipBit(files.get(0), 8 * 70);
        try (var out = disk.openForWrite(files.get(1))) {
            out.truncate(out.sizeBytes() / 5 * 4);
        }
        var restarted = new TrashedLog(disk, ROOT);

        for (var from : List.of(0, 10)) {
            assertThrows(
                    CorruptLogException.class,
                    () -> restarted.holdings.read(ID, from, from + 10, 1 << 20, OptionalLong.empty()));
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"CREATE_DIRECTORY", "SYNC_DIRECTORY", "RENAME"})
    void aTrashThatFailsDoesNotFailTheDeletion(Operation operation) throws Exception {
        var one = TrashedLog.ofThreeSegments(disk);
        // The log's own files are renamed first: its start, and its epochs.
        disk.faults().failNth(operation, operation == Operation.RENAME ? 3 : 1);

        one.deleteBefore(10);

        assertTrue(disk.faults().hasFailed(operation));
        assertEquals(List.of(), one.held());
        assertEquals(new Offset(10), one.log().logStartOffset());
        one.append(one.nowMillis, -1);
        one.follow(DELETED, 0);
        disk.faults().failNth(Operation.RENAME, 1);
        one.deleteLog();
        assertEquals(List.of(), one.onDisk());
    }

    @Test
    void pressureEvictsWhatARestoreHasReadAndThenTheOldest() throws Exception {
        var one = TrashedLog.ofThreeSegments(disk);
        one.fill(1);
        one.follow(DELETED, 0);
        one.deleteLog();
        var bytes = one.trash.bytes(ROOT);

        one.upkeep.evict(0);
        assertEquals(List.of("0-40"), one.held());
        one.upkeep.evict(1);
        assertEquals(List.of("10-40"), one.held());
        one.holdings.read(ID, 20, 40, 1, OptionalLong.empty());
        one.upkeep.evict(1);
        assertEquals(offsets(20, 40), one.onDisk());
        assertEquals(bytes, one.trash.bytes(ROOT) + one.trash.evictedBytes(ROOT));

        one.upkeep.evict(0, 0);
        assertEquals(List.of(), disk.list(TRASH));
    }

    @Test
    void erasedRecordsLeaveAllFilesAndLaterOnesStayInTheTrash() throws Exception {
        var one = TrashedLog.ofThreeSegments(disk);
        one.deleteBefore(27);

        for (var before : List.of(13, 23, 27)) {
            one.follow(UNLIMITED, before);
            assertFalse(one.log().erasure().isDone(new Offset(before)));
            one.erase(before);

            assertTrue(one.log().erasure().isDone(new Offset(before)));
            assertFalse(one.upkeep.isErasing(_ -> true));
            assertEquals(offsets(before, 30), one.onDisk());
            assertEquals(offsets(before, 27), one.read());
        }
    }

    @Test
    void anErasedLogPassesTheOfflineCheck(@TempDir Path root) throws Exception {
        var one = new TrashedLog(new FileStorage(), root).open();
        one.fill(2);
        one.deleteBefore(15);
        one.follow(UNLIMITED, 13);
        one.erase(13);
        one.log().close();

        var logs = LogFiles.find(root);

        assertEquals(
                List.of(one.log().directory()),
                logs.stream().map(LogFiles::directory).toList());
        assertEquals(List.of(), LogVerifier.verify(logs.getFirst(), false, _ -> {}));
    }

    @Test
    void erasingNeverTouchesRecordsThatReadersCanSee() throws Exception {
        var one = TrashedLog.ofThreeSegments(disk);
        one.deleteBefore(4);
        one.follow(UNLIMITED, 20);

        one.erase(20);

        assertEquals(offsets(4, 30), one.onDisk());
        assertFalse(one.log().erasure().isDone(new Offset(20)));
    }

    private interface Step {
        void run(TrashedLog on) throws Exception;
    }

    /// Returns what a crash leaves before each call of the step, and after its end.
    private List<FaultyStorage> crashesDuring(TrashedLog one, LossMode mode, Step step) throws Exception {
        var left = new ArrayList<FaultyStorage>();
        disk.faults().onBoundary(_ -> left.add(disk.recoverAs(mode, left.size())));
        step.run(one);
        left.add(disk.recoverAs(mode, 0));
        return left;
    }

    @ParameterizedTest
    @EnumSource
    void noCrashDuringADeletionOfRecordsLosesOne(LossMode mode) throws Exception {
        var one = TrashedLog.ofThreeSegments(disk);

        for (var crashed : crashesDuring(one, mode, on -> on.deleteBefore(25))) {
            var restarted = new TrashedLog(crashed, ROOT).open();

            assertEquals(offsets(0, restarted.log().logStartOffset().value()), restarted.read());
            assertEquals(new Offset(30), restarted.log().logEndOffset());
        }
    }

    @ParameterizedTest
    @EnumSource
    void noCrashDuringTheDeletionOfATopicLosesASyncedRecord(LossMode mode) throws Exception {
        var one = TrashedLog.ofThreeSegments(disk);
        one.append(one.nowMillis, -1);
        one.follow(DELETED, 0);

        for (var crashed : crashesDuring(one, mode, TrashedLog::deleteLog)) {
            var restarted = new TrashedLog(crashed, ROOT);
            restarted.follow(DELETED, 0);
            var directory = ROOT.resolve("orders-0");
            if (crashed.exists(directory)) {
                assertTrue(restarted.trash.keep(directory, TrashedLog.IDENTITY, Trash.Replica.unopened(Offset.ZERO)));
            }

            var read = restarted.read();
            assertEquals(offsets(0, Math.max(30, read.size())), read);
        }
    }

    @ParameterizedTest
    @EnumSource
    void anErasureThatACrashInterruptsIsFinishedAndLosesNoOtherRecord(LossMode mode) throws Exception {
        var one = TrashedLog.ofThreeSegments(disk);
        one.deleteBefore(27);
        one.follow(UNLIMITED, 23);

        for (var crashed : crashesDuring(one, mode, on -> on.erase(23))) {
            var restarted = new TrashedLog(crashed, ROOT);
            restarted.follow(UNLIMITED, 23);
            restarted.open().erase(23);

            assertEquals(offsets(23, 30), restarted.onDisk());
            assertEquals(offsets(23, 27), restarted.read());
            assertEquals(new Offset(27), restarted.log().logStartOffset());
            assertEquals(new Offset(30), restarted.log().logEndOffset());
        }
    }
}
