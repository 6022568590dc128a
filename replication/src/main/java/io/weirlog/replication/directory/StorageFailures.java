package io.weirlog.replication.directory;

import io.weirlog.log.PartitionLog;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Objects;

/// Receives the failures of logs, and decides whether the other logs on the same disk are affected.
public interface StorageFailures {
    /// A write or sync has failed.
    void failed(PartitionLog log, IOException failure);

    /// A partition's directory could not be opened.
    void cannotOpen(Path directory, IOException failure);

    /// The data directory that a partition's directory is in.
    static Path folderOf(Path directory) {
        return Objects.requireNonNull(directory.getParent(), "a partition's directory is in a data directory");
    }
}
