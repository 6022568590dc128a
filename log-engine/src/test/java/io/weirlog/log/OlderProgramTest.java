package io.weirlog.log;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.common.LeaderEpoch;
import io.weirlog.common.Offset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Logs as the first released program left them: `compacted` was closed, `copied` is a follower's copy of it and
/// `plain` has lost its first records to a deletion; these two were killed. Beside each is what it read from them.
class OlderProgramTest {

    private static final LeaderEpoch NEXT = new LeaderEpoch(9);

    @TempDir
    private Path directory;

    private static Path found(String name) throws Exception {
        return Path.of(Objects.requireNonNull(OlderProgramTest.class.getResource("/older-program/" + name))
                .toURI());
    }

    private PartitionLog open(String name) throws Exception {
        var config =
                LogConfig.builder().segmentBytes(1000).indexIntervalBytes(100).segmentIndexBytes(1200);
        return TestLogs.open(
                directory,
                name.equals("plain")
                        ? config.build()
                        : config.compacted(true).deleting(false).build());
    }

    private static List<String> lines(PartitionLog log) throws Exception {
        return TestLogs.readAll(log).stream()
                .filter(record -> !text(record.key()).startsWith("\0")) // The marker of a transaction.
                .map(record -> record.offset() + " " + text(record.key())
                        + (record.value() == null ? "" : "=" + text(record.value())))
                .toList();
    }

    private static String text(byte @Nullable [] bytes) {
        return new String(Objects.requireNonNull(bytes), UTF_8);
    }

    @ParameterizedTest
    @ValueSource(strings = {"compacted", "copied", "plain"})
    void itsLogOpensWhole(String name) throws Exception {
        TestLogs.copyDirectory(found(name), directory);
        var expected = Files.readAllLines(found(name + ".txt"));
        try (var log = open(name)) {
            assertEquals(name.equals("compacted"), log.recovery().clean());
            assertEquals(expected, lines(log));
            assertEquals(1, log.producers().size());
            log.beginEpoch(NEXT);
            log.append(List.of(TestLogs.batch(1, 5)), NEXT, 0);
            log.roll();
        }
        try (var log = open(name)) {
            assertTrue(log.recovery().clean());
            assertEquals(expected, lines(log).subList(0, expected.size()));
        }
    }

    /// It noted the second epoch from the first batch on that compaction had left, and no deletes that were
    /// dropped.
    @Test
    void whatItsCopyDoesNotKnowIsNotBelieved() throws Exception {
        TestLogs.copyDirectory(found("copied"), directory);
        assertTrue(Files.readString(directory.resolve(LogFileNames.EPOCHS)).contains("\n2 6\n"));
        try (var log = open("copied")) {
            assertEquals(new EpochEnd(new LeaderEpoch(1), new Offset(3)), log.endOffsetForEpoch(new LeaderEpoch(1)));
            assertFalse(log.compaction().deletes().isNoted());
        }
    }
}
