package io.weirlog.metadata.ratis;

import io.weirlog.common.AtomicFile;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/// Makes the writes of the previous process durable. Ratis treats everything that it reads at startup as synced, and
/// would acknowledge it. But a killed process may not have synced its last entries, and after a failed sync the page
/// cache may hold entries that the disk lacks.
final class FormerWrites {
    /// This name must not resemble a segment's: Ratis would read a leftover `log_inprogress_7.tmp` and fail to start.
    private static final String TEMPORARY = "rewritten.tmp";

    private FormerWrites() {}

    /// Syncs the log and the votes. Call this before Ratis opens the log. The open segment is rewritten, because a
    /// failed sync leaves no dirty pages for a second sync to write.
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

    /// Atomically creates or replaces `segment` with `content`.
    static void write(Path segment, byte[] content) throws IOException {
        AtomicFile.write(segment, content, temporary(segment));
    }

    static Path temporary(Path segment) {
        return segment.resolveSibling(TEMPORARY);
    }

    /// Syncs `directory` and all files and directories below it.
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
