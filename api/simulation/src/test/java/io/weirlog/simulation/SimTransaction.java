package io.weirlog.simulation;

import io.weirlog.coordinator.transaction.Producer;
import io.weirlog.record.TransactionMarker.Outcome;
import java.util.Optional;

/// A transaction as its client sees it.
final class SimTransaction {
    final String id;
    final Producer producer;
    /// Whether the producer has a new epoch with each transaction.
    final boolean rises;
    /// Counts the transactions of the id, over all of its processes.
    final int ordinal;
    /// Counts those of the producer's id, as its markers do; 0 before a coordinator has opened it.
    int number;
    /// Whether something that belongs to it was acknowledged.
    boolean isAcknowledged;
    /// Whether its client has nothing more to do with it.
    boolean isLeft;
    /// What the client was told; empty: it does not know.
    Optional<Outcome> told = Optional.empty();

    SimTransaction(String id, Producer producer, boolean rises, int ordinal) {
        this.id = id;
        this.producer = producer;
        this.rises = rises;
        this.ordinal = ordinal;
    }

    @Override
    public String toString() {
        return "transaction " + ordinal + " of " + id + " (number " + number + " of producer " + producer + ")"
                + told.map(outcome -> ", told " + outcome).orElse("");
    }
}
