package io.weirlog.coordinator.transaction;

import io.weirlog.common.Invariant;

/// A producer id with an epoch. Older epochs of the same id are fenced.
public record Producer(long id, short epoch) {
    /// The last epoch that a producer gets. The one after it is left for the marker that ends its transaction.
    public static final short EPOCH_MAX = Short.MAX_VALUE - 1;

    public Producer {
        Invariant.check(id >= 0, "negative producer id %s", id);
        Invariant.check(epoch >= 0, "negative producer epoch %s", epoch);
    }

    static Producer first(long id) {
        return new Producer(id, (short) 0);
    }

    /// Whether the id has no further epoch for a producer.
    boolean isExhausted() {
        return epoch >= EPOCH_MAX;
    }

    Producer next() {
        Invariant.check(epoch < Short.MAX_VALUE, "P4: producer %s has no epoch after %s", id, epoch);
        return new Producer(id, (short) (epoch + 1));
    }

    boolean isOlderThan(Producer other) {
        return id == other.id && epoch < other.epoch;
    }

    @Override
    public String toString() {
        return id + " in epoch " + epoch;
    }
}
