package io.weirlog.coordinator.transaction;

import io.weirlog.common.Invariant;
import java.util.Optional;
import java.util.OptionalLong;

/// A producer id that nobody else in the cluster has, for the next producer that needs one.
final class SpareProducerId {
    private OptionalLong id = OptionalLong.empty();

    boolean isMissing() {
        return id.isEmpty();
    }

    void give(long next) {
        Invariant.check(id.isEmpty(), "producer id %s is not used yet", id);
        id = OptionalLong.of(next);
    }

    /// Empty if there is none at the moment.
    Optional<Producer> take() {
        var taken = id;
        id = OptionalLong.empty();
        return taken.isPresent() ? Optional.of(Producer.first(taken.getAsLong())) : Optional.empty();
    }

    /// Who comes after a producer: the same id in its next epoch, or another id if it has none left.
    Optional<Producer> after(Producer former) {
        return former.isExhausted() ? take() : Optional.of(former.next());
    }
}
