package io.weirlog.log.storage;

import java.io.IOException;

/// Recognises a full disk. Unlike a failed disk, it stays readable and works again once there is free space.
public final class DiskFull {
    private DiskFull() {}

    /// Whether the failure or any of its causes is ENOSPC or EDQUOT.
    public static boolean isCauseOf(IOException failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            var message = cause.getMessage();
            if (message != null && SystemErrors.NO_ROOM.isIn(message)) {
                return true;
            }
        }
        return false;
    }
}
