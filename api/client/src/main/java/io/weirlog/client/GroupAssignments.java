package io.weirlog.client;

import io.weirlog.v1.Assigned;
import io.weirlog.v1.CommitPosition;
import io.weirlog.v1.Revoking;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/// Tracks a group member's partitions and the changes not yet reported to its rebalance listener. Pure.
///
/// ```
///           assigned          told
///   nobody ----------> new ----------> owned
///                       |               | revoking in time
///                       |               v
///                       |           to be let go --let go--> nobody
///                       |               |
///                       +-- the stream ended, or revoked at once --> lost, until the user is told
///
/// leave: all of it, and what is assigned from then on, is to be let go
/// ```
/// A partition that is lost before its assignment was reported is never reported.
final class GroupAssignments {
    private final Map<Integer, Owned> owned = new LinkedHashMap<>();
    private final Map<PartitionRef, Owned> byPartition = new HashMap<>();
    private final Set<PartitionRef> lost = new LinkedHashSet<>();
    /// The returned records that were not committed when their partition went away.
    private final Map<PartitionRef, Uncommitted> uncommitted = new HashMap<>();
    /// The partitions that were paused when the stream ended. The next stream, for the same member, pauses them again.
    private final Set<PartitionRef> paused = new HashSet<>();
    /// The deadline for releasing all partitions; present while the member is leaving this stream.
    private OptionalLong leavingUntilNanos = OptionalLong.empty();

    /// A change to report to the rebalance listener.
    sealed interface Change {
        Set<PartitionRef> partitions();
    }

    record Gained(Set<PartitionRef> partitions) implements Change {}

    /// @param untilNanos the deadline for releasing the partitions
    record ToLetGo(Set<PartitionRef> partitions, List<Integer> assignments, long untilNanos) implements Change {}

    record Lost(Set<PartitionRef> partitions) implements Change {}

    private record Done(long nextOffset, ReadEpoch epoch) {}

    /// The position that polls have reached in a partition.
    record Reached(PartitionReading reading, long nextOffset, ReadEpoch epoch) {}

    private static final class Owned {
        private final PartitionReading reading;
        private final long startOffset;
        /// The offset of the latest commit, whatever its outcome, or else the start.
        private long handledOffset;

        private boolean told;
        private boolean revoking;
        private long letGoUntilNanos;
        /// The position up to which records are processed; empty until the group's position in the partition is known.
        private Optional<Done> done = Optional.empty();
        private OptionalLong committing = OptionalLong.empty();
        /// The target of an automatic offset reset; cleared when another position is committed.
        private OptionalLong begun = OptionalLong.empty();

        private boolean begunTaken;

        Owned(PartitionReading reading) {
            this.reading = reading;
            this.startOffset = reading.position();
            this.handledOffset = startOffset;
        }

        private void confirm() {
            if (reading.isLocated()
                    && done.filter(known -> known.nextOffset == reading.position())
                            .isEmpty()) {
                done = Optional.of(new Done(reading.position(), reading.epoch()));
            }
        }

        private void letGoUntil(long nanos) {
            revoking = true;
            letGoUntilNanos = nanos;
        }
    }

    void assigned(Assigned assigned) {
        for (var partition : assigned.getPartitionsList()) {
            var ref = new PartitionRef(partition.getTopic(), partition.getPartition());
            var one = new Owned(new PartitionReading(
                    ref, partition.getTopicId(), partition.getAssignment(), partition.getStartOffset()));
            if (paused.contains(ref)) {
                one.reading.pause();
            }
            leavingUntilNanos.ifPresent(one::letGoUntil);
            owned.put(partition.getAssignment(), one);
            byPartition.put(ref, one);
        }
        paused.clear();
    }

    void revoking(Revoking revoking, long nowNanos) {
        var withinNanos = TimeUnit.SECONDS.toNanos(revoking.getDeadline().getSeconds())
                + revoking.getDeadline().getNanos();
        for (var assignment : revoking.getAssignmentsList()) {
            var one = owned.get(assignment);
            if (one != null && withinNanos == 0) {
                lose(assignment, one);
            } else if (one != null) {
                one.letGoUntil(nowNanos + withinNanos);
            }
        }
    }

    /// Revokes all partitions, including any that are assigned later.
    void leave(long untilNanos) {
        leavingUntilNanos = OptionalLong.of(untilNanos);
        owned.values().forEach(one -> one.letGoUntil(untilNanos));
    }

    /// Returns whether the member is leaving and has released all partitions.
    boolean hasLeft() {
        return leavingUntilNanos.isPresent() && owned.isEmpty();
    }

    boolean isEmpty() {
        return owned.isEmpty();
    }

    boolean isLeaving() {
        return leavingUntilNanos.isPresent();
    }

    private void lose(int assignment, Owned one) {
        if (one.told) {
            lost.add(one.reading.partition());
            noteUncommitted(one, false);
        }
        remove(assignment);
    }

    /// @param orderly whether the program had the chance to commit in `onRevoked`
    record Uncommitted(long end, boolean orderly) {}

    private void noteUncommitted(Owned one, boolean orderly) {
        if (Math.min(one.reading.returnedEnd(), one.reading.position()) > one.handledOffset) {
            uncommitted.put(one.reading.partition(), new Uncommitted(one.reading.returnedEnd(), orderly));
        }
    }

    private void remove(int assignment) {
        var one = owned.remove(assignment);
        if (one != null) {
            byPartition.remove(one.reading.partition(), one);
        }
    }

    /// Handles the end of the stream, which also ends the membership.
    void ended() {
        leavingUntilNanos = OptionalLong.empty();
        owned.values().stream()
                .filter(one -> one.reading.isPaused())
                .forEach(one -> paused.add(one.reading.partition()));
        List.copyOf(owned.entrySet()).forEach(entry -> lose(entry.getKey(), entry.getValue()));
    }

    boolean hasChange() {
        return !lost.isEmpty() || owned.values().stream().anyMatch(one -> one.revoking || !one.told);
    }

    /// Returns the next change and marks it as reported. A revocation is returned repeatedly until [#letGo].
    Optional<Change> nextChange() {
        if (!lost.isEmpty()) {
            var change = new Lost(Set.copyOf(lost));
            lost.clear();
            return Optional.of(change);
        }
        var revoked = select(one -> one.revoking);
        if (!revoked.isEmpty()) {
            var untilNanos =
                    revoked.stream().mapToLong(one -> one.letGoUntilNanos).min().orElse(0);
            return Optional.of(
                    new ToLetGo(partitions(select(one -> one.revoking && one.told)), numbers(revoked), untilNanos));
        }
        var gained = select(one -> !one.told);
        gained.forEach(one -> one.told = true);
        return gained.isEmpty() ? Optional.empty() : Optional.of(new Gained(partitions(gained)));
    }

    private List<Owned> select(Predicate<Owned> which) {
        return owned.values().stream().filter(which).toList();
    }

    private static Set<PartitionRef> partitions(Collection<Owned> some) {
        var refs = new LinkedHashSet<PartitionRef>();
        some.forEach(one -> refs.add(one.reading.partition()));
        return refs;
    }

    private static List<Integer> numbers(Collection<Owned> some) {
        return some.stream().map(one -> one.reading.assignment()).toList();
    }

    void letGo(Collection<Integer> assignments) {
        assignments.stream().map(owned::get).filter(Objects::nonNull).forEach(one -> noteUncommitted(one, true));
        assignments.forEach(this::remove);
    }

    /// Returns whether partitions were lost and the listener has not been notified yet.
    boolean hasLost() {
        return !lost.isEmpty();
    }

    /// Returns whether this partition has an unreported loss, even if it has been reassigned since.
    boolean hasLost(PartitionRef partition) {
        return lost.contains(partition);
    }

    /// Returns, once, the partitions with returned records that no commit can cover, as they were not read again.
    Map<PartitionRef, Uncommitted> takeUncommittable() {
        uncommitted
                .entrySet()
                .removeIf(end -> reading(end.getKey())
                        .filter(again -> again.position() >= end.getValue().end())
                        .isPresent());
        var partitions = Map.copyOf(uncommitted);
        uncommitted.clear();
        return partitions;
    }

    boolean isRevoking(int assignment) {
        var one = owned.get(assignment);
        return one != null && one.revoking;
    }

    Optional<PartitionReading> reading(int assignment) {
        return Optional.ofNullable(owned.get(assignment)).map(one -> one.reading);
    }

    Optional<PartitionReading> reading(PartitionRef partition) {
        return Optional.ofNullable(byPartition.get(partition)).map(one -> one.reading);
    }

    List<PartitionReading> readings() {
        return owned.values().stream().map(one -> one.reading).toList();
    }

    /// Marks all records returned so far as processed.
    void confirm() {
        owned.values().forEach(Owned::confirm);
    }

    /// Marks a partition as processed up to this offset.
    void confirm(PartitionRef partition, long nextOffset) {
        var one = byPartition.get(partition);
        if (one != null) {
            one.done = Optional.of(new Done(nextOffset, one.reading.epochBefore(nextOffset)));
            one.handledOffset = nextOffset;
            one.begun = OptionalLong.empty();
        }
    }

    /// Records an automatic offset reset, which replaces the group's invalid position. A valid position before the
    /// target stays, because the application may not have handled the records in between.
    void begun(PartitionRef partition, long offset, long logStartOffset) {
        var one = byPartition.get(partition);
        if (one != null && (one.handledOffset < logStartOffset || one.handledOffset >= offset)) {
            one.handledOffset = offset;
            one.begun = OptionalLong.of(offset);
            one.begunTaken = false;
        }
    }

    /// Returns the reset positions that still need a commit, and marks them as committed.
    List<CommitPosition> takeBegun() {
        var positions = new ArrayList<CommitPosition>();
        for (var one : owned.values()) {
            if (one.begun.isPresent() && !one.begunTaken) {
                one.begunTaken = true;
                positions.add(CommitPosition.newBuilder()
                        .setAssignment(one.reading.assignment())
                        .setNextOffset(one.begun.getAsLong())
                        .build());
            }
        }
        return positions;
    }

    /// Marks the reset positions as uncommitted after a failed commit.
    void forgetBegun() {
        owned.values().forEach(one -> one.begunTaken = false);
    }

    /// Returns the processed positions that still need a commit, and marks them as committed.
    ///
    /// @param partitions selects the partitions to include
    List<CommitPosition> takeUncommitted(Predicate<PartitionRef> partitions) {
        var positions = new ArrayList<CommitPosition>();
        for (var one : owned.values()) {
            var done = one.done;
            if (done.isEmpty() || !partitions.test(one.reading.partition())) {
                continue;
            }
            var position = OptionalLong.of(done.get().nextOffset());
            if (!position.equals(one.committing)) {
                one.committing = position;
                one.handledOffset = position.getAsLong();
                one.begun = OptionalLong.empty();
                var commit = CommitPosition.newBuilder()
                        .setAssignment(one.reading.assignment())
                        .setNextOffset(done.get().nextOffset());
                done.get().epoch().addTo(commit);
                positions.add(commit.build());
            }
        }
        return positions;
    }

    /// Returns the current positions of these partitions and of all others with uncommitted progress. Does not mark
    /// them as processed.
    List<Reached> reached(Set<PartitionRef> read) {
        return owned.values().stream()
                .filter(one -> one.reading.isLocated()
                        && (read.contains(one.reading.partition())
                                || one.reading.position() != one.committing.orElse(one.startOffset)))
                .map(one -> new Reached(one.reading, one.reading.position(), one.reading.epoch()))
                .toList();
    }

    /// Records positions that were committed outside the stream, in a transaction.
    void committed(List<Reached> all) {
        for (var reached : all) {
            var one = owned.get(reached.reading().assignment());
            if (one != null) {
                one.done = Optional.of(new Done(reached.nextOffset(), reached.epoch()));
                one.committing = OptionalLong.of(reached.nextOffset());
                one.handledOffset = reached.nextOffset();
                one.begun = OptionalLong.empty();
            }
        }
    }

    /// Marks all positions as uncommitted, after a failed commit or a commit of explicit offsets.
    void forgetCommits() {
        owned.values().forEach(one -> one.committing = OptionalLong.empty());
    }
}
