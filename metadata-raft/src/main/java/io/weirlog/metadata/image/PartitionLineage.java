package io.weirlog.metadata.image;

import io.weirlog.common.BrokerId;
import io.weirlog.common.Fork;
import io.weirlog.common.LeaderEpoch;
import io.weirlog.common.SkippedEpochs;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/// Separates a partition's leader epochs and readers from those of other histories (ADR 66). It is [#NONE] below
/// feature level 5.
///
/// @param leap the [MetadataLineage#leap] under which the partition was created or got its leader epoch
/// @param leaps the number of leaps that its epochs have taken
/// @param skipped the epochs of the last leap after a cold start
/// @param choices the fork that the choice of each broker's log would cause, during a conflict
/// @param forks the latest forks, oldest first
/// @param awaitsFork whether readers may have positions from a lost history, and the recovery has recorded no fork yet
public record PartitionLineage(
        long leap,
        int leaps,
        SkippedEpochs skipped,
        Map<BrokerId, Fork> choices,
        List<Fork> forks,
        boolean awaitsFork) {
    public static final PartitionLineage NONE =
            new PartitionLineage(0, 0, SkippedEpochs.NONE, Map.of(), List.of(), false);

    /// The epochs above this one are left for ordinary elections.
    public static final int LEAPS_END = Integer.MAX_VALUE - (1 << 24);

    /// Coordinators apply a fork at once. An older one matters only for offsets that a late broker brings back.
    private static final int FORKS_MAX = 4;

    public PartitionLineage {
        choices = choices.isEmpty() ? Map.of() : Collections.unmodifiableMap(new TreeMap<>(choices));
        forks = List.copyOf(forks);
    }

    /// Returns the lineage of a new topic's partition, which no other history can have.
    public static PartitionLineage beginningIn(MetadataLineage history) {
        return NONE.counting(history, 0, SkippedEpochs.NONE);
    }

    /// Whether another history may have this partition too.
    public boolean predatesLeapOf(MetadataLineage history) {
        return leaps > 0 || leap != history.leap();
    }

    /// Returns the epoch to give out instead of `next`. It differs only for the first one after a cold start.
    public LeaderEpoch epochFor(LeaderEpoch next, MetadataLineage history) {
        return leap == history.leap() ? next : after(next.value(), 0, history);
    }

    /// Returns the lineage that belongs to the result of [#epochFor].
    public PartitionLineage afterElection(LeaderEpoch next, MetadataLineage history) {
        if (leap == history.leap()) {
            return this;
        }
        int count = epochFor(next, history).value() - next.value();
        return counting(history, 1, next.value() == 0 ? skipped : new SkippedEpochs(next.value() - 1, count));
    }

    /// Returns a recovery's epoch, which is meant to be above all those of the lost history.
    public LeaderEpoch epochBeyond(int known, MetadataLineage history) {
        return after(Math.incrementExact(known), Leaps.PER_RECOVERY, history);
    }

    /// Returns the lineage that belongs to the result of [#epochBeyond].
    public PartitionLineage afterRecovery(MetadataLineage history) {
        return counting(history, Leaps.PER_RECOVERY, skipped);
    }

    private LeaderEpoch after(int epoch, int passedLeaps, MetadataLineage history) {
        long range = Leaps.range((long) LEAPS_END - epoch, leaps);
        return new LeaderEpoch(Math.toIntExact(epoch + passedLeaps * range + Leaps.length(history.leap(), range)));
    }

    private PartitionLineage counting(MetadataLineage history, int more, SkippedEpochs last) {
        return history.leap() == 0
                ? this
                : new PartitionLineage(history.leap(), leaps + more, last, choices, forks, awaitsFork);
    }

    public PartitionLineage withChoices(Map<BrokerId, Fork> now) {
        return new PartitionLineage(leap, leaps, skipped, now, forks, awaitsFork);
    }

    public PartitionLineage awaitingFork() {
        return new PartitionLineage(leap, leaps, skipped, choices, forks, true);
    }

    /// Returns the forks that each replica must obey before it takes a role (R14).
    public List<Fork> cuts() {
        return forks.isEmpty() ? forks : forks.stream().filter(Fork::isCut).toList();
    }

    /// @param foldsOldest whether the second fork stands in for a first one that no longer fits
    public PartitionLineage with(Fork fork, boolean foldsOldest) {
        var kept = new ArrayList<>(forks);
        kept.add(fork);
        if (kept.size() > FORKS_MAX) {
            long dropped = kept.removeFirst().offset();
            var second = kept.getFirst();
            if (foldsOldest && dropped < second.offset()) {
                kept.set(
                        0,
                        new Fork(
                                dropped,
                                second.metadataIndex(),
                                Map.of(),
                                second.nextEpoch(),
                                false,
                                Optional.empty()));
            }
        }
        return new PartitionLineage(leap, leaps, skipped, choices, kept, false);
    }
}
