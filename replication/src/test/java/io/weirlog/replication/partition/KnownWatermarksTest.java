package io.weirlog.replication.partition;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.common.LeaderEpoch;
import io.weirlog.common.Offset;
import io.weirlog.common.TopicId;
import io.weirlog.common.TopicPartition;
import io.weirlog.log.LogConfig;
import io.weirlog.log.PartitionIdentity;
import io.weirlog.log.PartitionLog;
import io.weirlog.log.storage.FileStorage;
import io.weirlog.record.Compression;
import io.weirlog.record.RecordBatchBuilder;
import io.weirlog.replication.FailingStorage;
import io.weirlog.replication.directory.AbsentDirectories;
import io.weirlog.replication.directory.DataDirectories;
import io.weirlog.replication.directory.DataDirectory;
import io.weirlog.replication.directory.HighWatermarkCheckpoint;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A log of 20 records.
class KnownWatermarksTest {
    private static final TopicPartition ID = new TopicPartition(new TopicId(new UUID(1, 2)), 0);
    private static final TopicPartition OTHER = new TopicPartition(new TopicId(new UUID(1, 2)), 1);

    @TempDir
    private Path folder;

    private final FileStorage storage = new FileStorage();

    @AutoClose
    private PartitionLog log;

    @BeforeEach
    void open() throws IOException {
        log = PartitionLog.open(
                storage, folder.resolve("orders-0"), new PartitionIdentity("orders", ID), LogConfig.defaults());
        log.beginEpoch(new LeaderEpoch(0));
        List<ByteBuffer> batches = new ArrayList<>();
        for (var i = 0; i < 20; i++) {
            var builder = new RecordBatchBuilder(Compression.NONE, 64);
            builder.append(1, null, new byte[10], List.of());
            batches.add(builder.build());
        }
        log.append(batches, new LeaderEpoch(0), 1);
    }

    private KnownWatermarks take(Map<TopicPartition, Offset> noted) throws IOException {
        HighWatermarkCheckpoint.write(storage, folder, noted);
        return KnownWatermarks.read(
                storage, DataDirectories.scan(storage, List.of(DataDirectory.of(folder)), AbsentDirectories.NONE));
    }

    private Map<TopicPartition, Offset> onDisk() throws IOException {
        return HighWatermarkCheckpoint.read(storage, folder);
    }

    @Test
    void whatWasNotedIsKnownAndStaysSo() throws IOException {
        var known = take(Map.of(ID, new Offset(7), OTHER, new Offset(99)));
        assertEquals(new Offset(7), known.opened(ID, log));
        known.write(folder, Map.of());
        assertEquals(Map.of(ID, new Offset(7), OTHER, new Offset(99)), onDisk(), "the other is not open yet");
        known.keepOnly(Set.of(ID));
        known.write(folder, Map.of());
        assertEquals(Map.of(ID, new Offset(7)), onDisk());
        known.forget(ID, log);
        assertEquals(Offset.ZERO, known.opened(ID, log));
    }

    /// The log may have lost its end, and grow again with other records before the next note.
    @Test
    void noFileOutlivesTheLogThatItToldOf() throws IOException {
        var known = take(Map.of(ID, new Offset(99)));
        assertEquals(Map.of(ID, new Offset(99)), onDisk(), "the next start needs it if this one is cut short");
        assertEquals(Optional.of(new Offset(99)), known.ofFormerLife(ID, log.directory()));
        assertEquals(new Offset(20), known.opened(ID, log));
        assertEquals(Optional.empty(), known.ofFormerLife(ID, log.directory()));
        known.cut(ID, log);
        assertEquals(Map.of(ID, new Offset(20)), onDisk());
        log.cuts().truncateTo(new Offset(15));
        known.cut(ID, log);
        assertEquals(Map.of(ID, new Offset(15)), onDisk());
        log.cuts().truncateFullyAndStartAt(new Offset(4));
        known.cut(ID, log);
        assertEquals(Map.of(ID, new Offset(4)), onDisk());
        log.cuts().truncateFullyAndStartAt(new Offset(50));
        known.cut(ID, log);
        assertEquals(Map.of(ID, new Offset(4)), onDisk(), "what was committed below is so still");
        assertEquals(new Offset(50), known.opened(ID, log), "KAFKA-9491");
    }

    /// The file still tells of more than the log has, and was not written anew before the next note.
    @Test
    void aNoteLowersNothingThatAFileMayTell() throws IOException {
        var failing = new FailingStorage();
        HighWatermarkCheckpoint.write(storage, folder, Map.of());
        var known = KnownWatermarks.read(
                failing.storage(),
                DataDirectories.scan(storage, List.of(DataDirectory.of(folder)), AbsentDirectories.NONE));
        known.opened(ID, log);
        known.write(folder, Map.of(ID, () -> following(20)));
        assertEquals(Map.of(ID, new Offset(20)), onDisk());
        log.cuts().truncateTo(new Offset(15));
        failing.fail(folder);
        assertThrows(IOException.class, () -> known.cut(ID, log));
        assertThrows(IOException.class, () -> known.write(folder, Map.of(ID, () -> following(15))));
        failing.mend(folder);
        known.cut(ID, log);
        assertEquals(Map.of(ID, new Offset(15)), onDisk());
    }

    @Test
    void aCheckpointDuringATruncationKeepsTheLoweredWatermark() throws IOException {
        var known = take(Map.of(ID, new Offset(20)));
        known.opened(ID, log);

        known.beforeCut(ID, log, new Offset(15));
        known.write(folder, Map.of(ID, () -> following(20)));

        assertEquals(Map.of(ID, new Offset(15)), onDisk());
    }

    private PartitionView following(long highWatermark) {
        return new PartitionView.Following(new LeaderEpoch(0), new Offset(highWatermark), log);
    }

    /// It was cut, and its disk was full when that should have been noted.
    @Test
    void ofALogThatIsOpenedAnewNoMoreIsToldThanItHas() throws IOException {
        var known = take(Map.of(ID, new Offset(99)));
        known.opened(ID, log);
        known.write(folder, Map.of());
        log.cuts().truncateTo(new Offset(15));
        assertEquals(new Offset(15), known.opened(ID, log));
        known.cut(ID, log);
        assertEquals(Map.of(ID, new Offset(15)), onDisk());
    }

    @Test
    void aDirectoryThatCannotBeReadIsLeftOut() throws IOException {
        Files.createDirectories(folder.resolve("b").resolve(HighWatermarkCheckpoint.FILE));
        var directories = DataDirectories.scan(
                storage,
                List.of(DataDirectory.of(folder), DataDirectory.of(folder.resolve("b"))),
                AbsentDirectories.NONE);
        KnownWatermarks.read(storage, directories);
        assertEquals(List.of(folder), directories.online());
        assertTrue(directories.states().containsKey(folder.resolve("b")));
    }
}
