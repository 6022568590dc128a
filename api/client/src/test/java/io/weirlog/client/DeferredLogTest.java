package io.weirlog.client;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.slf4j.LoggerFactory;

@Tag("slow")
@Timeout(60)
class DeferredLogTest {
    /// Has a slow log, and ends right after a warning.
    static final class ShortProgram {
        private ShortProgram() {}

        public static void main(String[] arguments) {
            var appender = new AppenderBase<ILoggingEvent>() {
                @Override
                protected void append(ILoggingEvent event) {
                    LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(500));
                    System.out.println("written: " + event.getFormattedMessage());
                }
            };
            appender.start();
            ((Logger) LoggerFactory.getLogger(ShortProgram.class)).addAppender(appender);
            new DeferredLog(ShortProgram.class).error("the last words");
        }
    }

    @Test
    void aProgramThatEndsWithoutClosingItsClientKeepsItsLastMessage() throws Exception {
        var java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        var classPath = System.getProperty("java.class.path");
        var program = new ProcessBuilder(
                        java, "-XX:TieredStopAtLevel=1", "-cp", classPath, ShortProgram.class.getName())
                .redirectErrorStream(true)
                .start();
        var output = new String(program.getInputStream().readAllBytes(), UTF_8);
        assertEquals(0, program.waitFor(), output);
        assertTrue(output.contains("written: the last words"), output);
    }
}
