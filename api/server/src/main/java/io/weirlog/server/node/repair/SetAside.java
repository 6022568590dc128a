package io.weirlog.server.node.repair;

import static io.weirlog.server.node.repair.NodeFiles.STORAGE;

import io.weirlog.log.storage.SmallFiles;
import io.weirlog.replication.directory.StrayDirectories;
import io.weirlog.server.node.directory.UnfinishedRepair;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;

/// Takes parts of a node's directory out of use, and deletes only such parts.
public final class SetAside {
    static final int COPIES_MAX = 5;

    private SetAside() {}

    /// Renames a part of a stopped node's directory, or all its content, and returns the new path.
    public static Path move(Path given) throws IOException {
        var path = given.toRealPath();
        var place = NodeFiles.placeOf(path);
        return NodeFiles.locked(List.of(path), () -> {
            if (place.isEmpty()) {
                return moveAll(path);
            }
            if (place.matches("partitions/(journal|[^/]+-\\d+)")) {
                return StrayDirectories.quarantine(STORAGE, SmallFiles.directoryOf(path), NodeFiles.nameOf(path));
            }
            if (place.matches("metadata|partitions|data-directories")) {
                return rename(path);
            }
            throw new IOException(
                    given + " is neither a data directory, nor its metadata, partitions, data-directories,"
                            + " journal or a log");
        });
    }

    public static boolean isEmptyDataDirectory(Path path) throws IOException {
        return NodeFiles.isDataDirectory(path)
                && NodeFiles.contentOf(path).isEmpty()
                && !Files.exists(path.resolve(UnfinishedRepair.NAME));
    }

    /// Also reunites the entries that an interrupted repair has left in two places.
    private static Path moveAll(Path root) throws IOException {
        var staged = Files.createDirectories(root.resolve(UnfinishedRepair.NAME));
        NodeFiles.giveToNode(staged);
        STORAGE.syncDirectory(root);
        try {
            NodeFiles.moveContent(root, staged);
        } catch (IOException e) {
            // An entry that is a mount point never moves, so a repetition would not help.
            NodeFiles.moveContent(staged, root);
            Files.delete(staged);
            throw e;
        }
        var aside = Files.move(staged, NodeFiles.unusedName(root, "all"));
        STORAGE.syncDirectory(root);
        return aside;
    }

    /// Renames an entry that the node sets aside by itself, under its lock. The last number is used again, so a
    /// repeated cause neither fills the disk nor displaces the first copies.
    public static Path renameBounded(Path path) throws IOException {
        var parent = SmallFiles.directoryOf(path.toAbsolutePath());
        var names = IntStream.rangeClosed(1, COPIES_MAX)
                .mapToObj(number -> parent.resolve(NodeFiles.nameOf(path) + ".removed" + number))
                .toList();
        if (names.stream().allMatch(Files::exists)) {
            deleteTree(names.getLast());
        }
        return rename(path);
    }

    /// Renames an entry of a directory whose lock the caller holds, and returns the new path.
    private static Path rename(Path path) throws IOException {
        var parent = SmallFiles.directoryOf(path.toAbsolutePath());
        var aside = Files.move(path, NodeFiles.unusedName(parent, NodeFiles.nameOf(path)));
        STORAGE.syncDirectory(parent);
        return aside;
    }

    /// Deletes something that a node or an operator has set aside. The node may run.
    public static void delete(Path given) throws IOException {
        var path = given.toRealPath();
        var place = NodeFiles.placeOf(path);
        if (place.startsWith(UnfinishedRepair.NAME)
                || !place.matches("(partitions/[^/]+\\.stray\\d*|" + NodeFiles.REMOVED + ")(/.*)?")) {
            throw new IOException(given + " is not set aside: only *.stray and *.removed can be deleted");
        }
        deleteTree(path);
    }

    private static void deleteTree(Path path) throws IOException {
        try (var tree = Files.walk(path)) {
            for (var file : tree.toList().reversed()) {
                Files.delete(file);
            }
        }
    }
}
