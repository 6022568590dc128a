package io.weirlog.coordinator.group;

import io.weirlog.common.Invariant;
import io.weirlog.common.InvariantViolation;
import io.weirlog.common.TopicPartition;
import io.weirlog.coordinator.Silence;
import io.weirlog.coordinator.assignment.MemberId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// The state of one group, built from its records. The maps are independent of each other, as the keys in the log are:
/// in a compacted log the record of a member may come after that of its assignment.
final class Group {
    private final GroupId id;
    private Optional<GroupMeta> meta = Optional.empty();
    private final NavigableMap<MemberId, MemberMetadata> members = new TreeMap<>();
    private final NavigableMap<MemberId, NavigableSet<TopicPartition>> targets = new TreeMap<>();
    private final NavigableMap<MemberId, CurrentAssignment> currents = new TreeMap<>();
    private Optional<GroupRecord.ClassicChanged> classic = Optional.empty();
    private final NavigableMap<MemberId, GroupRecord.ClassicMemberChanged> classicMembers = new TreeMap<>();
    private final NavigableMap<MemberId, Silence.Overdue> silences = new TreeMap<>();
    private final NavigableMap<TopicPartition, CommittedOffset> offsets = new TreeMap<>();
    /// The offsets of open transactions, by producer id.
    private final NavigableMap<Long, NavigableMap<TopicPartition, PendingOffset>> pending = new TreeMap<>();
    private final NavigableMap<InstanceId, MemberId> instances = new TreeMap<>();
    /// The owner of each partition, until it acknowledges a revocation. Unordered, so use it only for lookups.
    private final Map<TopicPartition, MemberId> owners = new HashMap<>();
    /// The target owner of each partition. Unordered, so use it only for lookups.
    private final Map<TopicPartition, MemberId> heirs = new HashMap<>();

    /// The heap size of the group's own record and its committed offsets.
    private long lastingBytes;
    /// The heap size of members and pending offsets.
    private long transientBytes;

    private long lastCommitMillis;

    private boolean hasHadPending;

    Group(GroupId id) {
        this.id = id;
    }

    GroupId id() {
        return id;
    }

    GroupMeta meta() {
        return meta.orElse(GroupMeta.NEW);
    }

    /// False only within the step that creates the group, and within a replay.
    boolean hasMeta() {
        return meta.isPresent();
    }

    /// The heap that the group takes, by [Footprints].
    long bytes() {
        return lastingBytes + transientBytes;
    }

    long transientBytes() {
        return transientBytes;
    }

    NavigableMap<MemberId, MemberMetadata> members() {
        return Collections.unmodifiableNavigableMap(members);
    }

    /// Empty unless the group is classic and its members are stored.
    Optional<GroupRecord.ClassicChanged> classic() {
        return classic;
    }

    NavigableMap<MemberId, GroupRecord.ClassicMemberChanged> classicMembers() {
        return Collections.unmodifiableNavigableMap(classicMembers);
    }

    NavigableMap<MemberId, Silence.Overdue> silences() {
        return Collections.unmodifiableNavigableMap(silences);
    }

    Optional<MemberMetadata> member(MemberId member) {
        return Optional.ofNullable(members.get(member));
    }

    Optional<MemberId> memberOf(InstanceId instance) {
        return Optional.ofNullable(instances.get(instance));
    }

    NavigableMap<MemberId, NavigableSet<TopicPartition>> targets() {
        return Collections.unmodifiableNavigableMap(targets);
    }

    NavigableSet<TopicPartition> target(MemberId member) {
        var target = targets.get(member);
        return target == null ? Collections.emptyNavigableSet() : target;
    }

    /// Returns the metadata of a member that must exist.
    MemberMetadata metadata(MemberId member) {
        return member(member).orElseThrow(() -> missing("terms", member));
    }

    /// Returns the assignment of a member that must exist.
    CurrentAssignment assignment(MemberId member) {
        return current(member).orElseThrow(() -> missing("assignment", member));
    }

    private InvariantViolation missing(String what, MemberId member) {
        return new InvariantViolation("G5: member %s of group %s has no %s".formatted(member, id, what));
    }

    Optional<CurrentAssignment> current(MemberId member) {
        return Optional.ofNullable(currents.get(member));
    }

    Optional<MemberId> owner(TopicPartition partition) {
        return Optional.ofNullable(owners.get(partition));
    }

    NavigableMap<TopicPartition, CommittedOffset> offsets() {
        return Collections.unmodifiableNavigableMap(offsets);
    }

    NavigableMap<Long, NavigableMap<TopicPartition, PendingOffset>> pending() {
        return Collections.unmodifiableNavigableMap(pending);
    }

    int pendingCount() {
        var count = 0;
        for (var ofProducer : pending.values()) {
            count += ofProducer.size();
        }
        return count;
    }

    NavigableMap<TopicPartition, PendingOffset> pending(long producerId) {
        return pending.getOrDefault(producerId, Collections.emptyNavigableMap());
    }

    /// Returns the member whose target assignment contains the partition.
    Optional<MemberId> heir(TopicPartition partition) {
        return Optional.ofNullable(heirs.get(partition));
    }

    /// Whether nothing is left that the log has to keep.
    boolean isBlank() {
        return meta.isEmpty()
                && members.isEmpty()
                && targets.isEmpty()
                && currents.isEmpty()
                && classic.isEmpty()
                && classicMembers.isEmpty()
                && silences.isEmpty()
                && offsets.isEmpty()
                && pending.isEmpty();
    }

    /// Whether the group has no members of either kind, and no offsets in open transactions.
    boolean isUnused() {
        return meta.isPresent() && !meta().hasMembers() && members.isEmpty() && pending.isEmpty();
    }

    /// Whether forgetting the group could make its readers skip records.
    boolean hasPositions() {
        return !offsets.isEmpty() || meta().origin().hasGivenWay();
    }

    /// When an unused group last had a member, or a commit of the offsets that it still has.
    long unusedSinceMillis() {
        return Math.max(meta().emptySinceMillis().orElse(0), offsets.isEmpty() ? 0 : lastCommitMillis);
    }

    boolean hasClassicMembers() {
        return members.values().stream().anyMatch(MemberMetadata::isClassic);
    }

    boolean hasOnlyClassicMembers() {
        return members.values().stream().allMatch(MemberMetadata::isClassic);
    }

    int memberEpochMax() {
        return members.keySet().stream()
                .mapToInt(member -> assignment(member).epoch())
                .max()
                .orElse(0);
    }

    boolean hasGrpcMembers() {
        return members.values().stream().anyMatch(metadata -> metadata.kafka().isEmpty());
    }

    /// Whether every member owns exactly its target assignment.
    boolean isStable() {
        return members.keySet().stream().allMatch(this::isSettled);
    }

    boolean isSettled(MemberId member) {
        return current(member)
                .filter(current -> current.revoking().isEmpty()
                        && current.assigned().keySet().equals(target(member)))
                .isPresent();
    }

    void apply(GroupRecord record) {
        switch (record) {
            case GroupRecord.GroupChanged(var _, var changed) -> setMeta(Optional.of(changed));
            case GroupRecord.GroupRemoved _ -> setMeta(Optional.empty());
            case GroupRecord.MemberChanged(var _, var member, var metadata) -> putMember(member, metadata);
            case GroupRecord.MemberRemoved(var _, var member) -> removeMember(member);
            case GroupRecord.TargetChanged(var _, var member, var partitions) -> putTarget(member, partitions);
            case GroupRecord.TargetRemoved(var _, var member) -> removeTarget(member);
            case GroupRecord.CurrentChanged(var _, var member, var current) -> putCurrent(member, current);
            case GroupRecord.CurrentRemoved(var _, var member) -> removeCurrent(member);
            case GroupRecord.ClassicChanged changed -> classic = Optional.of(changed);
            case GroupRecord.ClassicRemoved _ -> classic = Optional.empty();
            case GroupRecord.ClassicMemberChanged changed -> classicMembers.put(changed.member(), changed);
            case GroupRecord.ClassicMemberRemoved(var _, var member) -> classicMembers.remove(member);
            case GroupRecord.SilenceChanged(var _, var member, var overdue) -> silences.put(member, overdue);
            case GroupRecord.SilenceRemoved(var _, var member) -> silences.remove(member);
            case GroupRecord.OffsetCommitted(var _, var partition, var offset) -> {
                lastingBytes += bytesOf(offset) - bytesOf(offsets.put(partition, offset));
                lastCommitMillis = Math.max(lastCommitMillis, offset.commitMillis());
            }
            case GroupRecord.OffsetRemoved(var _, var partition) -> lastingBytes -= bytesOf(offsets.remove(partition));
            case GroupRecord.OffsetPending(var _, var producer, var partition, var offset) ->
                putPending(producer, partition, offset);
            case GroupRecord.PendingRemoved(var _, var producer, var partition) -> removePending(producer, partition);
            case GroupRecord.TransactionEnded _,
                    GroupRecord.EndForgotten _,
                    GroupRecord.OffsetKept _,
                    GroupRecord.KeptRemoved _ -> throw new InvariantViolation("%s is of no group".formatted(record));
        }
    }

    private void setMeta(Optional<GroupMeta> next) {
        lastingBytes -= meta.map(former -> Footprints.group(id, former)).orElse(0L);
        meta = next;
        lastingBytes += next.map(now -> Footprints.group(id, now)).orElse(0L);
    }

    private long bytesOf(@Nullable CommittedOffset offset) {
        return offset == null ? 0 : Footprints.offset(id, offset.note());
    }

    private long bytesOf(@Nullable PendingOffset offset) {
        return offset == null ? 0 : Footprints.pending(id, offset.offset().note());
    }

    private void putPending(long producer, TopicPartition partition, PendingOffset offset) {
        hasHadPending = true;
        var former = pending.computeIfAbsent(producer, _ -> new TreeMap<>()).put(partition, offset);
        transientBytes += bytesOf(offset) - bytesOf(former);
    }

    private void removePending(long producer, TopicPartition partition) {
        var of = pending.get(producer);
        if (of != null) {
            transientBytes -= bytesOf(of.remove(partition));
            if (of.isEmpty()) {
                pending.remove(producer);
            }
        }
    }

    private void putMember(MemberId member, MemberMetadata metadata) {
        removeMember(member);
        members.put(member, metadata);
        transientBytes += Footprints.member(id, member, metadata);
        metadata.instance().ifPresent(instance -> instances.put(instance, member));
    }

    private void removeMember(MemberId member) {
        var former = members.remove(member);
        if (former != null) {
            transientBytes -= Footprints.member(id, member, former);
            former.instance().ifPresent(instance -> instances.remove(instance, member));
        }
    }

    private void putTarget(MemberId member, NavigableSet<TopicPartition> partitions) {
        removeTarget(member);
        targets.put(member, partitions);
        transientBytes += partitions.size() * Footprints.PARTITION_BYTES;
        partitions.forEach(partition -> heirs.put(partition, member));
    }

    /// Keeps the entries of partitions that already have a new target owner, because targets are applied one by one.
    private void removeTarget(MemberId member) {
        var former = targets.remove(member);
        if (former != null) {
            transientBytes -= former.size() * Footprints.PARTITION_BYTES;
            former.forEach(partition -> heirs.remove(partition, member));
        }
    }

    /// The later owner wins. In a replay compaction may have removed the record in which the former owner released
    /// the partition.
    private void putCurrent(MemberId member, CurrentAssignment current) {
        removeCurrent(member);
        currents.put(member, current);
        transientBytes += Footprints.assignment(current);
        current.assigned().keySet().forEach(partition -> owners.put(partition, member));
        current.revoking().keySet().forEach(partition -> owners.put(partition, member));
    }

    private void removeCurrent(MemberId member) {
        var former = currents.remove(member);
        if (former != null) {
            transientBytes -= Footprints.assignment(former);
            former.assigned().keySet().forEach(partition -> owners.remove(partition, member));
            former.revoking().keySet().forEach(partition -> owners.remove(partition, member));
        }
    }

    /// G1: no other member has a partition of this assignment.
    void checkOwners(MemberId member, CurrentAssignment current) {
        for (var partitions : List.of(current.assigned(), current.revoking())) {
            for (var partition : partitions.keySet()) {
                var other = owners.getOrDefault(partition, member);
                Invariant.check(
                        other.equals(member),
                        "G1: partition %s of group %s would be %s's and %s's",
                        partition,
                        id,
                        other,
                        member);
            }
        }
    }

    /// Checks after a replay that the group's records are complete and consistent.
    void checkWhole() {
        Invariant.check(
                currents.keySet().equals(members.keySet()),
                "G5: group %s has members without an assignment, or the" + " other way round",
                id);
        Invariant.check(
                targets.keySet().equals(members.keySet()),
                "G5: group %s has members without a target, or the other" + " way round",
                id);
        Invariant.check(meta.isPresent(), "G5: group %s has members or offsets, but is not there itself", id);
        Invariant.check(
                classic.isPresent() ? meta().hasMembers() && members.isEmpty() : classicMembers.isEmpty(),
                "G5: group %s has records of a classic group, but is none",
                id);
        Invariant.check(
                (classic.isPresent() ? classicMembers : members).keySet().containsAll(silences.keySet()),
                "G5: group %s has the silence of a member that it lacks",
                id);
        currents.forEach(this::checkOwners);
    }

    /// Returns the records that rebuild this group, in the order of their keys.
    List<GroupRecord> records() {
        var records = new ArrayList<GroupRecord>();
        meta.ifPresent(present -> records.add(new GroupRecord.GroupChanged(id, present)));
        members.forEach((member, metadata) -> records.add(new GroupRecord.MemberChanged(id, member, metadata)));
        targets.forEach((member, target) -> records.add(new GroupRecord.TargetChanged(id, member, target)));
        currents.forEach((member, current) -> records.add(new GroupRecord.CurrentChanged(id, member, current)));
        classic.ifPresent(records::add);
        records.addAll(classicMembers.values());
        silences.forEach((member, overdue) -> records.add(new GroupRecord.SilenceChanged(id, member, overdue)));
        offsets.forEach((partition, offset) -> records.add(new GroupRecord.OffsetCommitted(id, partition, offset)));
        pending.forEach((producer, of) -> of.forEach(
                (partition, offset) -> records.add(new GroupRecord.OffsetPending(id, producer, partition, offset))));
        return records;
    }

    /// Whether a transaction has had offsets here, as far as the replayed log shows.
    boolean hasHadPending() {
        return hasHadPending;
    }

    /// Returns the tombstones that delete this group.
    List<GroupRecord> removals() {
        var removals = new ArrayList<GroupRecord>();
        offsets.keySet().forEach(partition -> removals.add(new GroupRecord.OffsetRemoved(id, partition)));
        meta.ifPresent(_ -> removals.add(new GroupRecord.GroupRemoved(id)));
        return removals;
    }

    /// Returns the member's target partitions that are not assigned to it yet, because another member still holds them.
    NavigableSet<TopicPartition> awaited(MemberId member) {
        var awaited = new TreeSet<>(target(member));
        current(member)
                .ifPresent(current -> awaited.removeAll(current.assigned().keySet()));
        return awaited;
    }
}
