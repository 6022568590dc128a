package io.weirlog.log;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.common.Offset;
import io.weirlog.log.fault.FaultyStorage;
import io.weirlog.log.fault.LossMode;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// R2: a replica that may be elected is told to start over, and the power fails meanwhile. The new start lies inside
/// its log if it has uncommitted records of an epoch that the leader no longer knows.
@Tag("slow")
class StartOverCrashTest {
    private static final long END = 6;

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, END, END + 10})
    void theLogIsWholeOrBeginsAtItsNewStart(long start) throws Exception {
        var disk = CrashRun.newDisk(1);
        var crashes = new ArrayList<FaultyStorage>();
        try (var log = CrashRun.open(disk, LogConfig.defaults())) {
            log.beginEpoch(TestLogs.EPOCH);
            for (var segment = 0; segment < 3; segment++) {
                log.roll();
                log.append(List.of(TestLogs.batch(2, 1)), TestLogs.EPOCH, TestLogs.NOW);
            }
            log.sync();
            disk.faults().onBoundary(_ -> {
                for (var mode : LossMode.values()) {
                    crashes.add(disk.recoverAs(mode, crashes.size()));
                }
            });
            log.cuts().truncateFullyAndStartAt(new Offset(start));
            disk.faults().onBoundary(_ -> {});
        }
        assertFalse(crashes.isEmpty());
        for (var crashed : crashes) {
            try (var log = CrashRun.open(crashed, LogConfig.defaults())) {
                var first = log.logStartOffset().value();
                var end = log.logEndOffset().value();
                var isWhole = first == 0 && end == END;
                var hasNewStart = first == start && end >= start && end <= Math.max(start, END);
                assertTrue(isWhole || hasNewStart, "the log goes from " + first + " to " + end);
            }
        }
    }
}
