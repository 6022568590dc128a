package io.weirlog.replication.sync;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.common.LeaderEpoch;
import io.weirlog.common.TopicId;
import io.weirlog.common.TopicPartition;
import io.weirlog.log.LogConfig;
import io.weirlog.log.PartitionIdentity;
import io.weirlog.log.PartitionLog;
import io.weirlog.log.fault.FaultyStorage;
import io.weirlog.log.fault.LossMode;
import io.weirlog.log.fault.Operation;
import io.weirlog.log.storage.Storage;
import io.weirlog.record.Compression;
import io.weirlog.record.RecordBatchBuilder;
import io.weirlog.replication.directory.ForwardingStorage;
import io.weirlog.replication.execution.ThreadedExecution;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class DiskShutdownTest {
    private static final int LOGS = 40;
    private static final List<Path> FOLDERS = List.of(Path.of("/a"), Path.of("/b"));
    private static final LeaderEpoch EPOCH = new LeaderEpoch(0);

    private final FaultyStorage disk = new FaultyStorage(0);

    private static PartitionLog open(Storage storage, int number) throws IOException {
        var identity = new PartitionIdentity("t", new TopicPartition(new TopicId(new UUID(1, 2)), number));
        return PartitionLog.open(
                storage, FOLDERS.get(number % 2).resolve("t-" + number), identity, LogConfig.defaults());
    }

    private List<PartitionLog> written(Storage storage) throws IOException {
        var logs = new ArrayList<PartitionLog>();
        while (logs.size() < LOGS) {
            var log = open(storage, logs.size());
            log.beginEpoch(EPOCH);
            for (var sequence = 0; sequence < 2; sequence++) {
                var batch = new RecordBatchBuilder(Compression.NONE, 100);
                batch.producer(7, (short) 0, sequence);
                batch.append(1, null, new byte[1], List.of());
                log.append(List.of(batch.build()), EPOCH, 1);
            }
            logs.add(log);
        }
        disk.syncDirectory(Path.of("/"));
        return logs;
    }

    private boolean close(List<PartitionLog> logs, boolean shared) {
        try (var syncs = new GroupedSyncs(disk, FOLDERS, new SyncConfig(1, shared))) {
            return DiskShutdown.closeAll(logs, syncs, new ThreadedExecution(2));
        }
    }

    private int cleanLogsAfter(LossMode loss) throws IOException {
        var left = disk.recoverAs(loss, 0);
        var clean = 0;
        for (var number = 0; number < LOGS; number++) {
            var log = open(left, number);
            clean += log.recovery().clean() && log.logEndOffset().value() == 2 ? 1 : 0;
        }
        return clean;
    }

    @Test
    void threeSyncsCloseAllLogsOfADisk() throws IOException {
        var logs = written(disk);
        var before = disk.faults().syncs();
        assertTrue(close(logs, true));
        assertEquals(3 * FOLDERS.size(), disk.faults().syncs() - before);
        assertEquals(0, disk.faults().openFiles());
        assertEquals(LOGS, cleanLogsAfter(LossMode.ALL_LOST));
    }

    @Test
    void withoutSharedSyncsEachLogSyncsItself() throws IOException {
        assertTrue(close(written(disk), false));
        assertEquals(0, disk.faults().calls(Operation.SYNC_FILE_SYSTEM));
        assertEquals(LOGS, cleanLogsAfter(LossMode.ALL_LOST));
    }

    @Test
    void aFailedSyncMarksNoLogOfItsDisk() throws IOException {
        var logs = written(disk).stream()
                .filter(log -> log.directory().startsWith(FOLDERS.getFirst()))
                .toList();
        disk.faults().failNth(Operation.SYNC_FILE_SYSTEM, 1);
        assertFalse(close(logs, true));
        assertEquals(0, cleanLogsAfter(LossMode.ALL_KEPT));
    }

    @Test
    void aSlowDiskDoesNotDelayAnother() throws IOException {
        var secondIsMarked = new CompletableFuture<Boolean>().orTimeout(1, TimeUnit.MINUTES);
        var logs = written(new ForwardingStorage(disk) {
            @Override
            public void rename(Path from, Path to) throws IOException {
                if (to.endsWith("clean-shutdown")) {
                    var _ = to.startsWith(FOLDERS.getFirst()) ? secondIsMarked.join() : secondIsMarked.complete(true);
                }
                super.rename(from, to);
            }
        });
        assertTrue(close(logs, true));
    }
}
