package io.weirlog.log.storage;

import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.util.Objects;

/// The process has run out of file descriptors (EMFILE, ENFILE) or memory mappings, or a read has waited too long for
/// its turn. This is not a disk failure: the data are unchanged, and the same call may succeed later.
public sealed class SystemLimitException extends IOException permits NoRoomException {
    private static final long serialVersionUID = 1;

    public SystemLimitException(String message, Throwable cause) {
        super(message, cause);
    }

    SystemLimitException(String message) {
        super(message);
    }

    /// Wraps a failure in this exception if one of these limits caused it. Returns any other failure unchanged.
    public static IOException orSame(Path file, IOException failure) {
        if (failure instanceof FileSystemException refused
                && SystemErrors.NO_MORE_FILES.isIn(Objects.requireNonNullElse(refused.getReason(), ""))) {
            return new SystemLimitException(
                    file + " cannot be opened, too many files are open: raise the limit of this process"
                            + " (LimitNOFILE, ulimit -n) or of the system (fs.file-max)",
                    failure);
        }
        if (failure.getCause() instanceof OutOfMemoryError) {
            return new SystemLimitException(
                    file + " cannot be mapped, too many maps are in use: raise vm.max_map_count", failure);
        }
        return failure;
    }

    /// Whether the failure or any of its causes is an exception of this class.
    public static boolean isCauseOf(Throwable failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof SystemLimitException) {
                return true;
            }
        }
        return false;
    }
}
