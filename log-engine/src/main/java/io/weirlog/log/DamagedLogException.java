package io.weirlog.log;

import java.io.IOException;
import org.jspecify.annotations.Nullable;

/// A segment does not return what was written to it. Unlike a failed write or sync (L6), this concerns one log and
/// says nothing about the others on its disk (L3).
public abstract sealed class DamagedLogException extends IOException
        permits CorruptLogException, UnreadableLogException {
    private static final long serialVersionUID = 1;

    DamagedLogException(String message, @Nullable Throwable cause) {
        super(message, cause);
    }

    /// Whether a failure is one, or was caused by one.
    public static boolean isCauseOf(Throwable failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof DamagedLogException) {
                return true;
            }
        }
        return false;
    }
}
