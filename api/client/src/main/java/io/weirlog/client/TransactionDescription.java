package io.weirlog.client;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/// A transactional id and its transaction, as the coordinator sees them.
///
/// @param timeout how long a transaction may be open
/// @param partitions those that the transaction has written to; partitions of `__offsets` stand for offsets of groups
/// @param abortedWithin how long the open transaction has left; empty if none is open
/// @param lastEndedBy empty if no transaction of the id has ended yet
/// @param used the time of the last change
public record TransactionDescription(
        TransactionListing summary,
        Duration timeout,
        List<PartitionRef> partitions,
        Optional<Duration> abortedWithin,
        Optional<TransactionEnder> lastEndedBy,
        Instant used) {
    public TransactionDescription {
        partitions = List.copyOf(partitions);
    }
}
