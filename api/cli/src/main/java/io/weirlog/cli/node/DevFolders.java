package io.weirlog.cli.node;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Finds the default archive of `weirlog dev`, and keeps the command's directories out of version control.
///
/// @param ignored the directories that hold none of the user's own files
record DevFolders(Path data, Optional<Path> archive, List<Path> ignored) {
    private static final Logger LOG = LoggerFactory.getLogger(DevFolders.class);
    static final String ARCHIVE = "weirlog-archive";

    /// This file in the data directory has the path of the archive.
    private static final String ARCHIVE_PATH = "dev-archive.txt";

    /// Looks at the directories before the nodes write to them.
    static DevFolders beforeStart(Path data, Optional<Path> archive) {
        var ignored = Stream.concat(Stream.of(data), archive.stream())
                .filter(folder -> folder.endsWith("weirlog-data")
                        || folder.endsWith(ARCHIVE)
                        || names(folder).isEmpty())
                .toList();
        return new DevFolders(data, archive, ignored);
    }

    /// Returns the directory that has this cluster's archive, or the place for a new one.
    ///
    /// The remembered path is tried last, so that a copied project uses its own copy of the archive. A new cluster
    /// uses an existing archive in the current directory, because the user may want to restore from it.
    static Path defaultArchive(Path dataDir, Path current) {
        var data = current.resolve(dataDir).normalize();
        var here = current.resolve(ARCHIVE);
        var parent = Objects.requireNonNullElse(data.getParent(), current);
        var beside = parent.resolve(ARCHIVE);
        var remembered = lines(data.resolve(ARCHIVE_PATH)).findFirst().map(Path::of);
        boolean besideIsUsable = !data.equals(current) && (Files.isWritable(parent) || !Files.exists(parent));
        return Stream.concat(Stream.of(here, beside), remembered.stream())
                .filter(archive -> holdsArchiveOf(data, archive))
                .findFirst()
                .or(() -> remembered)
                .orElse(besideIsUsable && !Files.exists(here) ? beside : here);
    }

    /// Writes the files. The nodes work without them, so a failure is only logged.
    void afterStart() {
        try {
            if (archive.isPresent() && holdsArchiveOf(data, archive.get())) {
                Files.writeString(data.resolve(ARCHIVE_PATH), archive.get() + "\n");
            }
            for (var folder : ignored) {
                var file = folder.resolve(".gitignore");
                if (Files.isDirectory(folder) && !Files.exists(file)) {
                    Files.writeString(file, "*\n");
                }
            }
        } catch (IOException e) {
            LOG.warn("cannot write .gitignore or {}: {}", ARCHIVE_PATH, e.toString());
        }
    }

    private static boolean holdsArchiveOf(Path data, Path archive) {
        return Stream.of("node.properties", DevCluster.FILE)
                .flatMap(file -> lines(data.resolve(file)))
                .filter(line -> line.startsWith("cluster.id="))
                .map(line -> line.substring("cluster.id=".length()) + ".")
                .anyMatch(prefix -> names(archive).stream().anyMatch(name -> name.startsWith(prefix)));
    }

    private static List<String> names(Path folder) {
        var names = folder.toFile().list();
        return names == null ? List.of() : List.of(names);
    }

    private static Stream<String> lines(Path file) {
        try {
            return Files.readAllLines(file).stream().filter(line -> !line.isBlank() && line.indexOf(0) < 0);
        } catch (IOException _) {
            // The file is absent in a new directory, and the node reports an unreadable directory.
            return Stream.empty();
        }
    }
}
