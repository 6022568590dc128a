package io.weirlog.coordinator.queue;

/// A topic of an ordered queue has got more partitions, so a key may have unread jobs in two of them.
///
/// @param partitionsBefore the number of the first added partition; 0 if the queue has not seen the growth
/// @param untilWallMillis producers may use the former number of partitions until then
public record Growth(int partitionsBefore, long untilWallMillis) {}
