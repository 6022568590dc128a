package io.weirlog.metadata.ratis;

import java.time.Instant;

/// A snapshot of the metadata on this node's disk.
///
/// @param index the index of the last log entry that the snapshot includes
public record SnapshotFile(long index, long sizeBytes, Instant written) {}
