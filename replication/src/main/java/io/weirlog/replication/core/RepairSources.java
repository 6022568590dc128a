package io.weirlog.replication.core;

import io.weirlog.common.BrokerId;
import io.weirlog.log.OffsetRange;
import io.weirlog.log.RepairAnswer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;

/// Chooses the replica that a repair asks next. The one that supplied the last batches is asked first, and one that
/// cannot answer is not asked again.
public final class RepairSources {
    /// This many rounds of a closed log ask only the replicas and the archive of its own metadata history.
    private static final int OWN_HISTORY_ATTEMPTS_MAX = 6;

    private final boolean asksOtherHistory;
    private final List<BrokerId> replicas = new ArrayList<>();
    private final List<BrokerId> unanswered = new ArrayList<>();
    /// The replicas that lack the wanted offset.
    private final List<BrokerId> lacking = new ArrayList<>();

    /// The replicas that were unavailable for a comparison. Each further one would wait for them again.
    private final List<BrokerId> silent = new ArrayList<>();

    /// These replicas are asked only for offsets that no other one supplies.
    private final List<BrokerId> lastResorts = new ArrayList<>();

    private long lackingEnd = Long.MAX_VALUE;

    /// @param sharesHistory whether its committed records are the partition's, despite any unclean election
    /// @param isOfOtherHistory whether its log belongs to another metadata history than this one
    public record Source(
            BrokerId id, boolean leads, boolean isComplete, boolean sharesHistory, boolean isOfOtherHistory) {}

    /// Rotates the replicas, so that each attempt asks a different one first. In a compacted log the first supplier
    /// determines how many batches are needed, and may not have them all.
    public RepairSources(
            List<Source> others,
            Set<BrokerId> discarded,
            boolean hasOwnArchive,
            int attempt,
            OptionalInt closedRounds) {
        // The leader comes last: it has the most other work.
        others.stream().sorted(Comparator.comparing(Source::leads)).forEach(other -> replicas.add(other.id()));
        Collections.rotate(replicas, -attempt);
        // In old data two metadata histories may share an epoch, so the repair waits for their comparison.
        // A closed log cannot wait for long, because the comparison waits for it.
        var hasOwnSource = hasOwnArchive || !others.stream().allMatch(Source::isOfOtherHistory);
        asksOtherHistory =
                closedRounds.isPresent() && (!hasOwnSource || closedRounds.getAsInt() >= OWN_HISTORY_ATTEMPTS_MAX);
        for (var other : others) {
            if (discarded.contains(other.id()) || (other.isOfOtherHistory() && !asksOtherHistory)) {
                answered(other.id(), new RepairAnswer.Unavailable());
            } else if (other.isOfOtherHistory()) {
                lastResorts.add(other.id());
            }
        }
    }

    public boolean asksOtherHistory() {
        return asksOtherHistory;
    }

    /// Returns the replica to ask next; empty if none is left that may have the wanted offset.
    public Optional<BrokerId> next() {
        return replicas.stream()
                .filter(replica -> !lacking.contains(replica))
                .min(Comparator.comparing(lastResorts::contains));
    }

    /// Returns the replicas whose answers are [compared][RepairGaps] with that of a supplier.
    public List<BrokerId> besides(BrokerId supplier) {
        return replicas.stream()
                .filter(replica -> !replica.equals(supplier) && !silent.contains(replica))
                .filter(replica -> !lastResorts.contains(replica))
                .toList();
    }

    public void compared(BrokerId replica, RepairAnswer answer) {
        if (answer instanceof RepairAnswer.Unavailable) {
            silent.add(replica);
        }
    }

    public void answered(BrokerId replica, RepairAnswer answer) {
        switch (answer) {
            case RepairAnswer.Batches _ -> {
                replicas.remove(replica);
                replicas.addFirst(replica);
                moveOn();
            }
            case RepairAnswer.Damaged(var end) -> lacks(replica, end.value());
            case RepairAnswer.Deleted(var start) -> lacks(replica, start.value());
            case RepairAnswer.Absent() -> lacks(replica, Long.MAX_VALUE);
            case RepairAnswer.Unavailable(), RepairAnswer.Declined() -> {
                replicas.remove(replica);
                unanswered.add(replica);
            }
        }
    }

    private void lacks(BrokerId replica, long end) {
        lacking.add(replica);
        lackingEnd = Math.min(lackingEnd, end);
    }

    /// Returns the prefix of the wanted range that no replica has, and continues with the offset after it.
    public OffsetRange giveUp(OffsetRange wanted) {
        var from = wanted.from().value();
        var lost = OffsetRange.of(
                from, Math.clamp(lackingEnd, from + 1, wanted.to().value()));
        moveOn();
        return lost;
    }

    private void moveOn() {
        lacking.clear();
        lackingEnd = Long.MAX_VALUE;
    }

    public List<BrokerId> unanswered() {
        return unanswered.stream()
                .sorted(Comparator.comparingInt(BrokerId::value))
                .toList();
    }
}
