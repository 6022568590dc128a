package io.weirlog.coordinator.transaction;

import io.weirlog.common.Invariant;
import io.weirlog.record.TransactionMarker.Outcome;

/// How a transaction was ended. Kept until the next one ends, so that a request that comes again gets the first answer.
///
/// @param number counts the transactions of the producer's id from 1; the markers have it, so that one that comes late
///     can be told from those of the transactions after it (P5)
/// @param producer that its batches are of
/// @param markerEpoch in which its markers are written: the next one of the producer, or the same for a client that
///     keeps its epoch over many transactions (Kafka's before KIP-890)
/// @param next who writes the transaction after it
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
