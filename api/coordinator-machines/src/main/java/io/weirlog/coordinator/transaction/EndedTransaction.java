package io.weirlog.coordinator.transaction;

import io.weirlog.common.Invariant;
import io.weirlog.record.TransactionMarker.Outcome;

/// How a transaction was ended. Kept until the next one ends, so that a retry gets the same answer.
///
/// @param number numbers the transactions of the producer id from 1. Markers carry it, which distinguishes a late
///     marker from those of later transactions (P5)
/// @param producer the id and epoch in the transaction's batches
/// @param markerEpoch the epoch of its markers: the producer's next epoch, or the same one for a client that keeps its
///     epoch across transactions (Kafka clients before KIP-890)
/// @param next the id and epoch for the next transaction
public record EndedTransaction(
        int number, Producer producer, short markerEpoch, Outcome outcome, EndCause cause, Producer next) {
    public EndedTransaction {
        Invariant.check(
                markerEpoch == producer.epoch() || markerEpoch == producer.epoch() + 1,
                "P4: a transaction of epoch %s ends in epoch %s",
                producer.epoch(),
                markerEpoch);
    }

    /// Whether the markers have a newer epoch than the batches.
    public boolean epochRises() {
        return markerEpoch > producer.epoch();
    }
}
