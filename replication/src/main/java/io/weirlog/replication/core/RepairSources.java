package io.weirlog.replication.core;

import io.weirlog.common.BrokerId;
import io.weirlog.log.OffsetRange;
import io.weirlog.log.RepairAnswer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/// Chooses the replica that a repair asks next. The one that supplied the last batches is asked first, and one that
/// cannot answer is not asked again.
public final class RepairSources {
    private final List<BrokerId> replicas;
    private final List<BrokerId> unanswered = new ArrayList<>();
    /// The replicas that lack the wanted offset.
    private final List<BrokerId> lacking = new ArrayList<>();

    /// The replicas that were unavailable for a comparison. Each further one would wait for them again.
    private final List<BrokerId> silent = new ArrayList<>();

    private final List<BrokerId> lastResorts = new ArrayList<>();

    private long lackingEnd = Long.MAX_VALUE;

    /// Rotates the replicas, so that each attempt asks a different one first. In a compacted log the first supplier
    /// determines how many batches are needed, and may not have them all.
    public RepairSources(List<BrokerId> replicas, int attempt) {
        this.replicas = new ArrayList<>(replicas);
        Collections.rotate(this.replicas, -attempt);
    }

    /// Asks this replica only for offsets that no other one supplies.
    public void askLast(BrokerId replica) {
        lastResorts.add(replica);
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
