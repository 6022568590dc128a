package io.weirlog.metadata.controller;

import io.weirlog.metadata.MetadataImage;
import io.weirlog.metadata.image.BrokerImage;
import java.util.OptionalLong;

/// Follows the drain of one broker for [BrokerLiveness]. `appliedIndex` and `heardAtMillis` are of its last heartbeat.
final class DrainProgress {
    /// How long a stopping broker may block writes because it has not applied its drain.
    private static final long APPLIED_MILLIS_MAX = 2_000;

    /// The metadata index from which on the draining broker has had no leadership left to move.
    private OptionalLong drainedIndex = OptionalLong.empty();
    private long drainedAtMillis;
    /// The metadata index at which its leaderships were counted last.
    private OptionalLong countedIndex = OptionalLong.empty();

    /// Whether the broker is fenced, or has handed over every leadership that it can and has applied that itself.
    /// Until then it counts as in sync without following the new leaders, which blocks their writes.
    boolean mayStop(MetadataImage image, BrokerImage broker, long appliedIndex, long heardAtMillis) {
        if (broker.fenced() || !broker.draining()) {
            drainedIndex = OptionalLong.empty();
            return broker.fenced();
        }
        // The count visits all partitions, and a broker asks with every eager heartbeat.
        var index = OptionalLong.of(image.index());
        if (!countedIndex.equals(index)) {
            countedIndex = index;
            if (LeadershipsToMove.of(image, broker.id()) > 0) {
                drainedIndex = OptionalLong.empty();
            } else if (drainedIndex.isEmpty()) {
                drainedIndex = index;
                drainedAtMillis = heardAtMillis;
            }
        }
        return drainedIndex.isPresent() && appliedIndex >= drainedIndex.getAsLong();
    }

    boolean isOverdue(long appliedIndex, long heardAtMillis) {
        return drainedIndex.isPresent()
                && appliedIndex < drainedIndex.getAsLong()
                && heardAtMillis - drainedAtMillis >= APPLIED_MILLIS_MAX;
    }
}
