package io.weirlog.server.node.directory;

import io.weirlog.common.AtomicFile;
import io.weirlog.common.DirectoryLock;
import io.weirlog.server.NodeStartException;
import io.weirlog.server.peer.NodeIdentity;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Properties;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// One data directory of a broker. It is locked while the node runs, and belongs to one node of one cluster for good.
/// It keeps its id wherever it is mounted.
///
/// ```
/// data.properties   format.version, directory.id, cluster.id, node.id
/// data.lock         held by the running process
/// partitions/       one directory for each partition
/// ```
public final class BrokerDirectory implements AutoCloseable {
    private static final String FORMAT_VERSION = "1";
    private static final String PROPERTIES = "data.properties";
    private static final String LOCK = "data.lock";

    private final Path root;
    private final UUID id;
    private final DirectoryLock lock;

    private BrokerDirectory(Path root, UUID id, DirectoryLock lock) {
        this.root = root;
        this.id = id;
        this.lock = lock;
    }

    /// Locks the directory for a node, creating it if necessary.
    ///
    /// @throws NodeStartException if it belongs to another node or is in use
    /// @throws IOException if it cannot be used at all: the disk may have failed
    static BrokerDirectory open(Path root, NodeIdentity owner) throws IOException, NodeStartException {
        PrivateDirectory.create(root);
        var lock = new DirectoryLock(root.resolve(LOCK));
        try {
            if (!lock.tryAcquire()) {
                throw new NodeStartException("data directory " + root
                        + " is in use by another Weirlog process: stop it, or give another in data.dirs");
            }
            UnfinishedRepair.requireNone(root);
            var id = identify(root, owner);
            Files.createDirectories(partitionsIn(root));
            AtomicFile.syncDirectory(root);
            return new BrokerDirectory(root, id, lock);
        } catch (IOException | NodeStartException e) {
            lock.close();
            throw e;
        }
    }

    /// Returns the subdirectory that holds a data directory's partitions.
    public static Path partitionsIn(Path root) {
        return root.resolve("partitions");
    }

    /// Whether a node has written its identity file to the directory.
    static boolean isIdentified(Path root) {
        return Files.exists(root.resolve(PROPERTIES));
    }

    /// Returns the folder's id as it is stored; empty text if it has none.
    static String idIn(Path root) throws IOException {
        return isIdentified(root)
                ? DirectoryFiles.properties(root.resolve(PROPERTIES)).getProperty("directory.id", "")
                : "";
    }

    /// @param owner the `cluster.id` and `node.id` of a node
    static boolean hasOtherOwner(Path root, Properties owner) throws IOException {
        var found =
                isIdentified(root) ? DirectoryFiles.properties(DirectoryFiles.peek(root.resolve(PROPERTIES))) : owner;
        return Stream.of("cluster.id", "node.id")
                .anyMatch(key -> !found.getProperty(key, "").equals(owner.getProperty(key)));
    }

    static boolean isLocked(Path root) throws IOException {
        return DirectoryFiles.isLocked(root.resolve(LOCK));
    }

    static void forgetOwner(Path root) throws IOException {
        DirectoryFiles.delete(root.resolve(PROPERTIES));
    }

    private static UUID identify(Path root, NodeIdentity owner) throws IOException, NodeStartException {
        var file = root.resolve(PROPERTIES);
        if (!Files.exists(file)) {
            var id = UUID.randomUUID();
            var text = "format.version=" + FORMAT_VERSION + "\ndirectory.id=" + id + "\ncluster.id=" + owner.clusterId()
                    + "\nnode.id=" + owner.nodeId() + "\n";
            DirectoryFiles.write(file, text);
            return id;
        }
        var properties = DirectoryFiles.properties(file);
        check(root, properties, "format.version", FORMAT_VERSION, "use the program version that wrote it");
        check(root, properties, "cluster.id", owner.clusterId(), "correct data.dirs or cluster.id");
        check(root, properties, "node.id", owner.nodeId().toString(), "correct data.dirs or node.id");
        return directoryId(root, properties.getProperty("directory.id"));
    }

    private static void check(Path root, Properties properties, String key, String expected, String remedy)
            throws NodeStartException {
        var found = properties.getProperty(key, "");
        if (!found.equals(expected)) {
            throw new NodeStartException(
                    "data directory " + root + " has " + key + " '" + found + "', not " + expected + ": " + remedy);
        }
    }

    private static UUID directoryId(Path root, @Nullable String text) throws NodeStartException {
        try {
            return UUID.fromString(text == null ? "" : text);
        } catch (IllegalArgumentException e) {
            throw new NodeStartException(
                    "data directory " + root + " has the directory.id '" + text + "' in " + PROPERTIES
                            + ", which is invalid: the file is damaged",
                    e);
        }
    }

    Path root() {
        return root;
    }

    UUID id() {
        return id;
    }

    @Override
    public void close() {
        lock.close();
    }
}
