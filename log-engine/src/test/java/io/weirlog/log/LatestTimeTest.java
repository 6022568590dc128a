package io.weirlog.log;

import static io.weirlog.fixture.Proxies.forward;
import static io.weirlog.fixture.Proxies.proxy;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.common.Offset;
import io.weirlog.common.TopicDefaults;
import io.weirlog.log.storage.Storage;
import io.weirlog.record.Compression;
import io.weirlog.record.RecordBatchBuilder;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LatestTimeTest {
    private static final LogConfig CONFIG = LogConfig.builder()
            .compacted(true)
            .compaction(
                    new CompactionConfig(0, 0, TopicDefaults.MAX_COMPACTION_LAG_MS, TopicDefaults.DELETE_RETENTION_MS))
            .build();

    /// Done once, before a read of a file.
    private Optional<Callable<?>> meanwhile = Optional.empty();

    private int readsBefore;

    private Storage storage() {
        return watched(Storage.class, new UnsyncedStorage());
    }

    private <T> T watched(Class<T> type, T target) {
        return proxy(type, (_, method, arguments) -> {
            if (type.equals(Storage.ReadableFile.class) && method.getName().equals("read")) {
                beforeRead();
            }
            var result = forward(method, target, arguments);
            return result instanceof Storage.ReadableFile file ? watched(Storage.ReadableFile.class, file) : result;
        });
    }

    private void beforeRead() throws Exception {
        var task = meanwhile;
        if (task.isPresent() && readsBefore-- == 0) {
            meanwhile = Optional.empty();
            task.get().call();
        }
    }

    private static void append(PartitionLog log, long timestampMillis, int key) throws IOException {
        var batch = new RecordBatchBuilder(Compression.NONE, 100);
        batch.append(timestampMillis, new byte[] {(byte) key}, new byte[1], List.of());
        log.append(List.of(batch.build()), TestLogs.EPOCH, TestLogs.NOW);
    }

    /// It may come when the latest time is known, and remove the record that has it.
    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2, 3})
    void compactionMeanwhileHidesNoRecord(int reads, @TempDir Path directory) throws Exception {
        try (var log = PartitionLog.open(storage(), directory, TestLogs.IDENTITY, CONFIG)) {
            log.beginEpoch(TestLogs.EPOCH);
            append(log, TestLogs.NOW + 9, 1);
            append(log, TestLogs.NOW, 2);
            log.roll();
            append(log, TestLogs.NOW + 5, 1);
            log.roll();
            append(log, TestLogs.NOW + 1, 3);
            var before = new TimestampAndOffset(TestLogs.NOW + 9, Offset.ZERO);
            assertEquals(Optional.of(before), log.times().findLatest(log.logEndOffset()));
            readsBefore = reads;
            meanwhile = Optional.of(() -> CompactionTest.clean(log, TestLogs.NOW));
            var found = log.times().findLatest(log.logEndOffset()).orElseThrow();
            assertEquals(Optional.empty(), meanwhile);
            assertTrue(
                    List.of(before, new TimestampAndOffset(TestLogs.NOW + 5, new Offset(2)))
                            .contains(found),
                    found::toString);
        }
    }
}
