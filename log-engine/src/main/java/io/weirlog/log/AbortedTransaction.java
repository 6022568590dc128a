package io.weirlog.log;

/// A producer's transaction that was aborted: readers of committed records leave out the producer's transactional
/// batches of these offsets.
///
/// @param firstOffset the offset of its first record
/// @param lastOffset the offset of its abort marker
/// @param lastStableOffset no later marker aborts a batch before it. As a rule, it is the last stable offset just
///     after the marker was appended
public record AbortedTransaction(long producerId, long firstOffset, long lastOffset, long lastStableOffset) {}
