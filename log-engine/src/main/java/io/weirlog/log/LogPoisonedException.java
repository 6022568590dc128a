package io.weirlog.log;

import java.io.IOException;

/// A write or sync of this log has failed, now or earlier, so its state on disk is unknown. The log refuses appends and
/// syncs until it is reopened (L6). The cause is the first failure.
public final class LogPoisonedException extends IOException {
    private static final long serialVersionUID = 1;

    public LogPoisonedException(String message, Throwable cause) {
        super(message, cause);
    }
}
