package io.weirlog.server.security;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.LoggerFactory;

/// Collects the lines of the audit trail, instead of printing them.
public final class CapturedTrail extends AppenderBase<ILoggingEvent> implements AutoCloseable {
    private final Logger logger = (Logger) LoggerFactory.getLogger(AuditLog.LOGGER);
    private final Queue<String> lines = new ConcurrentLinkedQueue<>();
    private final AtomicLong mainChars = new AtomicLong();

    public static CapturedTrail open() {
        var trail = new CapturedTrail();
        trail.start();
        trail.logger.setLevel(Level.INFO);
        trail.logger.setAdditive(false);
        trail.logger.addAppender(trail);
        return trail;
    }

    @Override
    protected void append(ILoggingEvent event) {
        lines.add(event.getFormattedMessage());
        if (event.getLoggerName().equals(AuditLog.LOGGER)) {
            mainChars.addAndGet(event.getFormattedMessage().length() + 1L);
        }
    }

    /// Returns how much the trail's main file has received since [#open].
    public long mainChars() {
        return mainChars.get();
    }

    public List<String> containing(String text) {
        return lines.stream().filter(line -> line.contains(text)).toList();
    }

    public List<JsonObject> parsed(String text) {
        return containing(text).stream()
                .map(line -> JsonParser.parseString(line).getAsJsonObject())
                .toList();
    }

    public long chars() {
        return lines.stream().mapToLong(line -> line.length() + 1).sum();
    }

    public void clear() {
        lines.clear();
    }

    @Override
    public void close() {
        logger.detachAppender(this);
        logger.setAdditive(true);
        logger.setLevel(null);
    }
}
