package io.weirlog.metadata.ratis;

import io.weirlog.metadata.codec.AtomicFile;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/// Makes durable what a former process left behind. Ratis counts all that it reads at its start as synced, and
/// would acknowledge it. But a process that was killed may not have synced its last entries, and after a sync that
/// failed the system may show entries that the disk does not have.
final class FormerWrites {
    /// Ratis takes `log_inprogress_7.tmp` for a segment too, and would not start where one was left behind.
    private static final String TEMPORARY = "rewritten.tmp";

    private FormerWrites() {}

    /// To be called before Ratis opens the log. A sync that failed leaves nothing to be synced again, so the open
    /// segment is written anew.
    ///
    /// @param current Ratis' directory of the log and the votes, which need not exist
    static void makeDurable(Path current) throws IOException {
        if (!Files.isDirectory(current)) {
            return;
        }
        try (var files = Files.newDirectoryStream(current, Files::isRegularFile)) {
            for (var file : files) {
                var name = String.valueOf(file.getFileName());
                if (name.startsWith(RaftLogNames.OPEN) && RaftLogNames.isName(name)) {
                    write(file, Files.readAllBytes(file));
                } else {
                    sync(file);
                }
            }
        }
        AtomicFile.syncDirectory(current);
    }

    /// Puts `content` in the place of a segment, or of none.
    static void write(Path segment, byte[] content) throws IOException {
        AtomicFile.write(segment, content, temporary(segment));
    }

    static Path temporary(Path segment) {
        return segment.resolveSibling(TEMPORARY);
    }

    /// Syncs everything below `directory`, names included.
    static void syncTree(Path directory) throws IOException {
        try (var entries = Files.newDirectoryStream(directory)) {
            for (var entry : entries) {
                if (Files.isDirectory(entry)) {
                    syncTree(entry);
                } else {
                    sync(entry);
                }
            }
        }
        AtomicFile.syncDirectory(directory);
    }

    private static void sync(Path file) throws IOException {
        try (var channel = FileChannel.open(file, StandardOpenOption.READ)) {
            channel.force(true);
        }
    }
}
