package io.weirlog.metadata.inspect;

import io.weirlog.common.DirectoryLock;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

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
    static <T> T change(Path folder, Change<T> change) throws IOException, MetadataFilesException {
        var metadata = Files.isDirectory(folder.resolve("metadata")) ? folder.resolve("metadata") : folder;
        var lockFile = metadata.resolve("lock");
        if (!Files.exists(lockFile)) {
            throw new MetadataFilesException("there is no metadata in " + folder);
        }
        try (var lock = new DirectoryLock(lockFile)) {
            if (!lock.tryAcquire()) {
                throw new MetadataFilesException("a node is using " + metadata + ": stop it first");
            }
            return change.make(metadata);
        }
    }
}
