package io.weirlog.server.node.directory;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The data directories of the last start, with their mount points. They tell an unmounted disk from a new directory:
/// an unmounted disk leaves an empty directory on another disk.
///
/// ```
/// data-directories   in the node's directory; one line each with id, mount point and path, separated by tabs
/// ```
final class KnownDirectories {
    private static final Logger LOG = LoggerFactory.getLogger(KnownDirectories.class);
    private static final String FILE = "data-directories";

    private final Path file;
    /// What the file says.
    private final List<String> noted;

    private final Map<Path, Known> byPath = new LinkedHashMap<>();

    private record Known(UUID id, Path mountPoint) {}

    private KnownDirectories(Path file, List<String> noted) {
        this.file = file;
        this.noted = noted;
    }

    /// @param home the node's own folder
    static KnownDirectories read(Path home) throws IOException {
        var file = home.resolve(FILE);
        var result = new KnownDirectories(file, DirectoryFiles.lines(file));
        for (var line : result.noted) {
            try {
                var parts = line.split("\t", 3);
                result.byPath.put(Path.of(parts[2]), new Known(UUID.fromString(parts[0]), Path.of(parts[1])));
            } catch (IllegalArgumentException | IndexOutOfBoundsException e) {
                throw new IOException(
                        file + " is damaged at '" + line
                                + "': delete it once all disks of the data directories are mounted",
                        e);
            }
        }
        return result;
    }

    /// Why a folder must not be used, or made: its disk is not there.
    Optional<String> missing(Path root) throws IOException {
        var known = byPath.get(absolute(root));
        if (known == null
                || BrokerDirectory.isIdentified(root)
                || mountPoint(root).equals(known.mountPoint())) {
            return Optional.empty();
        }
        return Optional.of("its disk is not mounted: it was below " + known.mountPoint() + " and had the directory.id "
                + known.id() + ". Mount it, or delete its line in " + file + " to begin with an empty directory");
    }

    /// Notes the folders that are in use, and forgets those that are not configured any more. A full disk must not
    /// keep the node from starting: it writes only news, and goes on without them if it has to.
    void write(Collection<BrokerDirectory> opened, Collection<Path> configured) {
        try {
            for (var directory : opened) {
                byPath.put(absolute(directory.root()), new Known(directory.id(), mountPoint(directory.root())));
            }
            byPath.keySet()
                    .retainAll(
                            configured.stream().map(KnownDirectories::absolute).toList());
            var text = byPath.entrySet().stream()
                    .map(one -> one.getValue().id() + "\t" + one.getValue().mountPoint() + "\t" + one.getKey() + "\n")
                    .collect(Collectors.joining());
            if (!text.lines().toList().equals(noted)) {
                DirectoryFiles.write(file, text);
            }
        } catch (IOException e) {
            LOG.warn(
                    "{} is not up to date: a new data directory whose disk is not mounted at the next start will be"
                            + " treated as empty",
                    file,
                    e);
        }
    }

    private static Path absolute(Path path) {
        return path.toAbsolutePath().normalize();
    }

    /// The highest directory above the folder, or above where it would be, that is on the same file system.
    private static Path mountPoint(Path directory) throws IOException {
        var existing = absolute(directory);
        for (var parent = existing.getParent(); !Files.exists(existing) && parent != null; ) {
            existing = parent;
            parent = existing.getParent();
        }
        var highest = existing.toRealPath();
        var store = Files.getFileStore(highest);
        for (var parent = highest.getParent();
                parent != null && Files.getFileStore(parent).equals(store);
                parent = parent.getParent()) {
            highest = parent;
        }
        return highest;
    }
}
