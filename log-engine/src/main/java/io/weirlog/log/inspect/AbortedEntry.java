package io.weirlog.log.inspect;

/// An entry of a segment's transaction index: a transaction that was aborted.
///
/// @param lastOffset the offset of its abort marker
/// @param lastStableOffset the last stable offset just after the marker was appended
public record AbortedEntry(long producerId, long firstOffset, long lastOffset, long lastStableOffset) {}
