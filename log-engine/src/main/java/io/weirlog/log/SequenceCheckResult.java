package io.weirlog.log;

import io.weirlog.common.Offset;

/// The result of checking an idempotent producer's batch against the [ProducerTable] (P1).
public sealed interface SequenceCheckResult {
    /// The batch is the producer's next one, or carries no producer id: it is to be appended.
    record Accepted() implements SequenceCheckResult {}

    /// The batch is already in the log. It is not appended again, and the producer gets the original offsets.
    ///
    /// @param timestampMillis the latest time of its records
    record Duplicate(Offset baseOffset, Offset lastOffset, long timestampMillis) implements SequenceCheckResult {}

    /// The batch is or was in the log, but precedes the producer's remembered batches, so its offset is unknown.
    ///
    /// @param before all of it lies before this offset
    record OldDuplicate(Offset before) implements SequenceCheckResult {}

    /// Batches are missing between the producer's last one and this one, or it overlaps with them.
    record OutOfOrder(int expectedSequence, int foundSequence) implements SequenceCheckResult {}

    /// The producer is unknown, and the batch's sequence is not 0. Either its state was dropped, or its earlier batches
    /// never arrived.
    record UnknownProducer(int foundSequence) implements SequenceCheckResult {}

    /// A newer instance of the producer has taken over.
    record Fenced(short currentEpoch, short foundEpoch) implements SequenceCheckResult {}

    /// The producer has a transaction open, to which everything that it sends must belong.
    record OutsideTransaction(Offset transactionStart) implements SequenceCheckResult {}
}
