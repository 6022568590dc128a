package io.weirlog.coordinator.transaction;

import io.weirlog.record.TransactionMarker.Outcome;
import java.util.Optional;

/// One transaction as its client sees it.
final class SimAttempt {
    final int number;
    private final String name;
    /// What the client was told; empty: it does not know.
    Optional<Outcome> told = Optional.empty();

    SimAttempt(int number, String name) {
        this.number = number;
        this.name = name;
    }

    @Override
    public String toString() {
        return name;
    }
}
