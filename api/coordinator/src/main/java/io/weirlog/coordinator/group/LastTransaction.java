package io.weirlog.coordinator.group;

/// The last transaction of a producer that has ended here: what belongs to it, or to an earlier one, comes too late.
///
/// @param transaction which of the producer's transactions it was
public record LastTransaction(int transaction, long endMillis) {}
