package io.weirlog.server.node.repair;

import io.weirlog.common.DirectoryLock;
import io.weirlog.common.DirectoryOwner;
import io.weirlog.log.storage.FileStorage;
import io.weirlog.log.storage.Storage;
import io.weirlog.server.node.directory.Ballast;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeSet;
import java.util.stream.Stream;

/// Finds the node that a path belongs to, and keeps it from starting during a repair.
final class NodeFiles {
    static final Storage STORAGE = new FileStorage();
    static final String PARTITIONS = "partitions";
    static final String REMOVED = "[a-z-]+\\.removed\\d+";

    static final List<String> LOCKS = List.of("node.lock", "data.lock");

    private NodeFiles() {}

    @FunctionalInterface
    interface Repair<T> {
        T run() throws IOException;
    }

    /// Holds the locks of all directories above these paths. A read-only snapshot needs none.
    static <T> T locked(List<Path> paths, Repair<T> repair) throws IOException {
        var files = new TreeSet<Path>();
        for (var directory : paths.stream().flatMap(NodeFiles::upwards).toList()) {
            for (var name : LOCKS) {
                if (Files.isWritable(directory.resolve(name))) {
                    files.add(directory.resolve(name).toRealPath());
                }
            }
        }
        var locks = new ArrayList<DirectoryLock>();
        try {
            for (var file : files) {
                locks.add(new DirectoryLock(file));
                if (!locks.getLast().tryAcquire()) {
                    throw new IOException("a node is using " + file.getParent() + ": stop it first");
                }
            }
            return repair.run();
        } finally {
            locks.forEach(DirectoryLock::close);
        }
    }

    /// Returns the path relative to the nearest directory of a node: empty text for that directory itself.
    static String placeOf(Path path) throws IOException {
        return dataDirectoryOf(path)
                .orElseThrow(() -> new IOException(path + " is in no data directory"))
                .relativize(path)
                .toString();
    }

    static Optional<Path> dataDirectoryOf(Path path) {
        return upwards(path)
                .filter(directory -> !nameOf(directory).matches(REMOVED))
                .filter(NodeFiles::isDataDirectory)
                .findFirst();
    }

    /// Returns the user who must get the files that root creates at this path.
    static Optional<DirectoryOwner> ownerOf(Path path) throws IOException {
        var top = dataDirectoryOf(path).orElse(path);
        return DirectoryOwner.of(
                Stream.concat(LOCKS.stream().map(top::resolve), Stream.of(top)).toList());
    }

    /// Gives what a repair has created to the user of the node in whose directory it is.
    static void giveToNode(Path created) throws IOException {
        var owner = ownerOf(created);
        if (owner.isPresent()) {
            owner.get().giveTree(created);
        }
    }

    static boolean isDataDirectory(Path directory) {
        return Stream.concat(LOCKS.stream(), Stream.of("node.properties", "data.properties"))
                .anyMatch(name -> Files.exists(directory.resolve(name)));
    }

    /// Lists a directory without the entries that stay with a volume.
    static List<String> contentOf(Path directory) throws IOException {
        return STORAGE.list(directory).stream()
                .filter(name -> !LOCKS.contains(name) && !name.equals("lost+found") && !name.matches(REMOVED))
                .filter(name -> !name.equals(Ballast.NAME))
                .sorted()
                .toList();
    }

    /// Moves the entries one by one, because a mount point cannot be renamed.
    static void moveContent(Path from, Path to) throws IOException {
        for (var name : contentOf(from)) {
            Files.move(from.resolve(name), to.resolve(name));
        }
        STORAGE.syncDirectory(to);
        STORAGE.syncDirectory(from);
    }

    /// Returns a free name in the directory that every version of the node ignores.
    static Path unusedName(Path directory, String name) {
        var stem = name + (nameOf(directory).equals(PARTITIONS) ? ".stray" : ".removed");
        for (int number = 1; ; number++) {
            if (!Files.exists(directory.resolve(stem + number))) {
                return directory.resolve(stem + number);
            }
        }
    }

    static String nameOf(Path path) {
        return String.valueOf(path.getFileName());
    }

    private static Stream<Path> upwards(Path path) {
        return Stream.iterate(path, Objects::nonNull, Path::getParent);
    }
}
