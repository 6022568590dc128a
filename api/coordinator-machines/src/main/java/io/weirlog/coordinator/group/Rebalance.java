package io.weirlog.coordinator.group;

import io.weirlog.common.TopicId;
import io.weirlog.common.TopicPartition;
import io.weirlog.coordinator.CooldownQueue;
import io.weirlog.coordinator.Moment;
import io.weirlog.coordinator.assignment.Assignor;
import io.weirlog.coordinator.assignment.AssignorKind;
import io.weirlog.coordinator.assignment.MemberId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.NavigableMap;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.TreeSet;

/// Computes the target assignment, and moves the members towards it step by step.
///
/// A partition on its way from one member to another goes through these states; each arrow is one record batch:
///
/// ```
/// assigned to a --target changes--> revoking from a --a acknowledges, or is fenced--> nobody's --> assigned to b
///               <--changes back----
/// ```
///
/// The last two arrows share one batch, unless b has not joined yet.
///
/// A large group has a cooldown ("rest") after each assignment. Until its turn in the [CooldownQueue], new members get
/// no partitions, and the partitions of departed members stay unassigned.
final class Rebalance {
    private final SubscribedTopics topics;
    private final CooldownQueue<GroupId> queue;
    private final Rules rules;

    Rebalance(SubscribedTopics topics, CooldownQueue<GroupId> queue, Rules rules) {
        this.topics = topics;
        this.queue = queue;
        this.rules = rules;
    }

    /// Recomputes the target assignment, now or after the cooldown, when members, subscriptions or topics have changed.
    void regroup(Group group, Changes changes) {
        regroup(group, group.meta().epoch(), false, changes);
    }

    /// Raises the group epoch and rebalances after members have joined or left.
    ///
    /// @param memberEpoch an epoch that the group's must exceed: at least those of the members that left
    void membersChanged(Group group, int memberEpoch, Changes changes) {
        regroup(group, rules.nextGroupEpoch(group.meta().epoch(), memberEpoch), true, changes);
    }

    private void regroup(Group group, int epoch, boolean membersChanged, Changes changes) {
        if (queue.isResting(group.id(), changes.now().monotonicMillis())
                && !group.members().isEmpty()) {
            postpone(group, epoch, changes);
        } else {
            shareOut(group, epoch, membersChanged, changes);
        }
    }

    /// Defers the assignment but preserves two invariants: the group's epoch rises with each change of its members
    /// (G3), and each of these has a target (G5).
    private void postpone(Group group, int epoch, Changes changes) {
        var meta = group.meta();
        if (epoch != meta.epoch() || meta.emptySinceMillis().isPresent()) {
            putMeta(group, epoch, OptionalLong.empty(), meta.assignor(), changes);
        }
        for (var member : group.members().keySet()) {
            if (!group.targets().containsKey(member)) {
                changes.put(new GroupRecord.TargetChanged(group.id(), member, Collections.emptyNavigableSet()));
            }
        }
        queue.add(group.id(), changes.now().monotonicMillis());
    }

    private void putMeta(
            Group group, int epoch, OptionalLong emptySinceMillis, AssignorKind assignor, Changes changes) {
        var index = topics.topics().metadataIndex();
        var meta =
                group.hasMeta() ? group.meta() : GroupMeta.of(changes.caller().user());
        if (!meta.hasMembers() && !group.members().isEmpty()) {
            long joinIndex = topics.topics().newestCreationIndex();
            meta = meta.withIndexes(index, GroupOrigin.atFirstJoin(group, joinIndex, isKafkaConsumer(group)));
        }
        changes.put(new GroupRecord.GroupChanged(
                group.id(), meta.inEpoch(epoch, emptySinceMillis, assignor, index, isKafkaConsumer(group))));
    }

    private static boolean isKafkaConsumer(Group group) {
        return group.members().isEmpty()
                ? group.meta().isKafkaConsumer()
                : group.members().values().stream()
                        .anyMatch(metadata -> metadata.kafka().isPresent());
    }

    private void shareOut(Group group, int epoch, boolean membersChanged, Changes changes) {
        var meta = group.meta();
        var assignor = mostWanted(group);
        var input = input(group);
        var targets = Assignor.assign(assignor, input);
        var newTargets = !targets.equals(group.targets());
        var emptySince = emptySince(group, membersChanged, changes.now());
        var newEpoch = newTargets && !membersChanged ? Math.incrementExact(epoch) : epoch;
        if (newTargets
                || newEpoch != meta.epoch()
                || assignor != meta.assignor()
                || isKafkaConsumer(group) != meta.isKafkaConsumer()
                || !emptySince.equals(meta.emptySinceMillis())) {
            putMeta(group, newEpoch, emptySince, assignor, changes);
        }
        targets.forEach((member, target) -> {
            if (!group.targets().containsKey(member) || !group.target(member).equals(target)) {
                changes.put(new GroupRecord.TargetChanged(group.id(), member, target));
            }
        });
        group.members().keySet().forEach(member -> reconcile(group, member, changes));
        var partitions =
                input.partitions().values().stream().mapToInt(Integer::intValue).sum();
        queue.done(
                group.id(),
                changes.now().monotonicMillis(),
                rules.restMillis(group.members().size(), partitions));
    }

    /// Whether the group waits for its next assignment.
    boolean isPending(Group group) {
        return queue.contains(group.id());
    }

    /// Assigns released partitions to their target owners, and their successors to the member that has released them.
    void handOver(Group group, MemberId from, Collection<TopicPartition> free, Changes changes) {
        var heirs = new TreeSet<>(List.of(from));
        free.forEach(partition -> group.heir(partition).ifPresent(heirs::add));
        heirs.forEach(member -> reconcile(group, member, changes));
    }

    /// Revokes the member's partitions outside its target, and assigns its target partitions that have no owner.
    private void reconcile(Group group, MemberId member, Changes changes) {
        group.current(member).ifPresent(current -> {
            var next = next(group, member, current);
            if (!next.equals(current)) {
                changes.put(new GroupRecord.CurrentChanged(group.id(), member, next));
            }
        });
    }

    private CurrentAssignment next(Group group, MemberId member, CurrentAssignment current) {
        var target = group.target(member);
        var nextEpoch = Math.incrementExact(current.epoch());
        var assigned = new TreeMap<TopicPartition, Integer>();
        var revokedBefore = new TreeMap<TopicPartition, Integer>();
        var revokedNow = new TreeMap<TopicPartition, Integer>();
        current.assigned()
                .forEach((partition, since) ->
                        (target.contains(partition) ? assigned : revokedNow).put(partition, since));
        // A partition that returns before its revocation was acknowledged keeps its original epoch.
        current.revoking()
                .forEach((partition, since) ->
                        (target.contains(partition) ? assigned : revokedBefore).put(partition, since));
        var revoking = rules.stillRevoking(revokedBefore, revokedNow);
        // librdkafka compares assignments by name, and would keep its position if a namesake followed at once.
        boolean goesByName = group.metadata(member).kafka().isPresent();
        for (var partition : target) {
            if (group.owner(partition).isEmpty()
                    && !(goesByName && topics.topics().hasPredecessor(revoking, partition))) {
                assigned.put(partition, nextEpoch);
            }
        }
        if (assigned.equals(current.assigned()) && revokedNow.isEmpty()) {
            return current;
        }
        return new CurrentAssignment(nextEpoch, current.joinEpoch(), assigned, revoking);
    }

    private Assignor.Input input(Group group) {
        var members = new ArrayList<Assignor.Member>();
        NavigableMap<TopicId, Integer> partitions = new TreeMap<>();
        group.members().forEach((member, metadata) -> {
            var subscribed = topics.readableBy(metadata);
            var name = metadata.instance().map(InstanceId::value).orElse(member.value());
            members.add(new Assignor.Member(member, name, subscribed, group.target(member)));
            for (var topic : subscribed) {
                topics.topics().topic(topic).ifPresent(found -> partitions.put(topic, found.partitions()));
            }
        });
        return new Assignor.Input(members, partitions);
    }

    /// Returns the assignor that most members request; ties go to the one declared first. A group with no members
    /// other than classic ones keeps its assignor.
    private static AssignorKind mostWanted(Group group) {
        if (group.hasOnlyClassicMembers()) {
            return group.meta().assignor();
        }
        var votes = new EnumMap<AssignorKind, Integer>(AssignorKind.class);
        group.members().values().stream()
                .filter(MemberMetadata::votes)
                .forEach(metadata -> votes.merge(metadata.assignor(), 1, Integer::sum));
        var wanted = AssignorKind.STICKY;
        for (var kind : AssignorKind.values()) {
            wanted = votes.getOrDefault(kind, 0) > votes.getOrDefault(wanted, 0) ? kind : wanted;
        }
        return wanted;
    }

    private static OptionalLong emptySince(Group group, boolean membersChanged, Moment now) {
        if (!group.members().isEmpty()) {
            return OptionalLong.empty();
        }
        return membersChanged ? OptionalLong.of(now.wallMillis()) : group.meta().emptySinceMillis();
    }
}
