package io.weirlog.coordinator.transaction;

import io.weirlog.common.Invariant;
import java.util.Optional;
import java.util.OptionalLong;

/// Holds an unused, cluster-wide unique producer id for the next producer that needs one.
final class SpareProducerId {
    private OptionalLong id = OptionalLong.empty();

    boolean isMissing() {
        return id.isEmpty();
    }

    void give(long next) {
        Invariant.check(id.isEmpty(), "producer id %s is not used yet", id);
        id = OptionalLong.of(next);
    }

    /// Takes the spare producer id, or returns empty if none is available.
    Optional<Producer> take() {
        var taken = id;
        id = OptionalLong.empty();
        return taken.isPresent() ? Optional.of(Producer.first(taken.getAsLong())) : Optional.empty();
    }

    /// Returns the same id with the next epoch, or the spare id if the epochs are exhausted.
    Optional<Producer> after(Producer former) {
        return former.isExhausted() ? take() : Optional.of(former.next());
    }
}
