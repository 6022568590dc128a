package io.weirlog.pool;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.abort;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/// Runs [Sample] in real workers.
@Tag("slow")
class TestPoolTest {
    private static final String SAMPLE = "log/src/test/java/io/weirlog/pool/TestPoolTest$Sample.java";

    private Path root = Path.of("");
    private Instant startUntil = Instant.MAX;
    private Duration deadline = Duration.ofMinutes(2);
    private int sittings;

    @EnabledIfSystemProperty(named = "sample", matches = "on")
    static class Sample {
        @Test
        void skips() {
            abort("needs root");
        }

        @Test
        void failsOnce() throws IOException {
            assertTrue(!new File("failed").createNewFile(), "DEADLINE_EXCEEDED is only a word here");
        }

        @Test
        void timesOutOnce() throws IOException {
            if (new File("late").createNewFile()) {
                throw new IOException(new TimeoutException());
            }
        }

        @Test
        void timesOut() {
            throw new AssertionError("not within 1 s", new TimeoutException());
        }

        @Test
        @SuppressWarnings("SystemExitOutsideMain")
        void exits() {
            System.exit(0);
        }

        @Test
        @Tag("slow")
        void hangs() throws InterruptedException {
            Thread.currentThread().join();
        }
    }

    @BeforeEach
    void layOut(@TempDir Path folder) throws IOException {
        root = folder;
        Files.createDirectories(root.resolve(SAMPLE).getParent());
        Files.createFile(root.resolve(SAMPLE));
        var script =
                "#!/bin/sh\ncd '%s' && exec '%s/bin/java' -XX:TieredStopAtLevel=1 \"$2\" -cp '%s' io.weirlog.pool.Worker"
                        .formatted(root, System.getProperty("java.home"), System.getProperty("java.class.path"));
        assertTrue(Files.writeString(Files.createDirectory(root.resolve(".ci")).resolve("junit"), script)
                .toFile()
                .setExecutable(true));
    }

    @Test
    void aTimeoutIsRepeatedAndNamedAndOtherTiersStayOut() throws Exception {
        assertEnds(
                0,
                Tier.QUICK,
                "timesOutOnce+sk*+hangs",
                "before its repetition: FAILED",
                "#skips: needs root",
                "1 of their 6 test methods ran",
                "1 passed, 0 failed, 1 skipped");
    }

    @Test
    void aSecondTimeoutFails() throws Exception {
        assertEnds(
                1,
                Tier.QUICK,
                "timesOut",
                "not within 1 s; caused by java.util.concurrent.TimeoutException",
                "0 passed, 1 failed");
        assertEquals(2, runs());
    }

    @Test
    void aFailedAssertionIsRepeatedOnlyByTheNextSitting() throws Exception {
        assertEnds(1, Tier.QUICK, "failsOnce+timesOutOnce", "0 passed, 2 failed");
        assertEnds(0, Tier.QUICK, "failsOnce", "before its repetition: FAILED");
        assertEnds(0, Tier.QUICK, "failsOnce", "at [commit2]");
        assertEquals(2, runs());
    }

    @Test
    void aClassThatExitsOrHangsFailsAndIsNotRepeated() throws Exception {
        assertEnds(1, Tier.SLOW, "exits", "its JVM has ended");
        deadline = Duration.ofSeconds(1);
        assertEnds(1, Tier.SLOW, "hangs", "still running after 1 s");
        assertEquals(2, runs());
    }

    @Test
    void nothingStartsAfterTheEnd() throws Exception {
        startUntil = Instant.EPOCH;
        assertEnds(3, Tier.LONG, "*", "0 of 1 classes have a result");
    }

    private int runs() throws IOException {
        return Files.readAllLines(root.resolve("ledger")).size();
    }

    private void assertEnds(int exitCode, Tier tier, String methods, String... texts) throws Exception {
        var options = new TestPool.Options(root, tier, root, startUntil, deadline, List.of("-Dsample=on"));
        sittings++;
        int ended = new TestPool(options, "commit" + sittings, List.of(SAMPLE + "#" + methods)).run();
        var summary = Files.readString(root.resolve("summary"));
        assertEquals(exitCode, ended, summary);
        for (var text : texts) {
            assertTrue(summary.contains(text), text + " is missing in:\n" + summary);
        }
    }
}
