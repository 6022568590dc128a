package io.weirlog.cli.node;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import ch.qos.logback.core.recovery.ResilientFileOutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

@Timeout(60)
class AuditLogAppenderTest {
    private final Logger trail = (Logger) LoggerFactory.getLogger("io.weirlog.trail");
    private final Logger log = (Logger) LoggerFactory.getLogger(AuditLogAppender.class);
    private final ListAppender<ILoggingEvent> logged = new ListAppender<>();

    @Test
    void noLineIsLostWhileTheFileFails(@TempDir Path folder) throws Exception {
        var file = folder.resolve("trail");
        Logging.trail(file);
        var level = trail.getLevel();
        trail.setLevel(Level.INFO);
        logged.start();
        log.setAdditive(false);
        log.addAppender(logged);
        try {
            var appender = (AuditLogAppender) trail.getAppender("TRAIL");
            ((ResilientFileOutputStream) appender.getOutputStream())
                    .getChannel()
                    .close();
            // Until logback has opened the file again.
            for (int i = 0; Files.size(file) == 0; i++) {
                var line = "<" + i + ">";
                logged.list.clear();
                trail.info("{}", line);
                assertTrue(isLogged(line) || Files.readString(file).contains(line), line);
            }
            trail.info("<last>");
            assertTrue(Files.readString(file).contains("<last>"));
            assertFalse(isLogged("<last>"));
        } finally {
            trail.detachAndStopAllAppenders();
            trail.setAdditive(true);
            trail.setLevel(level);
            log.detachAppender(logged);
            log.setAdditive(true);
        }
    }

    private boolean isLogged(String line) {
        return logged.list.stream()
                .anyMatch(event -> event.getFormattedMessage().endsWith(line));
    }
}
