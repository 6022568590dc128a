package io.weirlog.log;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.weirlog.common.Offset;
import io.weirlog.log.fault.FaultyStorage;
import io.weirlog.log.fault.LossMode;
import io.weirlog.log.storage.SmallFiles;
import io.weirlog.record.Compression;
import io.weirlog.record.RecordBatchBuilder;
import io.weirlog.record.TransactionMarker;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.LongStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// P3: rebuilt transaction indexes hide exactly the aborted records, whatever compaction, deletion and truncation have
/// left of the batches and the snapshots.
class RebuiltTransactionIndexTest {
    private static final LogConfig CONFIG = LogConfig.builder().compacted(true).build();
    private static final int PRODUCERS = 3;
    /// Longer than markers are kept.
    private static final long STEP_MILLIS = 2 * CONFIG.compaction().deleteRetentionMillis();

    /// A record of a transaction, or its marker.
    private record Written(long offset, long producer, boolean isMarker, boolean aborts) {}

    private final List<Written> history = new ArrayList<>();
    private long nowMillis = TestLogs.NOW;
    private long cleanedEnd;

    static LongStream seeds() {
        return LongStream.range(0, 20);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void theyHideTheAbortedRecordsAndNoOthers(long seed) throws Exception {
        var random = new Random(seed);
        var disk = CrashRun.newDisk(seed);
        try (var log = CrashRun.open(disk, CONFIG)) {
            for (var step = 1; step <= 200; step++) {
                log.beginEpoch(TestLogs.EPOCH);
                act(log, random);
                if (step % 20 == 0) {
                    log.sync();
                    check(damage(disk.recoverAs(LossMode.ALL_KEPT, seed), random));
                }
            }
        }
    }

    private void act(PartitionLog log, Random random) throws Exception {
        var choice = random.nextInt(40);
        var stable = log.lastStableOffset(log.logEndOffset());
        if (choice < 20) {
            write(log, random.nextInt(PRODUCERS), (byte) random.nextInt(12));
        } else if (choice < 31) {
            end(log, random.nextInt(PRODUCERS), random.nextBoolean());
        } else if (choice < 35) {
            log.roll();
        } else if (choice < 38) {
            nowMillis += STEP_MILLIS;
            cleanedEnd = log.logEndOffset().value();
            var memory = new CompactionMemory((8L + random.nextInt(32)) * OffsetMap.SLOT_BYTES, 0.5, 1, 1);
            log.compaction().clean(OwnerThread.Step::run, memory, _ -> {}, stable, nowMillis);
        } else if (choice < 39) {
            log.deleteRecordsBefore(new Offset(random.nextLong(stable.value() + 1)));
        } else {
            var first = Math.max(cleanedEnd, log.logStartOffset().value()) + 1;
            if (first < log.logEndOffset().value()) {
                var end = log.cuts()
                        .truncateTo(new Offset(
                                random.nextLong(first, log.logEndOffset().value())));
                history.removeIf(written -> written.offset() >= end.value());
            }
        }
    }

    private void write(PartitionLog log, long producer, byte key) throws IOException {
        var builder = new RecordBatchBuilder(Compression.NONE, 128);
        var known = log.producers().stream()
                .filter(entry -> entry.producerId() == producer)
                .findAny();
        int sequence = known.flatMap(ProducerTable.Entry::last)
                .map(last -> last.lastSequence() + 1)
                .orElse(0);
        builder.producer(producer, (short) 0, sequence);
        builder.transactional();
        builder.append(nowMillis, new byte[] {key}, new byte[1], List.of());
        history.add(new Written(log.logEndOffset().value(), producer, false, false));
        log.append(List.of(builder.build()), TestLogs.EPOCH, nowMillis);
    }

    private void end(PartitionLog log, long producer, boolean aborts) throws IOException {
        var outcome = aborts ? TransactionMarker.Outcome.ABORT : TransactionMarker.Outcome.COMMIT;
        var marker = new TransactionMarker(producer, (short) 0, outcome, 1);
        history.add(new Written(log.logEndOffset().value(), producer, true, aborts));
        log.append(List.of(marker.encode(nowMillis)), TestLogs.EPOCH, nowMillis);
    }

    /// Gives every segment a wrong checksum, and deletes some snapshots.
    private static FaultyStorage damage(FaultyStorage disk, Random random) throws IOException {
        var text = new StringBuilder("0\n");
        for (var name : disk.list(CrashRun.DIRECTORY)) {
            LogFileNames.baseOffset(name, LogFileNames.LOG).ifPresent(base -> text.append(base + " 1\n"));
            if (name.endsWith(LogFileNames.SNAPSHOT) && random.nextInt(3) == 0) {
                disk.delete(CrashRun.DIRECTORY.resolve(name));
            }
        }
        SmallFiles.replace(disk, CrashRun.DIRECTORY.resolve(LogFileNames.TRANSACTION_CHECKSUMS), text.toString());
        return disk;
    }

    private void check(FaultyStorage disk) throws Exception {
        var isAborted = outcomes();
        try (var log = CrashRun.open(disk, CONFIG)) {
            for (var record : TestLogs.readAll(log)) {
                var offset = record.offset();
                var written = history.stream()
                        .filter(each -> each.offset() == offset)
                        .findAny()
                        .orElseThrow();
                if (isAborted.containsKey(written)) {
                    var hidden = log.abortedTransactions(new Offset(offset), new Offset(offset + 1)).stream()
                            .anyMatch(aborted -> aborted.producerId() == written.producer());
                    assertEquals(isAborted.get(written), hidden, written.toString());
                }
            }
        }
    }

    /// Of each record of a decided transaction, whether it was aborted.
    private Map<Written, Boolean> outcomes() {
        var outcomes = new HashMap<Written, Boolean>();
        var nextMarkers = new HashMap<Long, Written>();
        for (var written : history.reversed()) {
            var marker = nextMarkers.get(written.producer());
            if (written.isMarker()) {
                nextMarkers.put(written.producer(), written);
            } else if (marker != null) {
                outcomes.put(written, marker.aborts());
            }
        }
        return outcomes;
    }
}
