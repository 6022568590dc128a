package io.weirlog.coordinator.assignment;

import io.weirlog.common.TopicId;
import io.weirlog.common.TopicPartition;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.TreeMap;
import java.util.TreeSet;

/// Assigns partitions to members. It is deterministic, so every coordinator computes the same assignment.
///
/// Whatever the kind, each partition of a topic that someone subscribes to goes to exactly one of its subscribers.
public final class Assignor {
    private Assignor() {}

    /// @param members in any order
    /// @param partitions the partition count of every subscribed topic
    public record Input(List<Member> members, NavigableMap<TopicId, Integer> partitions) {
        public Input {
            members = members.stream().sorted(Member.ORDER).toList();
        }
    }

    /// @param name the sort key; a static member uses its instance id, so that it keeps its position after a
    ///     restart
    /// @param topics the topics that it subscribes to
    /// @param former the member's previous target assignment
    public record Member(MemberId id, String name, NavigableSet<TopicId> topics, NavigableSet<TopicPartition> former) {
        private static final Comparator<Member> ORDER =
                Comparator.comparing(Member::name).thenComparing(Member::id);
    }

    /// Returns the partitions of each member. A member without partitions maps to an empty set.
    public static NavigableMap<MemberId, NavigableSet<TopicPartition>> assign(AssignorKind kind, Input input) {
        return switch (kind) {
            case STICKY -> new BalancedAssignment(input, true).assign();
            case UNIFORM -> new BalancedAssignment(input, false).assign();
            case RANGE -> ranges(input);
        };
    }

    private static NavigableMap<MemberId, NavigableSet<TopicPartition>> ranges(Input input) {
        var assigned = new TreeMap<MemberId, NavigableSet<TopicPartition>>();
        input.members().forEach(member -> assigned.put(member.id(), new TreeSet<>()));
        input.partitions().forEach((topic, count) -> {
            var subscribers = input.members().stream()
                    .filter(member -> member.topics().contains(topic))
                    .toList();
            int partition = 0;
            for (int i = 0; i < subscribers.size(); i++) {
                // The first members get one extra partition each, until the remainder is used up.
                int share = count / subscribers.size() + (i < count % subscribers.size() ? 1 : 0);
                var own = assigned.computeIfAbsent(subscribers.get(i).id(), _ -> new TreeSet<>());
                for (int end = partition + share; partition < end; partition++) {
                    own.add(new TopicPartition(topic, partition));
                }
            }
        });
        return assigned;
    }
}
