package io.weirlog.replication.trash;

import static io.weirlog.replication.trash.TrashedLog.DELETED;
import static io.weirlog.replication.trash.TrashedLog.ID;
import static io.weirlog.replication.trash.TrashedLog.ROOT;
import static io.weirlog.replication.trash.TrashedLog.UNLIMITED;
import static io.weirlog.replication.trash.TrashedLog.offsets;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.weirlog.common.TopicId;
import io.weirlog.common.TopicPartition;
import io.weirlog.log.fault.FaultyStorage;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/// What a restore's copy frees of its source, and what the trash reports as gone.
class CopiesTest {
    private static final TopicId COPY = new TopicId(new UUID(7, 7));

    private final FaultyStorage disk = FaultyStorage.ofOneThread(1);

    @Test
    void aCopyFreesOnlyWhatItHasCommittedAndSyncedAndOnlyForLackOfRoom() throws Exception {
        var one = TrashedLog.ofThreeSegments(disk);
        one.follow(DELETED, 0);
        one.deleteLog();

        copied(one, 30, 30, true);
        new DiskRoom(one.trash).make(ROOT, 1);
        assertEquals(List.of("0-30"), one.held());

        one.trash.copies().useRoom(_ -> 0);
        assertEquals(List.of("0-30"), heldAfter(one, 30, 30, false));
        assertEquals(List.of("0-30"), heldAfter(one, 30, 9, true));
        assertEquals(List.of("10-30"), heldAfter(one, 19, 30, true));
        assertEquals(List.of(), heldAfter(one, 30, 30, true));
        assertEquals(0, one.trash.evictedBytes(ROOT));
    }

    @Test
    void pressureFreesCopiedSegmentsInPlaceOfAnEviction() throws Exception {
        var one = TrashedLog.ofThreeSegments(disk);
        one.deleteBefore(25);
        copied(one, 10, 10, true);

        one.upkeep.evict(1);

        assertEquals(List.of("10-25"), one.held());
        assertEquals(0, one.trash.evictedBytes(ROOT));
    }

    @Test
    void aCopyGoesToTheDiskOfItsSourceOrElseToTheRoomiest() throws Exception {
        var second = Path.of("/second");
        var one = new TrashedLog(disk, ROOT, second).open(second);
        one.fill(2);
        one.follow(DELETED, 0);
        one.deleteLog();
        var copies = one.trash.copies();
        copies.follow(new Copies.Known(Map.of(ID.topicId(), new Copies.Restore(COPY, true)), Map.of()));
        copies.useRoom(root -> root.equals(ROOT) ? 2 : 1);
        var room = new DiskRoom(one.trash);

        assertEquals(2, room.bytesByDisk().size());
        assertEquals(OptionalInt.of(1), room.copyOf(ID).disk());
        assertEquals(
                List.of(10L, 20L),
                room.copyOf(ID).segments().stream().map(DiskRoom.Segment::end).toList());
        assertEquals(0, room.spareDisk());
        assertEquals(Optional.of(second), copies.folderOfCopy(new TopicPartition(COPY, 0)));
        assertEquals(Optional.of(ROOT), copies.folderOfCopy(new TopicPartition(COPY, 1)));
        assertEquals(Optional.empty(), copies.folderOfCopy(ID));
    }

    @Test
    void evictedOffsetsAreKnownAfterARestartAlsoIfTheLogHasRewrittenTheirSegment() throws Exception {
        var one = TrashedLog.ofThreeSegments(disk);
        one.deleteBefore(15);
        one.follow(UNLIMITED, 12);
        one.erase(12);
        assertEquals(offsets(12, 15), one.read());

        one.upkeep.evict(Long.MAX_VALUE);
        one.deleteBefore(18);
        one.log().close();
        var restarted = new TrashedLog(disk, ROOT).open();
        restarted.follow(UNLIMITED, 12);
        restarted.upkeep.expire();

        assertEquals(List.of("15-18"), restarted.held());
        assertEquals(
                List.of("12-15 false"),
                restarted.holdings.of(ID).orElseThrow().evicted().stream()
                        .map(range -> range.start() + "-" + range.end() + " " + range.isRoutine())
                        .toList());
    }

    @Test
    void closingARangeThatAnErasureHasJustRemovedIsNoFailure() throws Exception {
        var one = TrashedLog.ofThreeSegments(disk);
        one.deleteBefore(5);
        var seen = one.trash.items(ID).openRange().orElseThrow();
        one.follow(UNLIMITED, 5);
        one.upkeep.expire();

        one.trash.folder(ROOT).orElseThrow().rename(seen, seen.closedAt(5));

        assertEquals(List.of(), one.trash.items(ID).all());
    }

    private static List<String> heldAfter(TrashedLog one, long watermark, long synced, boolean replacesSource) {
        copied(one, watermark, synced, replacesSource);
        new DiskRoom(one.trash).make(ROOT, 1);
        return one.held();
    }

    private static void copied(TrashedLog one, long watermark, long synced, boolean replacesSource) {
        var restore = new Copies.Restore(COPY, replacesSource);
        one.trash.copies().follow(new Copies.Known(Map.of(ID.topicId(), restore), Map.of()));
        one.trash.copies().useReplicas(_ -> Optional.of(new Copies.Replica(ROOT, watermark, synced)));
    }
}
