package io.weirlog.coordinator.group;

import io.weirlog.common.TopicPartition;
import io.weirlog.coordinator.assignment.MemberId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.stream.Collectors;

/// Stores and reads committed offsets.
final class Offsets {
    private final GroupMemory memory;
    private final GroupStore store;
    private final SubscribedTopics topics;
    private final HeartbeatTracker heartbeats;
    private final ClassicGroups classic;
    private final TransactionalOffsets transactional;
    private final Rules rules;

    Offsets(
            GroupMemory memory,
            GroupStore store,
            SubscribedTopics topics,
            HeartbeatTracker heartbeats,
            ClassicGroups classic,
            TransactionalOffsets transactional,
            Rules rules) {
        this.memory = memory;
        this.store = store;
        this.topics = topics;
        this.heartbeats = heartbeats;
        this.classic = classic;
        this.transactional = transactional;
        this.rules = rules;
    }

    GroupReply commit(GroupRequest.CommitOffsets commit, Changes changes) {
        var id = commit.group();
        var refused = commit.transaction()
                .flatMap(transactional::ended)
                .or(() -> commit.by().isPresent()
                        ? heartbeats.stranger(id, commit.by().get())
                        : notEmpty(id, "commit as a member of it")
                                .filter(_ -> !isOfRestore(commit)
                                        && !changes.caller().isMirror()));
        var stored = commit.offsets().stream()
                .filter(offset -> isStored(id, offset, commit.request())
                        || isPending(id, offset, commit.request(), commit.transaction()))
                .map(GroupRequest.OffsetCommit::partition)
                .collect(Collectors.toSet());
        if (refused.isPresent() && stored.isEmpty()) {
            return refused.get();
        }
        var results = new ArrayList<Optional<GroupReply.Refused>>();
        for (var offset : commit.offsets()) {
            // A retry of an already stored offset succeeds, even if the membership has changed since.
            var problem = stored.contains(offset.partition())
                    ? Optional.<GroupReply.Refused>empty()
                    : refused.or(() -> problem(id, commit.by(), offset, changes.caller()))
                            .or(() -> claim(id, offset, commit.transaction(), changes));
            results.add(problem);
            if (problem.isEmpty() && !stored.contains(offset.partition())) {
                put(id, offset, commit.request(), commit.transaction(), changes);
                changes.endPart();
            }
        }
        return new GroupReply.PartitionResults(results);
    }

    /// No member reads a topic that a restore still fills, so the restore may set its offsets in a running group.
    private boolean isOfRestore(GroupRequest.CommitOffsets commit) {
        return !commit.offsets().isEmpty()
                && commit.offsets().stream()
                        .allMatch(offset ->
                                topics.topics().isRestoring(offset.partition().topicId()));
    }

    /// Commits by Kafka's rules: a member may commit any offset for any partition.
    GroupReply commit(ClassicRequest.Commit commit, Changes changes) {
        var id = commit.group();
        // G3: in a group with members, a member id without a generation comes from a fenced member, not from a tool.
        var by = commit.by().filter(member -> member.generation() >= 0 || classic.isLiving(id));
        var refused = commit.transaction()
                .flatMap(transactional::ended)
                .<GroupReply>map(ended -> ended)
                .or(() -> by.isPresent()
                        ? classic.commitRefusal(
                                by.get(), id, commit.transaction().isPresent(), changes)
                        : refusalOfNobody(commit));
        if (refused.isPresent()) {
            return refused.get();
        }
        var results = new ArrayList<Optional<GroupReply.Refused>>();
        for (var offset : commit.offsets()) {
            var problem = problem(id, Optional.empty(), offset, changes.caller());
            if (problem.isEmpty() && by.isPresent()) {
                problem = classic.recreated(id, by.get().member(), offset.partition(), topics.topics());
            }
            if (problem.isEmpty()) {
                problem = claim(id, offset, commit.transaction(), changes);
            }
            results.add(problem);
            if (problem.isEmpty()) {
                put(id, offset, Optional.empty(), commit.transaction(), changes);
                changes.endPart();
            }
        }
        return new GroupReply.PartitionResults(results);
    }

    private Optional<GroupReply> refusalOfNobody(ClassicRequest.Commit commit) {
        var id = commit.group();
        var hasOthers = store.group(id).filter(Group::hasGrpcMembers).isPresent();
        var stranger = commit.transaction().isPresent() && !hasOthers
                ? Optional.<GroupReply.Refused>empty()
                : classic.unsure(id).or(() -> notEmpty(id, "").map(_ -> ClassicRefusals.onlyMembers(id)));
        return stranger.map(problem -> problem);
    }

    GroupReply set(GroupRequest.SetOffsets set, Changes changes) {
        var id = set.group();
        var isDone = store.group(id)
                .filter(group -> rules.isDone(group.meta(), set.request()))
                .isPresent();
        var refused =
                notEmpty(id, "stop its members first").or(() -> transactional.unstable(id, partitions(set.offsets())));
        if (refused.isPresent() && !isDone) {
            return refused.get();
        }
        // Write the offsets and the request id in one batch, so that a retry can detect what was applied. Split it only
        // if the offset metadata are too large.
        var isSmall = set.offsets().stream()
                        .mapToLong(offset -> RequestChecks.bytes(offset.note()))
                        .sum()
                <= GroupConfig.NOTES_TOGETHER_BYTES_MAX;
        var fresh = set.offsets().stream()
                .filter(offset -> !isDone && !isStored(id, offset, set.request()))
                .toList();
        var noRoom = claimAll(set, fresh, changes);
        var results = new ArrayList<GroupReply.OffsetSet>();
        for (var offset : set.offsets()) {
            results.add(
                    isDone || isStored(id, offset, set.request())
                            ? done(id, offset, set.request(), changes.caller())
                            : set(set, offset, noRoom, changes));
            if (!isSmall) {
                changes.endPart();
            }
        }
        if (!set.validateOnly() && !isDone) {
            store.group(id)
                    .flatMap(group -> set.request().map(group.meta()::after))
                    .ifPresent(meta -> changes.put(new GroupRecord.GroupChanged(id, meta)));
        }
        return new GroupReply.OffsetsSet(results);
    }

    /// Makes room for all offsets at once, so that a limit cannot stop a seek midway.
    private Optional<GroupReply.Refused> claimAll(
            GroupRequest.SetOffsets set, List<GroupRequest.OffsetCommit> offsets, Changes changes) {
        var id = set.group();
        var valid = offsets.stream()
                .filter(offset ->
                        problem(id, Optional.empty(), offset, changes.caller()).isEmpty())
                .toList();
        long added = valid.stream()
                .filter(offset -> committed(id, offset.partition()).isEmpty())
                .count();
        int held = store.group(id)
                .map(group -> group.offsets().size() + group.pendingCount())
                .orElse(0);
        if (added > 0 && held + added > GroupConfig.OFFSETS_PER_GROUP_MAX) {
            return Optional.of(offsetLimit());
        }
        return set.validateOnly() ? Optional.empty() : claim(id, valid, changes);
    }

    private GroupReply.OffsetSet set(
            GroupRequest.SetOffsets set,
            GroupRequest.OffsetCommit offset,
            Optional<GroupReply.Refused> noRoom,
            Changes changes) {
        var id = set.group();
        var previous = committed(id, offset.partition())
                .map(known -> OptionalLong.of(known.nextOffset()))
                .orElseGet(OptionalLong::empty);
        var problem = problem(id, Optional.empty(), offset, changes.caller()).or(() -> noRoom);
        if (problem.isPresent()) {
            return new GroupReply.OffsetSet(previous, OptionalLong.empty(), problem);
        }
        if (!set.validateOnly()) {
            put(id, committed(offset, set.request(), previous, changes), offset.partition(), changes);
        }
        return new GroupReply.OffsetSet(previous, OptionalLong.of(offset.nextOffset()), Optional.empty());
    }

    /// Reconstructs the result for a retry of a request that was already applied.
    private GroupReply.OffsetSet done(
            GroupId id, GroupRequest.OffsetCommit offset, Optional<UUID> request, Caller caller) {
        var known = committed(id, offset.partition());
        var now = known.map(one -> OptionalLong.of(one.nextOffset())).orElseGet(OptionalLong::empty);
        if (isStored(id, offset, request)) {
            return new GroupReply.OffsetSet(known.orElseThrow().previous(), now, Optional.empty());
        }
        // The offset was refused the first time, or another request has replaced or removed it since.
        var problem = problem(id, Optional.empty(), offset, caller)
                .or(() -> known.isPresent()
                        ? Optional.empty()
                        : Optional.of(RequestChecks.invalid(
                                "the request was done before, and partition %s has no offset now: send it under another id"
                                        .formatted(topics.topics().text(offset.partition())))));
        return problem.isPresent()
                ? new GroupReply.OffsetSet(now, OptionalLong.empty(), problem)
                : new GroupReply.OffsetSet(OptionalLong.empty(), now, Optional.empty());
    }

    private Optional<CommittedOffset> committed(GroupId id, TopicPartition partition) {
        return store.group(id).map(group -> group.offsets().get(partition));
    }

    private boolean isStored(GroupId id, GroupRequest.OffsetCommit offset, Optional<UUID> request) {
        return committed(id, offset.partition())
                .filter(known -> rules.isStoredBy(known, request))
                .isPresent();
    }

    /// As [#isStored], for an offset that waits for the end of its transaction.
    private boolean isPending(
            GroupId id,
            GroupRequest.OffsetCommit offset,
            Optional<UUID> request,
            Optional<GroupRequest.Transaction> transaction) {
        return transaction
                .flatMap(one -> transactional.pending(id, offset.partition(), one))
                .filter(pending -> rules.isStoredBy(pending, request))
                .isPresent();
    }

    private static List<TopicPartition> partitions(List<GroupRequest.OffsetCommit> offsets) {
        return offsets.stream().map(GroupRequest.OffsetCommit::partition).toList();
    }

    private void put(
            GroupId id,
            GroupRequest.OffsetCommit offset,
            Optional<UUID> request,
            Optional<GroupRequest.Transaction> transaction,
            Changes changes) {
        var committed = committed(offset, request, OptionalLong.empty(), changes);
        if (transaction.isEmpty()) {
            put(id, committed, offset.partition(), changes);
            return;
        }
        makeGroup(id, changes);
        transactional.put(id, offset.partition(), transaction.get(), committed, changes);
    }

    private void put(GroupId id, CommittedOffset committed, TopicPartition partition, Changes changes) {
        makeGroup(id, changes);
        changes.put(new GroupRecord.OffsetCommitted(id, partition, committed));
        transactional.outdate(id, partition, Long.MAX_VALUE, changes);
    }

    private void makeGroup(GroupId id, Changes changes) {
        if (store.group(id).isEmpty()) {
            changes.put(new GroupRecord.GroupChanged(
                    id, GroupMeta.of(changes.caller().user())));
        }
    }

    private CommittedOffset committed(
            GroupRequest.OffsetCommit offset, Optional<UUID> request, OptionalLong previous, Changes changes) {
        return new CommittedOffset(
                offset.nextOffset(),
                offset.leaderEpoch(),
                offset.offsetsReadInEpoch(),
                offset.note(),
                changes.now().wallMillis(),
                topics.topics().metadataIndex(),
                request,
                previous);
    }

    private Optional<GroupReply.Refused> problem(
            GroupId id, Optional<GroupRequest.MemberRef> by, GroupRequest.OffsetCommit offset, Caller caller) {
        var partition = offset.partition();
        if (offset.nextOffset() < 0 && !caller.mayCommitNegative()) {
            return Optional.of(RequestChecks.invalid("offset %d is negative".formatted(offset.nextOffset())));
        }
        if (RequestChecks.bytes(offset.note()) > GroupConfig.NOTE_BYTES_MAX) {
            return Optional.of(RequestChecks.refused(
                    GroupError.NOTE_TOO_LONG,
                    "offset metadata has at most %d bytes: shorten it from %d"
                            .formatted(GroupConfig.NOTE_BYTES_MAX, RequestChecks.bytes(offset.note()))));
        }
        var topic = topics.topics().topic(partition.topicId());
        if (topic.isEmpty() || partition.partition() >= topic.get().partitions()) {
            return Optional.of(RequestChecks.refused(
                    GroupError.UNKNOWN_PARTITION,
                    "there is no partition %s: check topic and number"
                            .formatted(topics.topics().text(partition))));
        }
        var group = store.group(id);
        if (group.isPresent() && !hasRoom(group.get(), partition)) {
            return Optional.of(offsetLimit());
        }
        if (by.isPresent() && holdsPredecessor(store.existing(id), by.get().member(), partition)) {
            return Optional.of(RequestChecks.refused(
                    GroupError.UNKNOWN_PARTITION,
                    "partition %s was created after the member's assignment: release the deleted topic first"
                            .formatted(topics.topics().text(partition))));
        }
        if (by.isPresent() && !mayCommit(store.existing(id), by.get(), partition)) {
            return Optional.of(RequestChecks.refused(
                    GroupError.PARTITION_NOT_OWNED,
                    "partition %s is not assigned to the member as of epoch %d: only its owner may commit"
                            .formatted(topics.topics().text(partition), by.get().epoch())));
        }
        return Optional.empty();
    }

    /// Returns whether a Kafka member still holds a partition of a deleted topic that this one may have replaced. Such
    /// a member commits by the topic's name, so its offset would skip the records of the new topic.
    private boolean holdsPredecessor(Group group, MemberId member, TopicPartition partition) {
        var current = group.assignment(member);
        return group.metadata(member).kafka().isPresent()
                && !current.ownsSince(partition, current.epoch())
                && (topics.topics().hasPredecessor(current.assigned(), partition)
                        || topics.topics().hasPredecessor(current.revoking(), partition));
    }

    private static GroupReply.Refused offsetLimit() {
        return RequestChecks.limit("committed offsets of a group", GroupConfig.OFFSETS_PER_GROUP_MAX);
    }

    private static boolean hasRoom(Group group, TopicPartition partition) {
        var known = group.offsets();
        return known.size() + group.pendingCount() < GroupConfig.OFFSETS_PER_GROUP_MAX || known.containsKey(partition);
    }

    /// Kafka's members may commit any partition in their newest epoch, unless a gRPC member owns it. Epochs rise
    /// between heartbeats here, so the newest is the last one that the member has named or begun.
    private boolean mayCommit(Group group, GroupRequest.MemberRef by, TopicPartition partition) {
        var current = group.assignment(by.member());
        return rules.mayCommit(current, partition, by.epoch())
                || (group.metadata(by.member()).kafka().isPresent()
                        && group.metadata(group.owner(partition).orElse(by.member()))
                                .kafka()
                                .isPresent()
                        && by.epoch()
                                >= heartbeats
                                        .knownEpoch(new MemberKey(group.id(), by.member()))
                                        .orElse(current.epoch()));
    }

    /// Kafka ignores the member that a fetch names, unless the group's coordinator assigns or last did.
    private boolean validatesReaders(GroupId id, Caller caller) {
        return !caller.isKafka()
                || store.group(id)
                        .filter(group ->
                                !group.members().isEmpty() || group.meta().isKafkaConsumer())
                        .isPresent();
    }

    /// @param unstored offsets that the group would have if it had room for them
    GroupReply fetch(GroupRequest.FetchOffsets fetch, Map<TopicPartition, CommittedOffset> unstored, Caller caller) {
        var refused = fetch.by()
                .filter(_ -> validatesReaders(fetch.group(), caller))
                .flatMap(ref -> heartbeats.stranger(fetch.group(), ref));
        if (refused.isPresent()) {
            return refused.get();
        }
        var unstable = fetch.stable()
                ? fetch.partitions()
                        .map(wanted -> transactional.unstable(fetch.group(), wanted))
                        .orElseGet(() -> transactional.unstable(fetch.group(), _ -> true))
                : Optional.<GroupReply.Refused>empty();
        if (unstable.isPresent()) {
            return unstable.get();
        }
        // Without an offset, the reader would apply its reset policy to the restored records.
        var restoring = fetch.partitions().stream()
                .flatMap(List::stream)
                .filter(partition -> topics.topics().isRestoring(partition.topicId()))
                .findFirst();
        if (restoring.isPresent()) {
            return RequestChecks.refused(
                    GroupError.OFFSETS_PENDING,
                    "partition %s is being restored from the trash: try again"
                            .formatted(topics.topics().text(restoring.get())));
        }
        var known = store.group(fetch.group()).map(Group::offsets).orElseGet(TreeMap::new);
        var found = topics.topics().visible(known);
        found.putAll(unstored);
        fetch.partitions().ifPresent(wanted -> found.keySet().retainAll(new TreeSet<>(wanted)));
        return new GroupReply.Offsets(
                found,
                store.group(fetch.group())
                        .filter(group -> group.meta().origin().hasGivenWay())
                        .isPresent());
    }

    static GroupReply.Refused unknownGroup(GroupId id) {
        return RequestChecks.refused(GroupError.UNKNOWN_GROUP, "there is no group '%s': check its name".formatted(id));
    }

    /// Returns a refusal if the group has members, or former members may still return.
    Optional<GroupReply.Refused> notEmpty(GroupId id, String advice) {
        var members = store.group(id).map(group -> group.members().size()).orElse(0) + classic.members(id);
        return members == 0
                ? classic.unsure(id)
                : Optional.of(RequestChecks.refused(
                        GroupError.GROUP_NOT_EMPTY, "group '%s' has %d members: %s".formatted(id, members, advice)));
    }

    /// Reserves memory for the offset. None is needed if it replaces an offset whose metadata are at least as long.
    private Optional<GroupReply.Refused> claim(
            GroupId id,
            GroupRequest.OffsetCommit offset,
            Optional<GroupRequest.Transaction> transaction,
            Changes changes) {
        if (transaction.isEmpty()) {
            return claim(id, List.of(offset), changes);
        }
        var committed = committed(id, offset.partition());
        long bytes = Footprints.pending(id, offset.note());
        long moreBytes = bytes
                - transactional
                        .pending(id, offset.partition(), transaction.get())
                        .map(known -> Footprints.pending(id, known.note()))
                        .orElse(0L);
        if (committed.isEmpty()) {
            return memory.claim(id, moreBytes, changes);
        }
        return bytes <= Footprints.pending(id, committed.get().note())
                ? memory.claimPending(id, moreBytes, changes)
                : memory.claimShare(id, moreBytes, changes);
    }

    private Optional<GroupReply.Refused> claim(GroupId id, List<GroupRequest.OffsetCommit> offsets, Changes changes) {
        long moreBytes = 0;
        boolean needsHeap = false;
        for (var offset : offsets) {
            var committed = committed(id, offset.partition());
            moreBytes += Footprints.offset(id, offset.note())
                    - (committed.isPresent()
                            ? Footprints.offset(id, committed.get().note())
                            : 0);
            // A full heap stops neither a group that has the offset, nor a restore.
            needsHeap |= committed.isEmpty()
                    && topics.topics()
                            .topic(offset.partition().topicId())
                            .filter(Topics.Topic::isImporting)
                            .isEmpty();
        }
        return needsHeap ? memory.claim(id, moreBytes, changes) : memory.claimShare(id, moreBytes, changes);
    }
}
