package io.weirlog.coordinator.group;

/// An offset that is committed together with a transaction, or not at all.
///
/// @param transaction which of the producer's transactions it is
/// @param order among the offsets that are pending for the partition: the later one has the higher number
public record PendingOffset(int transaction, long order, CommittedOffset offset) {}
