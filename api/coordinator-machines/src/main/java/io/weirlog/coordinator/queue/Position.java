package io.weirlog.coordinator.queue;

import io.weirlog.common.Invariant;
import io.weirlog.common.LeaderEpoch;
import io.weirlog.coordinator.queue.message.Offer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// An offset with the leader epochs that were read before it.
///
/// The last epoch alone cannot locate a truncation: a leader that lacks it may have more of the epoch before than the
/// queue has read, and the logs then diverge where the queue left that epoch (KIP-279).
///
/// @param floor the epochs before this offset are unknown
/// @param epochs ascending
public record Position(long offset, long floor, List<EpochEnd> epochs) {
    private static final int EPOCHS_MAX = 4;

    /// @param end one past the last offset that was read in the epoch
    public record EpochEnd(LeaderEpoch epoch, long end) {}

    public Position {
        epochs = List.copyOf(epochs);
        Invariant.check(0 <= floor && floor <= offset, "Q10: a position at %d has its floor at %d", offset, floor);
    }

    static Position at(long offset) {
        return new Position(offset, offset, List.of());
    }

    /// The epoch of the offset before this one, if it is known.
    Optional<LeaderEpoch> lastEpoch() {
        return epochs.isEmpty() || epochs.getLast().end() != offset
                ? Optional.empty()
                : Optional.of(epochs.getLast().epoch());
    }

    /// @param epoch the leader epoch of the offset before `next`
    Position advancedTo(long next, Optional<LeaderEpoch> epoch) {
        if (epoch.isEmpty()) {
            return new Position(next, floor, epochs);
        }
        var known = new ArrayList<>(epochs);
        known.removeIf(each -> !epoch.get().isAfter(each.epoch()));
        known.add(new EpochEnd(epoch.get(), next));
        long newFloor = known.size() > EPOCHS_MAX ? known.removeFirst().end() : floor;
        return new Position(next, newFloor, known);
    }

    /// The latest position that may be in the leader's log too. The next demand validates it.
    Position truncated(Offer.Truncated leader) {
        long end = Math.min(leader.end().value(), offset);
        if (leader.epoch().isEmpty() || lastEpoch().isEmpty()) {
            return at(end);
        }
        var shared = epochs.stream()
                .filter(each -> !each.epoch().isAfter(leader.epoch().get()))
                .toList();
        end = Math.min(end, shared.isEmpty() ? floor : shared.getLast().end());
        var position = at(Math.min(floor, end));
        for (var each : shared) {
            if (position.offset < end || position.epochs.isEmpty()) {
                position = position.advancedTo(Math.min(each.end(), end), Optional.of(each.epoch()));
            }
        }
        return position;
    }
}
