package io.weirlog.cli.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.LoggerContext;
import io.weirlog.server.config.LoggingFormat;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class HeapExhaustionTest {
    @Test
    void onlyALackOfHeapIsSuspectedEvenIfTheLogIsOff() {
        var ends = new AtomicInteger();
        var context = new LoggerContext();
        context.addTurboFilter(new HeapExhaustion(ends::incrementAndGet));
        var log = context.getLogger("any");
        log.setLevel(Level.OFF);
        log.error("failed", new OutOfMemoryError("Cannot reserve 4096 bytes of direct buffer memory"));
        log.error("failed", new OutOfMemoryError("unable to create native thread"));
        log.error("failed", new IllegalStateException("Java heap space"));
        assertEquals(0, ends.get());
        log.error("failed", new OutOfMemoryError("Java heap space"));
        log.warn("{} failed", "it", new CompletionException(new OutOfMemoryError("Java heap space")));
        assertEquals(2, ends.get());
    }

    @ParameterizedTest
    @ValueSource(strings = {"-XX:+UseSerialGC", "-XX:+UseG1GC"})
    void theProcessSurvivesARequestThatIsTooLargeAndEndsWhenItsHeapStaysFull(String collector, @TempDir Path folder)
            throws Exception {
        var output = folder.resolve("output");
        var process = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-Xmx24m",
                        "-XX:TieredStopAtLevel=1",
                        collector,
                        "-cp",
                        System.getProperty("java.class.path"),
                        Filler.class.getName())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        try {
            assertTrue(process.waitFor(Duration.ofMinutes(1)), "the process did not end");
            var lines = Files.readAllLines(output);
            assertEquals(1, process.exitValue(), lines::toString);
            assertEquals(List.of("survived", "weirlog: the heap has run out, so the node ends: raise -Xmx"), lines);
        } finally {
            process.destroyForcibly();
        }
    }

    static final class Filler {
        private static final Object[] NOTHING = {};
        private static Object[] held = NOTHING;

        private Filler() {}

        static void main() throws InterruptedException {
            var context = new LoggerContext();
            var log = context.getLogger("any");
            log.setLevel(Level.OFF);
            var examiner = HeapExhaustion.endProcess(context, LoggingFormat.TEXT, Duration.ofMillis(50));
            long waits = awaitVerdict(examiner, 0);
            var error = fill();
            held = NOTHING;
            log.error("a request failed", error);
            var _ = awaitVerdict(examiner, waits);
            System.out.println("survived");
            log.error("a request failed", fill());
            examiner.join();
        }

        /// Returns the count of the examiner's waits, once it has grown and the examiner rests.
        private static long awaitVerdict(Thread examiner, long waitsBefore) {
            while (true) {
                var info = ManagementFactory.getThreadMXBean().getThreadInfo(examiner.threadId());
                if (info.getWaitedCount() > waitsBefore && info.getThreadState() == Thread.State.WAITING) {
                    return info.getWaitedCount();
                }
                Thread.onSpinWait();
            }
        }

        private static OutOfMemoryError fill() {
            try {
                while (true) {
                    held = new Object[] {held, new byte[1_000]};
                }
            } catch (OutOfMemoryError e) {
                return e;
            }
        }
    }
}
