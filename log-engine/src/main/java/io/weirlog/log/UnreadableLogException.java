package io.weirlog.log;

import java.io.IOException;
import java.nio.file.Path;

/// A segment cannot be read: the disk returned an error, or the file is missing or too short. A later read may succeed.
public final class UnreadableLogException extends DamagedLogException {
    private static final long serialVersionUID = 1;

    UnreadableLogException(Path file, long position, IOException cause) {
        super(
                String.valueOf(file.getFileName()),
                file + " cannot be read from byte " + position + ": " + cause.getMessage(),
                cause);
    }
}
