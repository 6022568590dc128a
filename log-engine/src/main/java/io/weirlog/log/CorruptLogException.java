package io.weirlog.log;

import java.nio.file.Path;

/// A segment holds something that is not a batch where one must be.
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
