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
/// ignores the report. `held` keeps it, so that the next heartbeat repeats it. The same holds for a partition
/// that came and went before the member took it: the member sees no change, and does not report again.
///
/// @param epoch the member epoch of the last answer
/// @param held the partitions that the member may hold: those it reported last, and all assigned since
/// @param heardEpoch the highest epoch in a heartbeat of the member to this broker
record ConsumerMember(MemberMetadata metadata, int epoch, NavigableSet<TopicPartition> held, int heardEpoch) {

    /// Rebuilds the state from the group's description. Revoked partitions count as held until the member reports
    /// otherwise.
    ///
    /// @param inEpoch the epoch in the member's heartbeat
    static ConsumerMember of(GroupReply.MemberDescription member, int inEpoch) {
        var current = member.current();
        var assigned = current.assigned().navigableKeySet();
        return new ConsumerMember(
                member.metadata(),
                current.epoch(),
                union(assigned, current.revoking().navigableKeySet()),
                inEpoch);
    }

    /// Returns the partitions that the member may hold when it sends a heartbeat. A report counts, as in Kafka, unless
    /// a heartbeat of a later epoch has overtaken it.
    ///
    /// @param inEpoch the epoch in the heartbeat
    /// @param reported the partitions in the heartbeat; empty if they have not changed
    NavigableSet<TopicPartition> held(int inEpoch, Optional<NavigableSet<TopicPartition>> reported) {
        return inEpoch < heardEpoch ? held : reported.orElse(held);
    }

    static ConsumerMember joined(MemberMetadata metadata, GroupReply.Membership answer) {
        return new ConsumerMember(metadata, answer.epoch(), answer.assigned(), 0);
    }

    /// Returns the state after the answer to a heartbeat.
    ///
    /// @param inEpoch the epoch in the heartbeat
    /// @param holding the result of [#held(int, Optional)] for it
    ConsumerMember after(
            MemberMetadata terms, int inEpoch, NavigableSet<TopicPartition> holding, GroupReply.Membership answer) {
        return new ConsumerMember(
                terms, answer.epoch(), union(holding, answer.assigned()), Math.max(heardEpoch, inEpoch));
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
