package io.weirlog.log;

import static io.weirlog.fixture.Proxies.forward;
import static io.weirlog.fixture.Proxies.proxy;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.common.Offset;
import io.weirlog.log.storage.FileStorage;
import io.weirlog.log.storage.IoAction;
import io.weirlog.log.storage.Storage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A sync of a closed segment takes a while, and the owner may delete the segment meanwhile: by retention, or
/// because somebody has asked for it. Nothing has failed then.
class DeletionDuringSyncTest {
    private static final LogConfig CONFIG = LogConfig.builder()
            .segmentBytes(1_000)
            .retentionBytes(OptionalLong.of(600))
            .build();

    @TempDir
    private Path directory;

    /// Run once, while the first file is being synced.
    private IoAction duringSync = () -> {};

    private <T> T watched(Class<T> type, T target) {
        return proxy(type, (_, method, arguments) -> {
            if (method.getName().equals("syncData")) {
                var step = duringSync;
                duringSync = () -> {};
                step.run();
            }
            var result = forward(method, target, arguments);
            return result instanceof Storage.WritableFile file ? watched(Storage.WritableFile.class, file) : result;
        });
    }

    private PartitionLog open() throws IOException {
        return PartitionLog.open(watched(Storage.class, new FileStorage()), directory, TestLogs.IDENTITY, CONFIG);
    }

    private static void append(PartitionLog log, int batches) throws IOException {
        TestLogs.append(log, batches, 600);
    }

    private void assertGoesOn(PartitionLog log) throws Exception {
        assertEquals(new Offset(5), log.sync());
        assertEquals(new Offset(4), log.logStartOffset());
        append(log, 1);
        assertEquals(new Offset(6), log.sync());
        try (var files = Files.list(directory)) {
            var left = files.map(file -> String.valueOf(file.getFileName()))
                    .filter(name -> name.startsWith("0000000000000000000") && name.charAt(19) < '4')
                    .toList();
            assertEquals(List.of(), left);
        }
        log.close();
        try (var reopened = open()) {
            assertTrue(reopened.recovery().clean());
            assertEquals(2, TestLogs.readAll(reopened).size());
        }
    }

    @Test
    void deletedRecordsNeedNoSync() throws Exception {
        var log = open();
        log.beginEpoch(TestLogs.EPOCH);
        append(log, 5);
        duringSync = () -> log.deleteRecordsBefore(new Offset(4));
        assertGoesOn(log);
    }

    @Test
    void expiredSegmentsNeedNoSync() throws Exception {
        var log = open();
        log.beginEpoch(TestLogs.EPOCH);
        append(log, 5);
        duringSync = () -> assertEquals(
                4, log.applyRetention(TestLogs.NOW, log.logEndOffset()).segments());
        assertGoesOn(log);
    }
}
