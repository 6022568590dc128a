package io.weirlog.log;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.common.Offset;
import io.weirlog.log.fault.FaultyStorage;
import io.weirlog.log.fault.Operation;
import io.weirlog.record.Compression;
import io.weirlog.record.TransactionMarker;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// A step that both reads and writes never takes a read error for a failed write, which would cost the data directory
/// (L6). Each of its reads fails in turn.
class ReadErrorTest {
    private static final LogConfig CONFIG = LogConfig.builder().compacted(true).build();

    enum Step {
        APPEND,
        COMPACTION,
        DELETION,
        TRUNCATION,
        REPAIR
    }

    /// Three segments of three offsets, each with an aborted transaction and a snapshot. No file is open yet.
    private static PartitionLog reopened(FaultyStorage disk) throws Exception {
        var run = new CrashRun(disk, CONFIG, 1);
        run.start();
        for (var i = 0; i < 3; i++) {
            if (i > 0) {
                CrashRun.roll().run(run);
            }
            CrashRun.followTransaction(TransactionMarker.Outcome.ABORT).run(run);
        }
        run.log().close();
        return CrashRun.open(disk, CONFIG);
    }

    private static void run(Step step, PartitionLog log, PartitionLog source) throws Exception {
        switch (step) {
            case APPEND -> {
                log.append(List.of(CompactionTest.batch(Compression.NONE, "a=1")), TestLogs.EPOCH, TestLogs.NOW);
                log.roll();
                log.sync();
            }
            case COMPACTION -> CompactionTest.clean(log, TestLogs.NOW);
            case DELETION -> log.deleteRecordsBefore(new Offset(4));
            case TRUNCATION -> log.cuts().truncateTo(new Offset(5));
            case REPAIR -> LogRepairTest.repair(log.repair(), source);
        }
    }

    @ParameterizedTest
    @EnumSource
    void isNoFailedWrite(Step step) throws Exception {
        var failedWrites = new ArrayList<String>();
        try (var source = reopened(FaultyStorage.ofOneThread(0))) {
            var nth = 0;
            var hasFailed = true;
            while (hasFailed) {
                var disk = FaultyStorage.ofOneThread(++nth);
                try (var log = reopened(disk)) {
                    if (step == Step.REPAIR) {
                        disk.flipBit(LogFileNames.segmentFile(CrashRun.DIRECTORY, 0, LogFileNames.LOG), 600);
                    }
                    disk.faults().failNth(Operation.READ, nth);
                    try {
                        run(step, log, source);
                    } catch (IOException e) {
                        if (log.isPoisoned() && !DamagedLogException.isCauseOf(e)) {
                            failedWrites.add("read " + nth);
                        }
                    }
                    hasFailed = disk.faults().hasFailed(Operation.READ);
                    disk.faults().calm();
                }
            }
            assertTrue(nth > 1, "the step read nothing");
        }
        assertEquals(List.of(), failedWrites);
    }
}
