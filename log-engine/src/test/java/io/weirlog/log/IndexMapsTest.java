package io.weirlog.log;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.log.storage.FileStorage;
import io.weirlog.log.storage.MappedIndexes;
import io.weirlog.record.Compression;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/// The maps of index files: a process may have only so many, and a page of one may not be readable.
@EnabledOnOs(value = OS.LINUX, disabledReason = "it reads /proc, and truncates mapped files")
class IndexMapsTest {
    private static final int SEGMENTS = 20;
    private static final LogConfig CONFIG = LogConfig.builder()
            .segmentBytes(1 << 20)
            .indexIntervalBytes(1)
            .segmentIndexBytes(1 << 20)
            .build();

    @TempDir
    private Path directory;

    private long maps() throws IOException {
        try (var lines = Files.lines(Path.of("/proc/self/maps"))) {
            return lines.filter(line -> line.contains(directory.toString())).count();
        }
    }

    /// Each with more entries than the first map of an index takes.
    private PartitionLog write() throws IOException {
        var log = TestLogs.openUnsynced(directory, CONFIG);
        log.beginEpoch(TestLogs.EPOCH);
        var random = new Random(1);
        for (var i = 0; i < SEGMENTS; i++) {
            for (var j = 0; j < 600; j++) {
                var time = TestLogs.NOW + log.logEndOffset().value();
                log.append(List.of(TestLogs.batch(Compression.NONE, time, 1, 10, random)), TestLogs.EPOCH, time);
            }
            log.roll();
        }
        return log;
    }

    @Test
    void closedSegmentsHaveNoMapsUntilSomebodyReadsThem() throws Exception {
        try (var log = write()) {
            assertTrue(maps() <= 2, () -> "closed segments keep maps");
            assertEquals(SEGMENTS * 600, TestLogs.readAll(log).size());
            assertTrue(maps() <= 2 * SEGMENTS + 2, () -> "an index has more than one map");
        }
        assertEquals(0, maps());
    }

    @Test
    void onlySoManySegmentsAreMapped() throws Exception {
        try (var log = write()) {
            var context = new LogContext(new FileStorage(), directory, TestLogs.IDENTITY, CONFIG, DelayedTasks.AT_ONCE);
            var mapped = new MappedIndexes(3, Arena::ofShared);
            for (var i = 0; i < SEGMENTS; i++) {
                var base = i * 600L;
                var file = context.segmentFile(base, LogFileNames.LOG);
                var segment = Segment.completed(context, base, (int) Files.size(file), base + 600);
                segment.indexes().get();
                mapped.mapped(segment.indexes());
            }
            assertTrue(maps() <= 2 * 3 + 2, () -> "more are mapped");
            assertEquals(SEGMENTS * 600L, log.logEndOffset().value());
        }
    }

    /// As a disk does that has lost the page: the process gets a signal, which the JVM turns into an error.
    @Test
    void anUnreadablePageOfAnIndexCostsNoAnswer() throws Exception {
        try (var log = write()) {
            var all = TestLogs.readAll(log);
            loseIndexPages(600);
            assertEquals(all, TestLogs.readAll(log));
            var found = log.times().findByTimestamp(TestLogs.NOW + 900, log.logEndOffset());
            assertEquals(900, found.orElseThrow().offset().value());
        }
    }

    private void loseIndexPages(long baseOffset) throws IOException {
        for (var suffix : List.of(LogFileNames.OFFSET_INDEX, LogFileNames.TIME_INDEX)) {
            var file = LogFileNames.segmentFile(directory, baseOffset, suffix);
            try (var channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
                channel.truncate(0);
            }
        }
    }

    /// The log has the batches, and an index can be made anew: nothing has to stop for it.
    @Test
    void anUnreadablePageOfTheActiveIndexCostsNoAppend() throws Exception {
        try (var log = write()) {
            var active = log.logEndOffset().value();
            var random = new Random(2);
            for (var i = 0; i < 60; i++) {
                if (i % 20 == 10) {
                    loseIndexPages(active);
                }
                var time = TestLogs.NOW + active + i;
                log.append(List.of(TestLogs.batch(Compression.NONE, time, 1, 10, random)), TestLogs.EPOCH, time);
            }
            assertFindsEachOf(log, active);
            loseIndexPages(active);
            assertFindsEachOf(log, active);
            log.roll();
            assertFindsEachOf(log, active);
            log.append(List.of(TestLogs.batch(1, 10)), TestLogs.EPOCH, 0);
            loseIndexPages(log.activeSegmentStart().value());
        }
        try (var log = TestLogs.openUnsynced(directory, CONFIG)) {
            assertTrue(log.recovery().clean());
            assertFindsEachOf(log, SEGMENTS * 600);
        }
    }

    private static void assertFindsEachOf(PartitionLog log, long from) throws Exception {
        for (var offset = from; offset < from + 60; offset++) {
            var found = log.times().findByTimestamp(TestLogs.NOW + offset, log.logEndOffset());
            assertEquals(offset, found.orElseThrow().offset().value());
        }
    }
}
