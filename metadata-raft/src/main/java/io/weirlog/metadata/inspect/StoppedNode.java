package io.weirlog.metadata.inspect;

import io.weirlog.common.DirectoryLock;
import io.weirlog.common.DirectoryOwner;
import io.weirlog.metadata.QuorumConfig;
import io.weirlog.metadata.quorum.MetadataQuorum;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Properties;

/// Keeps a node from starting while its metadata are changed.
final class StoppedNode {
    private StoppedNode() {}

    @FunctionalInterface
    interface Change<T> {
        /// @param metadata the folder of the quorum
        T make(Path metadata) throws IOException, MetadataFilesException;
    }

    /// @param folder a node's data folder, or the metadata folder in it
    /// @throws MetadataFilesException if there are no metadata, or the node runs
    static <T> T change(Path folder, boolean dryRun, Change<T> change) throws IOException, MetadataFilesException {
        var metadata = Files.isDirectory(folder.resolve("metadata")) ? folder.resolve("metadata") : folder;
        var lockFile = metadata.resolve("lock");
        if (!Files.exists(lockFile)) {
            throw new MetadataFilesException("there is no metadata in " + folder);
        }
        var home = metadata.toAbsolutePath().normalize();
        checkOwner(metadata, home.resolveSibling("node.properties"));
        var owned = dryRun ? change : keepingOwner(lockFile, change);
        // Also take the node's lock, because a starting node locks the metadata only after asking other controllers.
        var nodeLock = home.resolveSibling("node.lock");
        return Files.exists(nodeLock)
                ? locked(nodeLock, metadata, _ -> locked(lockFile, metadata, owned))
                : locked(lockFile, metadata, owned);
    }

    /// A change that fails halfway has created files too.
    private static <T> Change<T> keepingOwner(Path lockFile, Change<T> change) {
        return metadata -> {
            var owner = DirectoryOwner.of(List.of(lockFile));
            try {
                return change.make(metadata);
            } finally {
                if (owner.isPresent()) {
                    owner.get().giveTree(metadata);
                }
            }
        };
    }

    /// Rejects the metadata of another cluster or node, with which this node would refuse to start.
    private static void checkOwner(Path metadata, Path nodeProperties) throws IOException, MetadataFilesException {
        if (!Files.exists(nodeProperties)) {
            return;
        }
        var node = new Properties();
        try (var text = Files.newBufferedReader(nodeProperties)) {
            node.load(text);
        }
        var group = QuorumConfig.idOfCluster(node.getProperty("cluster.id", ""));
        if (!MetadataFiles.open(metadata).current().endsWith(group + "/current")) {
            throw new MetadataFilesException(metadata + " belongs to another cluster than " + nodeProperties);
        }
        var voter = MetadataQuorum.formerVoter(metadata);
        if (voter.isPresent() && !voter.get().toString().equals(node.getProperty("node.id"))) {
            throw new MetadataFilesException(
                    metadata + " belongs to node " + voter.get() + ", unlike " + nodeProperties);
        }
    }

    private static <T> T locked(Path lockFile, Path metadata, Change<T> change)
            throws IOException, MetadataFilesException {
        try (var lock = new DirectoryLock(lockFile)) {
            if (!lock.tryAcquire()) {
                throw new MetadataFilesException("a node is using " + metadata + ": stop it first");
            }
            return change.make(metadata);
        }
    }
}
