package io.weirlog.replication.trash;

import static io.weirlog.replication.trash.TrashedLog.DAY;
import static io.weirlog.replication.trash.TrashedLog.DELETED;
import static io.weirlog.replication.trash.TrashedLog.ID;
import static io.weirlog.replication.trash.TrashedLog.ROOT;
import static io.weirlog.replication.trash.TrashedLog.UNLIMITED;
import static io.weirlog.replication.trash.TrashedLog.offsets;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.log.fault.FaultyStorage;
import io.weirlog.log.fault.Operation;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class TrashEvictionTest {
    private static final Path TRASH = ROOT.resolve("trash");

    private final FaultyStorage disk = FaultyStorage.ofOneThread(1);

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
    void pressureEvictsTheOldest() throws Exception {
        var one = TrashedLog.ofThreeSegments(disk);
        one.fill(1);
        one.follow(DELETED, 0);
        one.deleteLog();
        var bytes = one.trash.bytes(ROOT);

        one.upkeep.evict(0);
        assertEquals(List.of("0-40"), one.held());
        one.upkeep.evict(1);
        assertEquals(List.of("10-40"), one.held());
        one.upkeep.evict(1);
        assertEquals(offsets(20, 40), one.onDisk());
        assertEquals(bytes, one.trash.bytes(ROOT) + one.trash.evictedBytes(ROOT));

        one.upkeep.evict(0, 0);
        assertEquals(List.of(), disk.list(TRASH));
    }
}
