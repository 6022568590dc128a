package io.weirlog.cli.node;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.LoggingEvent;
import ch.qos.logback.core.OutputStreamAppender;
import com.google.gson.JsonParser;
import com.google.gson.JsonPrimitive;
import io.weirlog.cli.support.ErrorLines;
import io.weirlog.cli.support.OutputOption;
import io.weirlog.server.request.ClientIdentity;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import org.junit.jupiter.api.Test;
import org.slf4j.Logger;

/// A client's text on its way to a log or a terminal.
class HostileTextTest {
    private static final String HOSTILE = "ü\u001b[2J\u009b31m\u0085\u202e\u2028\r\udb40\udc41x";

    private final LoggerContext context = new LoggerContext();

    private static void assertSafe(String text) {
        var others = text.replaceAll("[ -~ü\n\t]", "").codePoints().mapToObj(Integer::toHexString);
        assertEquals(List.of(), others.toList());
    }

    private LoggingEvent event(String message) {
        return new LoggingEvent(
                "", context.getLogger("a"), Level.WARN, message, new IllegalStateException(message), null);
    }

    @Test
    void theTextLogHasNoControlsAndNoForgedLine() {
        DefaultLogging.applyTo(context);
        var appender = (OutputStreamAppender<ILoggingEvent>)
                context.getLogger(Logger.ROOT_LOGGER_NAME).getAppender("STDERR");
        var text = new String(appender.getEncoder().encode(event(HOSTILE + "\nforged")), UTF_8);
        assertSafe(text);
        assertTrue(text.lines().skip(1).allMatch(line -> line.startsWith("\t")), text);
    }

    @Test
    void theJsonLogEscapesThem() {
        var line = new String(new JsonLogEncoder(OptionalInt.empty()).encode(event(HOSTILE)), UTF_8);
        assertSafe(line);
        assertEquals(
                HOSTILE,
                JsonParser.parseString(line).getAsJsonObject().get("message").getAsString());
    }

    @Test
    void aClientIdLosesThem() {
        assertSafe(ClientIdentity.at("kafka", Optional.empty()).named(HOSTILE).clientId());
    }

    @Test
    void commandsPrintNoneOfThem() {
        assertSafe(ErrorLines.oneLine(HOSTILE));
        var printed = new ByteArrayOutputStream();
        new OutputOption()
                .print(new PrintStream(printed, true, UTF_8), () -> HOSTILE, () -> new JsonPrimitive(HOSTILE));
        assertSafe(printed.toString(UTF_8));
    }
}
