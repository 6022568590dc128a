package io.weirlog.server.node.directory;

import io.weirlog.common.DirectoryLock;
import io.weirlog.log.storage.FileStorage;
import io.weirlog.log.storage.SmallFiles;
import io.weirlog.log.storage.Storage;
import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Properties;

/// The text files that identify a node's folders. Reading one also repairs it or its copy ([SmallFiles]).
final class DirectoryFiles {
    private static final Storage STORAGE = new FileStorage();

    private DirectoryFiles() {}

    static void write(Path file, String text) throws IOException {
        SmallFiles.replace(STORAGE, file.toAbsolutePath(), text);
    }

    /// Deletes a file and its copy, if they exist.
    static void delete(Path file) throws IOException {
        Files.deleteIfExists(SmallFiles.temporary(file));
        Files.deleteIfExists(file);
        STORAGE.syncDirectory(SmallFiles.directoryOf(file.toAbsolutePath()));
    }

    /// Returns no lines if there is no file.
    static List<String> lines(Path file) throws IOException {
        if (STORAGE.exists(file)) {
            SmallFiles.mend(STORAGE, file);
        }
        return peek(file);
    }

    /// As [#lines], but repairs nothing.
    static List<String> peek(Path file) throws IOException {
        return SmallFiles.readLines(STORAGE, file).orElse(List.of());
    }

    /// Returns whether a process holds this lock file. A missing one is not created.
    static boolean isLocked(Path file) throws IOException {
        if (!Files.exists(file)) {
            return false;
        }
        try (var probe = new DirectoryLock(file)) {
            return !probe.tryAcquire();
        }
    }

    static Properties properties(Path file) throws IOException {
        return properties(lines(file));
    }

    static Properties properties(List<String> lines) throws IOException {
        var properties = new Properties();
        properties.load(new StringReader(String.join("\n", lines)));
        return properties;
    }
}
