package io.weirlog.server.node.directory;

import io.weirlog.common.AtomicFile;
import io.weirlog.metadata.quorum.MetadataQuorum;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.List;
import java.util.Properties;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Releases the directories of a node that has neither stored a partition nor voted. A first start with a wrong
/// `node.id` or `cluster.id` leaves such directories, and the corrected configuration must be able to use them.
final class UnusedDirectories {
    private UnusedDirectories() {}

    /// Returns false if a directory of the node is in use, missing, another node's or no longer configured. A copy of
    /// a node's directory lists the original's data directories, and must leave them alone. Writes nothing.
    ///
    /// @param home the node's own directory
    /// @param configured its data directories
    /// @param owner the content of its `node.properties`
    static boolean areAll(Path home, List<Path> configured, Properties owner) throws IOException {
        var roots = present(home, configured);
        if (!roots.containsAll(KnownDirectories.peek(home).roots())) {
            return false;
        }
        for (var root : roots) {
            if (!hasNoLogs(root) || BrokerDirectory.hasOtherOwner(root, owner) || BrokerDirectory.isLocked(root)) {
                return false;
            }
        }
        return MetadataQuorum.isUnused(home.resolve("metadata"));
    }

    /// Removes the former ids from the unused data directories. The caller replaces `node.properties` afterwards, so
    /// an interrupted release is repeated at the next start. The quorum's start sets the metadata aside.
    static void release(Path home, List<Path> configured) throws IOException {
        for (var root : present(home, configured)) {
            empty(BrokerDirectory.partitionsIn(root));
            BrokerDirectory.forgetOwner(root);
        }
        KnownDirectories.read(home).delete();
        Files.deleteIfExists(home.resolve("clean-stop"));
    }

    /// Leaves out new directories, and those whose disk is not mounted.
    private static Set<Path> present(Path home, List<Path> configured) {
        return Stream.concat(Stream.of(home), configured.stream())
                .map(root -> root.toAbsolutePath().normalize())
                .filter(root -> Files.exists(BrokerDirectory.partitionsIn(root)))
                .collect(Collectors.toSet());
    }

    private static boolean hasNoLogs(Path root) throws IOException {
        return entries(BrokerDirectory.partitionsIn(root)).stream()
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
