package io.weirlog.log;

import java.nio.file.Path;

/// A segment has invalid bytes where a batch is expected.
public final class CorruptLogException extends DamagedLogException {
    private static final long serialVersionUID = 1;

    public CorruptLogException(Path file, long position, String problem) {
        super(String.valueOf(file.getFileName()), file + " is damaged at byte " + position + ": " + problem, null);
    }

    /// Creates the exception for offsets that are known to be damaged.
    CorruptLogException(Path file, OffsetRange marked) {
        super("", file + " is damaged at the offsets " + marked, null);
    }
}
