package io.weirlog.log;

/// The segments that retention deleted from a log.
///
/// @param sizeBytes the size of the batches
public record RetentionResult(int segments, long sizeBytes) {}
