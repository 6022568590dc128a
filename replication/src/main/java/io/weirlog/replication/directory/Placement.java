package io.weirlog.replication.directory;

import java.nio.file.Path;

/// The existing or future location of a partition's directory.
public sealed interface Placement {
    record In(Path directory) implements Placement {}

    /// The partition is, or may be, on a failed disk.
    record Offline(String reason, boolean journalNotReplayed) implements Placement {}
}
