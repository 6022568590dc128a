package io.weirlog.cli.node;

import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.LoggingEvent;
import ch.qos.logback.core.recovery.RecoveryListener;
import ch.qos.logback.core.recovery.ResilientOutputStreamBase;
import ch.qos.logback.core.rolling.RollingFileAppender;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Writes the audit trail's file. While that fails, as on a full disk, the lines go to the node's log: logback alone
/// would drop them silently. A thread of its own writes and compresses, because network threads record logins.
final class AuditLogAppender extends RollingFileAppender<ILoggingEvent> implements RecoveryListener {
    private static final Logger LOG = LoggerFactory.getLogger(AuditLogAppender.class);
    private static final int BACKLOG_BYTES_MAX = 8 << 20;

    private final AsyncLogOutput output = new AsyncLogOutput("weirlog-audit-output", BACKLOG_BYTES_MAX, this::write);
    private volatile Optional<IOException> failure = Optional.empty();

    @Override
    public void setOutputStream(OutputStream stream) {
        if (stream instanceof ResilientOutputStreamBase resilient) {
            resilient.addRecoveryListener(this);
        }
        super.setOutputStream(stream);
        failure = Optional.empty();
    }

    @Override
    protected void append(ILoggingEvent event) {
        var line = event.getFormattedMessage();
        if (!output.offer(line.getBytes(StandardCharsets.UTF_8))) {
            report("it is too slow, and the backlog is full", line);
        }
    }

    /// Runs on the output's thread, so any reported failure belongs to this line.
    private void write(byte[] bytes) {
        var line = new String(bytes, StandardCharsets.UTF_8);
        var event = new LoggingEvent();
        event.setLoggerContext((LoggerContext) getContext());
        event.setMessage(line);
        // An earlier failure counts too, because logback drops the line that makes it reopen the file.
        var before = failure;
        super.append(event);
        before.or(() -> failure).ifPresent(why -> report(why.toString(), line));
    }

    private void report(String why, String line) {
        LOG.error("cannot write {} (auth.trail.file): {}: {}", getFile(), why, line);
    }

    /// See [AsyncLogOutput#drain].
    void drain() {
        output.drain();
    }

    @Override
    public void newFailure(IOException cause) {
        failure = Optional.of(cause);
    }

    @Override
    public void recoveryOccured() {
        failure = Optional.empty();
    }
}
