package io.weirlog.coordinator.group;

import io.weirlog.common.Invariant;
import io.weirlog.common.TopicPartition;
import java.util.Collections;
import java.util.NavigableMap;
import java.util.TreeMap;

/// The partitions that a member may own, each mapped to the member epoch in which it was assigned. A commit with an
/// earlier epoch refers to a previous ownership (G3).
///
/// @param epoch rises with every change of `assigned`, so a heartbeat's epoch identifies the assignment that it knows
/// @param joinEpoch the epoch in which this incarnation of the member joined; earlier epochs are fenced
/// @param assigned the partitions that the member may own
/// @param revoking the partitions that the member must release; no other member gets them until it has (G1)
public record CurrentAssignment(
        int epoch,
        int joinEpoch,
        NavigableMap<TopicPartition, Integer> assigned,
        NavigableMap<TopicPartition, Integer> revoking) {
    public CurrentAssignment {
        Invariant.check(joinEpoch >= 0, "negative member epoch %s", joinEpoch);
        Invariant.check(joinEpoch <= epoch, "member epoch %s is below its first epoch %s", epoch, joinEpoch);
        assigned = Collections.unmodifiableNavigableMap(new TreeMap<>(assigned));
        revoking = Collections.unmodifiableNavigableMap(new TreeMap<>(revoking));
    }

    /// Returns the empty assignment of a new member.
    static CurrentAssignment joined(int epoch) {
        return new CurrentAssignment(epoch, epoch, new TreeMap<>(), new TreeMap<>());
    }

    /// Returns the same partitions for a new incarnation of the member, and fences the epochs of the previous one.
    CurrentAssignment rejoined(int newEpoch) {
        return new CurrentAssignment(newEpoch, newEpoch, since(assigned, newEpoch), since(revoking, newEpoch));
    }

    CurrentAssignment inEpoch(int newEpoch) {
        return new CurrentAssignment(newEpoch, joinEpoch, assigned, revoking);
    }

    CurrentAssignment withRevoking(NavigableMap<TopicPartition, Integer> left) {
        return new CurrentAssignment(epoch, joinEpoch, assigned, left);
    }

    /// Whether a message that names this epoch comes from the current incarnation of the member.
    boolean isOfThisLife(int memberEpoch) {
        return memberEpoch >= joinEpoch && memberEpoch <= epoch;
    }

    /// Whether the member owned the partition in that epoch, and has owned it ever since.
    boolean ownsSince(TopicPartition partition, int memberEpoch) {
        var since = assigned.containsKey(partition) ? assigned.get(partition) : revoking.get(partition);
        return since != null && since <= memberEpoch && isOfThisLife(memberEpoch);
    }

    private static NavigableMap<TopicPartition, Integer> since(
            NavigableMap<TopicPartition, Integer> partitions, int epoch) {
        var all = new TreeMap<TopicPartition, Integer>();
        partitions.keySet().forEach(partition -> all.put(partition, epoch));
        return all;
    }
}
