package io.weirlog.cli.node;

import static io.weirlog.fixture.Await.await;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;
import static org.junit.jupiter.api.Assertions.assertTrue;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import ch.qos.logback.core.recovery.ResilientFileOutputStream;
import java.io.ByteArrayOutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

@Timeout(60)
class AuditLogAppenderTest {
    private final Logger trail = (Logger) LoggerFactory.getLogger("io.weirlog.trail");
    private final Logger excess = (Logger) LoggerFactory.getLogger("io.weirlog.trail.excess");
    private final Logger log = (Logger) LoggerFactory.getLogger(AuditLogAppender.class);
    private final ListAppender<ILoggingEvent> logged = new ListAppender<>();

    private Path file;
    private Level level;
    private AuditLogAppender appender;

    @BeforeEach
    void open(@TempDir Path folder) throws Exception {
        file = folder.resolve("trail");
        Logging.trail(file);
        appender = (AuditLogAppender) trail.getAppender(trail.getName());
        level = trail.getLevel();
        trail.setLevel(Level.INFO);
        logged.start();
        log.setAdditive(false);
        log.addAppender(logged);
    }

    @AfterEach
    void close() {
        trail.detachAndStopAllAppenders();
        trail.setAdditive(true);
        excess.detachAndStopAllAppenders();
        excess.setAdditive(true);
        trail.setLevel(level);
        log.detachAppender(logged);
        log.setAdditive(true);
    }

    @Test
    void noLineIsLostWhileTheFileFails() throws Exception {
        ((ResilientFileOutputStream) appender.getOutputStream()).getChannel().close();
        // Until logback has opened the file again.
        for (int i = 0; Files.size(file) == 0; i++) {
            var line = "<" + i + ">";
            logged.list.clear();
            trail.info("{}", line);
            appender.drain();
            assertTrue(isLogged(line) || Files.readString(file).contains(line), line);
        }
        trail.info("<last>");
        appender.drain();
        assertTrue(Files.readString(file).contains("<last>"));
        assertFalse(isLogged("<last>"));
    }

    @Test
    void aHungDiskStopsNoCallerAndLosesNoLine() {
        var thawed = new CompletableFuture<Void>();
        var written = new ByteArrayOutputStream() {
            @Override
            public void flush() {
                thawed.join();
            }
        };
        appender.setOutputStream(written);
        var tooLarge = "x".repeat(8 << 20);
        try {
            assertTimeoutPreemptively(
                    Duration.ofSeconds(20),
                    () -> List.of("<first {}>", "<ü>", tooLarge).forEach(line -> trail.info("{}", line)));
            assertTrue(isLogged(tooLarge));
        } finally {
            thawed.complete(null);
        }
        await(() -> written.toString(UTF_8).lines().toList().equals(List.of("<first {}>", "<ü>")));
    }

    @Test
    void theExcessHasAFileOfItsOwn() throws Exception {
        excess.info("<excess>");
        trail.info("<main>");
        ((AuditLogAppender) excess.getAppender(excess.getName())).drain();
        appender.drain();
        assertEquals(List.of("<main>"), Files.readAllLines(file));
        assertEquals(List.of("<excess>"), Files.readAllLines(file.resolveSibling("trail.excess")));
    }

    private boolean isLogged(String line) {
        return logged.list.stream()
                .anyMatch(event -> event.getFormattedMessage().endsWith(line));
    }
}
