package io.weirlog.kafka.group;

import io.weirlog.common.TopicPartition;
import io.weirlog.coordinator.group.GroupReply;
import io.weirlog.coordinator.group.MemberMetadata;
import java.util.Collections;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeSet;

/// The last known state of a member of a KIP-848 consumer group. Such a member sends only what has changed since its
/// last heartbeat, but the coordinator expects the full state each time.
///
/// It also reports only once that it has given up a partition. The coordinator may have begun a new epoch by then, and
/// ignores the report. `held` keeps it, so that the next heartbeat repeats it.
///
/// @param epoch the member epoch of the last answer
/// @param assigned the assignment in that epoch
/// @param held an upper bound of the partitions that the member holds: those it reported last, and all assigned since
record ConsumerMember(
        MemberMetadata metadata, int epoch, NavigableSet<TopicPartition> assigned, NavigableSet<TopicPartition> held) {

    /// Rebuilds the state from the group's description. Revoked partitions count as held until the member reports
    /// otherwise.
    static ConsumerMember of(GroupReply.MemberDescription member) {
        var current = member.current();
        var assigned = current.assigned().navigableKeySet();
        return new ConsumerMember(
                member.metadata(),
                current.epoch(),
                assigned,
                union(assigned, current.revoking().navigableKeySet()));
    }

    /// An upper bound of the partitions that the member holds when it sends a heartbeat.
    ///
    /// @param inEpoch the epoch in the heartbeat
    /// @param reported the partitions in the heartbeat; empty if they have not changed
    NavigableSet<TopicPartition> held(int inEpoch, Optional<NavigableSet<TopicPartition>> reported) {
        // The member may still add what it was assigned. A report from an older epoch says nothing about the newest
        // assignment.
        return inEpoch == epoch && reported.isPresent() ? union(reported.get(), assigned) : held;
    }

    static ConsumerMember after(
            MemberMetadata metadata, NavigableSet<TopicPartition> held, GroupReply.Membership answer) {
        return new ConsumerMember(metadata, answer.epoch(), answer.assigned(), union(held, answer.assigned()));
    }

    private static NavigableSet<TopicPartition> union(
            NavigableSet<TopicPartition> some, NavigableSet<TopicPartition> others) {
        if (some.containsAll(others)) {
            return some;
        }
        var all = new TreeSet<>(some);
        all.addAll(others);
        return Collections.unmodifiableNavigableSet(all);
    }
}
