package io.weirlog.kafka.migrate;

/// The offset range of a source partition.
///
/// @param start the first offset
/// @param stableEnd where the first open transaction begins, or `end`
/// @param end one past the last offset, be it a record's or a transaction marker's
public record SourceRange(long start, long stableEnd, long end) {}
