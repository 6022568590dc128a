package io.weirlog.log;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.common.Offset;
import io.weirlog.log.fault.FaultyStorage;
import io.weirlog.log.fault.LossMode;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;

/// A journal with one log, on a disk that can crash. Its checkpoints run only when a test says so.
abstract class JournalFixture {
    static final Path FOLDER = Path.of("/data");
    static final Path FILE = FOLDER.resolve(Journal.FILE);
    static final Journal.Options OPTIONS = new Journal.Options(256 << 10, true, 7);
    static final LogConfig CONFIG = LogConfig.builder().segmentIndexBytes(1200).build();

    final ArrayDeque<Runnable> checkpoints = new ArrayDeque<>();
    final List<PartitionLog> failed = new ArrayList<>();
    FaultyStorage disk;
    Journal journal;
    PartitionLog log;

    record Waiter(PartitionLog log, List<PartitionLog> failures) implements SharedSync.Waiter {
        @Override
        public void synced(Offset end) {
            assertEquals(log.logEndOffset(), end);
        }

        @Override
        public void failed(IOException failure) {
            failures.add(log);
        }
    }

    @BeforeEach
    void create() throws IOException {
        disk = CrashRun.newDisk(1);
        journal = Journal.create(disk, FOLDER, OPTIONS, checkpoints::add);
        log = joined("orders-3");
    }

    PartitionLog joined(String name) throws IOException {
        var opened = PartitionLog.open(disk, FOLDER.resolve(name), TestLogs.IDENTITY, CONFIG);
        opened.beginEpoch(TestLogs.EPOCH);
        assertFalse(journaled(List.of(opened), 10), "its key file is not durable yet");
        opened.sync();
        return opened;
    }

    /// Appends a record to each log, and returns whether the journal took all.
    boolean journaled(List<PartitionLog> logs, int valueBytes) throws IOException {
        for (var one : logs) {
            one.append(List.of(TestLogs.batch(1, valueBytes)), TestLogs.EPOCH, TestLogs.NOW);
        }
        return journal.sync(logs.stream().map(one -> new Waiter(one, failed)).toList())
                .isEmpty();
    }

    void journal(int records) throws IOException {
        for (var i = 0; i < records; i++) {
            assertTrue(journaled(List.of(log), 100));
        }
    }

    List<PartitionLog> fill(int count) throws IOException {
        var logs = new ArrayList<>(List.of(log));
        while (logs.size() < count) {
            logs.add(joined("other-" + logs.size()));
        }
        while (journal.hasRoom()) {
            assertTrue(journaled(logs, 100));
        }
        return logs;
    }

    FaultyStorage replayed() throws IOException {
        var left = disk.recoverAs(LossMode.ALL_LOST, 0);
        JournalReplay.run(left, FOLDER, true);
        return left.recoverAs(LossMode.ALL_LOST, 0);
    }

    void assertSurvive(List<PartitionLog> logs) throws IOException {
        var left = replayed();
        assertFalse(left.exists(FILE));
        for (var one : logs) {
            var found = PartitionLog.open(left, one.directory(), TestLogs.IDENTITY, CONFIG);
            assertEquals(CrashRun.read(one), CrashRun.read(found));
            assertEquals(List.of(), found.recovery().foreignFiles());
        }
    }

    long endAfterCrash() throws IOException {
        return CrashRun.open(replayed(), CONFIG).logEndOffset().value();
    }
}
