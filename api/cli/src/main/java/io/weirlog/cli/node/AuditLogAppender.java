package io.weirlog.cli.node;

import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.recovery.RecoveryListener;
import ch.qos.logback.core.recovery.ResilientOutputStreamBase;
import ch.qos.logback.core.rolling.RollingFileAppender;
import java.io.IOException;
import java.io.OutputStream;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Writes the audit trail's file. While that fails, as on a full disk, the lines go to the node's log: logback alone
/// would drop them silently.
final class AuditLogAppender extends RollingFileAppender<ILoggingEvent> implements RecoveryListener {
    private static final Logger LOG = LoggerFactory.getLogger(AuditLogAppender.class);

    private volatile Optional<IOException> failure = Optional.empty();

    @Override
    public void setOutputStream(OutputStream stream) {
        if (stream instanceof ResilientOutputStreamBase resilient) {
            resilient.addRecoveryListener(this);
        }
        super.setOutputStream(stream);
        failure = Optional.empty();
    }

    /// One line at a time, so that a failure is that of this line.
    @Override
    protected synchronized void append(ILoggingEvent line) {
        // Logback drops the line with which it opens the file again.
        var before = failure;
        super.append(line);
        before.or(() -> failure)
                .ifPresent(why -> LOG.error(
                        "cannot write {} (auth.trail.file): {}: {}", getFile(), why, line.getFormattedMessage()));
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
