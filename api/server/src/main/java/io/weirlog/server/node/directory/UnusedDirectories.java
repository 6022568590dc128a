package io.weirlog.server.node.directory;

import io.weirlog.metadata.codec.AtomicFile;
import io.weirlog.metadata.quorum.MetadataQuorum;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Properties;

/// Releases the directories of a node that has neither stored a partition nor voted. A first start with a wrong
/// `node.id` or `cluster.id` leaves such directories, and the corrected configuration must be able to use them.
final class UnusedDirectories {
    private UnusedDirectories() {}

    /// Returns false if a directory of the node is in use, missing or another node's.
    ///
    /// @param home the node's own directory
    /// @param owner the content of its `node.properties`
    static boolean areAll(Path home, Properties owner) throws IOException {
        for (var root : roots(home)) {
            if (!hasNoLogs(root) || BrokerDirectory.hasOtherOwner(root, owner)) {
                return false;
            }
        }
        return MetadataQuorum.isUnused(home.resolve("metadata"));
    }

    /// Removes the former ids from the unused data directories. The caller replaces `node.properties` afterwards, so
    /// an interrupted release is repeated at the next start. The quorum's start sets the metadata aside.
    static void release(Path home) throws IOException {
        for (var root : roots(home)) {
            empty(BrokerDirectory.partitionsIn(root));
            BrokerDirectory.forgetOwner(root);
        }
        KnownDirectories.read(home).delete();
        Files.deleteIfExists(home.resolve("clean-stop"));
    }

    private static List<Path> roots(Path home) throws IOException {
        var roots = new ArrayList<>(KnownDirectories.read(home).roots());
        if (Files.exists(BrokerDirectory.partitionsIn(home))) {
            roots.add(home);
        }
        return roots;
    }

    /// A disk that is not mounted lacks the directory, and may have logs.
    private static boolean hasNoLogs(Path root) throws IOException {
        var partitions = BrokerDirectory.partitionsIn(root);
        return Files.isDirectory(partitions)
                && entries(partitions).stream()
                        .allMatch(file -> Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS)
                                && !String.valueOf(file.getFileName()).contains(".stray"));
    }

    /// The checkpoints and markers beside the logs describe the former node.
    private static void empty(Path partitions) throws IOException {
        for (var file : entries(partitions)) {
            Files.delete(file);
        }
        AtomicFile.syncDirectory(partitions);
    }

    private static List<Path> entries(Path directory) throws IOException {
        try (var entries = Files.list(directory)) {
            return entries.toList();
        }
    }
}
