package io.weirlog.kafka;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.ThrowableProxyUtil;
import ch.qos.logback.core.AppenderBase;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.slf4j.LoggerFactory;

/// Collects what Weirlog logs, instead of printing it. An entry includes its stack trace.
final class LogLines extends AppenderBase<ILoggingEvent> implements AutoCloseable {
    private final Logger logger;
    private final List<String> lines = new CopyOnWriteArrayList<>();

    private LogLines(String loggerName) {
        this.logger = (Logger) LoggerFactory.getLogger(loggerName);
    }

    /// Warnings and errors.
    static LogLines collect() {
        return collect("io.weirlog", Level.WARN);
    }

    /// The audit trail.
    static LogLines trail() {
        return collect("io.weirlog.trail", Level.INFO);
    }

    private static LogLines collect(String loggerName, Level level) {
        var log = new LogLines(loggerName);
        log.start();
        log.logger.addAppender(log);
        log.logger.setAdditive(false);
        log.logger.setLevel(level);
        return log;
    }

    @Override
    protected void append(ILoggingEvent event) {
        var thrown = event.getThrowableProxy();
        lines.add(event.getFormattedMessage() + (thrown == null ? "" : "\n" + ThrowableProxyUtil.asString(thrown)));
    }

    List<String> containing(String text) {
        return lines.stream().filter(line -> line.contains(text)).toList();
    }

    /// Fails unless exactly one entry contains the text.
    String only(String text) {
        return onlyWithAll(text);
    }

    /// Fails unless exactly one entry contains all parts.
    String onlyWithAll(String... parts) {
        var found = lines.stream()
                .filter(line -> Stream.of(parts).allMatch(line::contains))
                .toList();
        if (found.size() != 1) {
            throw new AssertionError(found.size() + " entries contain " + List.of(parts) + ": " + lines);
        }
        return found.getFirst();
    }

    @Override
    public void close() {
        logger.setLevel(null);
        logger.setAdditive(true);
        logger.detachAppender(this);
    }
}
