package io.weirlog.coordinator.group;

import io.weirlog.common.TopicPartition;
import io.weirlog.coordinator.Silence;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;

/// The small decisions on which the group invariants depend. They are in one class so that tests can reintroduce known
/// bugs one at a time and check that the simulator finds them.
class Rules {
    /// A group with at most this many members plus partitions has no cooldown.
    private static final int SIZE_WITHOUT_REST = 1_000;

    private static final int SIZE_PER_REST_MILLI = 10;

    /// G1: a member must release both the newly revoked partitions and all unacknowledged earlier ones, regardless of
    /// the targets in between (KAFKA-16147).
    NavigableMap<TopicPartition, Integer> stillRevoking(
            NavigableMap<TopicPartition, Integer> before, NavigableMap<TopicPartition, Integer> now) {
        var all = new TreeMap<>(before);
        all.putAll(now);
        return all;
    }

    /// G1: a heartbeat acknowledges revocations only if the member knew of them when it sent it. A delayed heartbeat
    /// may lack a partition because the member had not got it yet.
    boolean acknowledges(CurrentAssignment current, int memberEpoch) {
        return memberEpoch == current.epoch();
    }

    /// G3: the member owned the partition in the epoch that it commits in, and has owned it ever since.
    boolean mayCommit(CurrentAssignment current, TopicPartition partition, int memberEpoch) {
        return current.ownsSince(partition, memberEpoch);
    }

    /// G1, G3: a new incarnation of a member starts a new epoch, so that the one before is fenced.
    CurrentAssignment rejoined(CurrentAssignment former, int newEpoch) {
        return former.rejoined(newEpoch);
    }

    /// G3: the next epoch exceeds those of the group and of the departing members, so that no member epoch repeats.
    int nextGroupEpoch(int groupEpoch, int formerMemberEpoch) {
        return Math.incrementExact(Math.max(groupEpoch, formerMemberEpoch));
    }

    /// G3: offsets never expire while the group has members, even idle ones (KAFKA-13636).
    ///
    /// @param hasClassicMembers passed separately, because classic members may have no records
    boolean mayExpire(Group group, boolean hasClassicMembers) {
        return group.members().isEmpty() && !hasClassicMembers;
    }

    /// G3: a classic member's request is valid only in the generation that it names.
    boolean isOfGeneration(int named, int present) {
        return named == present;
    }

    /// Returns the assignment that a classic member keeps if it rejoins because it missed the JoinGroup response.
    OpaqueBytes keptAssignment(OpaqueBytes assignment) {
        return assignment;
    }

    /// Returns whether this request already stored the offset, and is being retried after a lost response.
    boolean isStoredBy(CommittedOffset offset, Optional<UUID> request) {
        return request.isPresent() && offset.request().equals(request);
    }

    /// Whether the request was already applied. Applying it again would move the group's offsets twice.
    boolean isDone(GroupMeta meta, Optional<UUID> request) {
        return request.isPresent() && meta.requests().contains(request.get());
    }

    /// G5: a replay checks nothing between records. A replica that was away has an uncompacted beginning and a
    /// compacted rest, which pass through states that never existed.
    void replay(GroupStore store, GroupRecord record) {
        store.replay(record);
    }

    /// M3: metadata older than the records cannot prove that a topic was deleted.
    boolean mayBelieve(Topics topics, long metadataIndexKnown) {
        return topics.metadataIndex() >= metadataIndexKnown;
    }

    /// G4: after a pause, a coordinator reads its queued heartbeats before it fences a member.
    boolean mayFence(Session session, MemberMetadata metadata, long nowMillis) {
        return session.look(metadata, nowMillis);
    }

    /// G4: a member that is silent for its timeout is removed.
    boolean isSilentTooLong(long silentMillis, int timeoutMillis) {
        return silentMillis >= timeoutMillis;
    }

    /// G4: a new coordinator continues the stored silence of a member, but leaves it time to return.
    Silence.Limits silenceLimits() {
        return Silence.Limits.DEFAULT;
    }

    /// G4: a member that holds revoked partitions for its rebalance timeout is removed.
    boolean isRevokingTooLong(long revokingMillis, MemberMetadata metadata) {
        return revokingMillis >= metadata.rebalanceMillis();
    }

    /// G4: returns the cooldown after an assignment. Each change costs a round trip with the affected members, so
    /// without it a large group whose members join one by one would never stabilize.
    long restMillis(int members, int partitions) {
        return Math.max(0, members + partitions - SIZE_WITHOUT_REST) / SIZE_PER_REST_MILLI;
    }

    /// Returns the revoked partitions that the member still reports as owned.
    NavigableMap<TopicPartition, Integer> leftToRevoke(CurrentAssignment current, NavigableSet<TopicPartition> owned) {
        var left = new TreeMap<>(current.revoking());
        left.keySet().retainAll(owned);
        return left;
    }
}
