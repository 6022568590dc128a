package io.weirlog.log;

import io.weirlog.common.Offset;
import java.io.IOException;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// A segment does not return what was written to it. Unlike a failed write or sync (L6), this concerns one log and
/// says nothing about the others on its disk (L3).
public abstract sealed class DamagedLogException extends IOException
        permits CorruptLogException, UnreadableLogException {
    private static final long serialVersionUID = 1;

    /// The name of the damaged file; empty if a verification has marked the damage already.
    private final String fileName;

    DamagedLogException(String fileName, String message, @Nullable Throwable cause) {
        super(message, cause);
        this.fileName = fileName;
    }

    /// The first offset of the segment that has to be verified.
    Optional<OffsetRange> suspect() {
        return LogFileNames.baseOffset(fileName, LogFileNames.LOG).stream()
                .mapToObj(base -> OffsetRange.at(new Offset(base)))
                .findFirst();
    }

    /// Returns the offsets to verify after a failure caused by damage; all offsets if the failure names no segment.
    public static OffsetRange suspectOf(Throwable failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof DamagedLogException damage && damage.suspect().isPresent()) {
                return damage.suspect().get();
            }
        }
        return OffsetRange.of(0, Long.MAX_VALUE);
    }

    /// Whether the failure or any of its causes is an exception of this class.
    public static boolean isCauseOf(Throwable failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof DamagedLogException) {
                return true;
            }
        }
        return false;
    }
}
