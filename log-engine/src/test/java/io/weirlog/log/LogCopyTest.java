package io.weirlog.log;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.common.LeaderEpoch;
import io.weirlog.common.Offset;
import io.weirlog.common.TopicId;
import io.weirlog.common.TopicPartition;
import io.weirlog.log.fault.FaultyStorage;
import io.weirlog.log.fault.LossMode;
import io.weirlog.log.fault.Operation;
import io.weirlog.record.Compression;
import io.weirlog.record.RecordBatchBuilder;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class LogCopyTest {
    private static final Path SOURCE = Path.of("/a/t-0");
    private static final Path TARGET = Path.of("/b/t-0");
    private static final PartitionIdentity ID =
            new PartitionIdentity("t", new TopicPartition(new TopicId(new UUID(1, 2)), 0));
    private static final LogConfig CONFIG =
            LogConfig.builder().segmentBytes(6_000).compacted(true).build();
    private static final LeaderEpoch EPOCH = new LeaderEpoch(1);

    @Test
    void theCopyHasTheFilesOfALogThatKeptChanging() throws Exception {
        for (int seed = 0; seed < 10; seed++) {
            copyWhileChanging(seed);
        }
    }

    @Test
    @Tag("slow")
    void theSameForManyHistories() throws Exception {
        for (int seed = 10; seed < 300; seed++) {
            copyWhileChanging(seed);
        }
    }

    private static void copyWhileChanging(int seed) throws Exception {
        var random = new Random(seed);
        var disk = FaultyStorage.ofOneThread(seed);
        var memory = new CompactionMemory(1 << 12, 0.75, 3, 4);
        var log = PartitionLog.open(disk, SOURCE, ID, CONFIG);
        var copy = new LogCopy(log, disk, TARGET);
        disk.fileSystemSync(TARGET).orElseThrow().sync();
        for (int step = 0; step < 100; step++) {
            var within = new Offset(random.nextLong(
                    log.logStartOffset().value(), log.logEndOffset().value() + 1));
            switch (random.nextInt(25)) {
                case 0 -> log.cuts().truncateTo(within);
                case 1 -> log.deleteRecordsBefore(within);
                case 2 -> log.compaction().clean(OwnerThread.Step::run, memory, _ -> {}, log.logEndOffset(), 1_000);
                case 3, 4, 5, 6, 7, 8, 9 -> copy.advance(1 + random.nextInt(9_000));
                default -> append(log, random);
            }
        }
        log.close();
        copy.finish();

        var crashed = disk.recoverAs(LossMode.ALL_LOST, seed);
        assertEquals(disk.list(SOURCE), crashed.list(TARGET), "seed " + seed);
        for (var name : disk.list(SOURCE)) {
            assertArrayEquals(
                    disk.content(SOURCE.resolve(name)), crashed.content(TARGET.resolve(name)), name + ", seed " + seed);
        }
    }

    private static void append(PartitionLog log, Random random) throws IOException {
        var value = new byte[1_000];
        random.nextBytes(value);
        var batch = new RecordBatchBuilder(Compression.NONE, 128);
        batch.append(random.nextInt(1_000), new byte[] {(byte) random.nextInt(12)}, value, List.of());
        log.beginEpoch(EPOCH);
        log.append(List.of(batch.build()), EPOCH, 1_000);
    }

    @Test
    void aTargetThatStoresOtherBytesIsNoticed() throws Exception {
        var disk = FaultyStorage.ofOneThread(1);
        try (var log = PartitionLog.open(disk, SOURCE, ID, CONFIG)) {
            append(log, new Random(1));
            var copy = new LogCopy(log, disk, TARGET);
            disk.faults().onBoundary(operation -> {
                if (operation == Operation.SYNC) {
                    assertDoesNotThrow(() -> disk.flipBit(disk.files(TARGET).getFirst(), 999));
                }
            });

            var failure = assertThrows(IOException.class, () -> copy.advance(5_000));

            assertTrue(failure.toString().contains("does not return the bytes"), failure::toString);
        }
    }
}
