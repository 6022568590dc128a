package io.weirlog.server.node.directory;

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
        return SmallFiles.readLines(STORAGE, file).orElse(List.of());
    }

    static Properties properties(Path file) throws IOException {
        var properties = new Properties();
        properties.load(new StringReader(String.join("\n", lines(file))));
        return properties;
    }
}
