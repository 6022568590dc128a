package io.weirlog.coordinator.group;

import io.weirlog.common.TopicPartition;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;

/// The small decisions that the promises about groups hang on. One place for them, so that tests can put known bugs
/// back one at a time and see that the simulator finds them.
class Rules {
    /// Members and partitions.
    private static final int SIZE_WITHOUT_REST = 1_000;

    private static final int SIZE_PER_REST_MILLI = 10;

    /// G1: what a member has still to let go of: what is taken from it now, and what was before and is not
    /// acknowledged, whatever the targets were in between (KAFKA-16147).
    NavigableMap<TopicPartition, Integer> stillRevoking(
            NavigableMap<TopicPartition, Integer> before, NavigableMap<TopicPartition, Integer> now) {
        var all = new TreeMap<>(before);
        all.putAll(now);
        return all;
    }

    /// G1: a heartbeat acknowledges revocations only if the member knew of them when it sent it. One that was under way
    /// for long may lack a partition because the member had not got it yet.
    boolean acknowledges(CurrentAssignment current, int memberEpoch) {
        return memberEpoch == current.epoch();
    }

    /// G3: the member owned the partition in the epoch that it commits in, and has owned it ever since.
    boolean mayCommit(CurrentAssignment current, TopicPartition partition, int memberEpoch) {
        return current.ownsSince(partition, memberEpoch);
    }

    /// G1, G3: a new life of a member starts a new epoch, so that the one before is fenced.
    CurrentAssignment rejoined(CurrentAssignment former, int newEpoch) {
        return former.rejoined(newEpoch);
    }

    /// G3: above all epochs of the group and of the members that go, so that no member's epoch repeats.
    int nextGroupEpoch(int groupEpoch, int formerMemberEpoch) {
        return Math.incrementExact(Math.max(groupEpoch, formerMemberEpoch));
    }

    /// G3: as long as somebody is there to read on, nothing expires, not even while nobody reads (KAFKA-13636).
    ///
    /// @param hasClassicMembers of whom the group's records say nothing
    boolean mayExpire(Group group, boolean hasClassicMembers) {
        return group.members().isEmpty() && !hasClassicMembers;
    }

    /// G3: what a member of a classic group says counts in the generation that it names, and in no later one.
    boolean isOfGeneration(int named, int present) {
        return named == present;
    }

    /// The assignment of a member of a classic group that has joined again since it missed the answer.
    OpaqueBytes keptAssignment(OpaqueBytes assignment) {
        return assignment;
    }

    /// Whether an offset is what this very request has stored: its answer was lost, and it came again.
    boolean isStoredBy(CommittedOffset offset, Optional<UUID> request) {
        return request.isPresent() && offset.request().equals(request);
    }

    /// Whether the request has been done: doing it again would move the group twice.
    boolean isDone(GroupMeta meta, Optional<UUID> request) {
        return request.isPresent() && meta.requests().contains(request.get());
    }

    /// G5: a replay checks nothing between records. A replica that was away has an uncompacted beginning and a
    /// compacted rest, which pass through states that never existed.
    void replay(GroupStore store, GroupRecord record) {
        store.replay(record);
    }

    /// M3: topics that are older than what the records know say nothing about what is gone.
    boolean mayBelieve(Topics topics, long metadataIndexKnown) {
        return topics.metadataIndex() >= metadataIndexKnown;
    }

    /// G4: a coordinator that was paused reads first what has come meanwhile.
    boolean mayFence(Session session, MemberMetadata metadata, long nowMillis) {
        return session.look(metadata, nowMillis);
    }

    /// G4: who is silent for longer than it said it would be, is gone.
    boolean isSilentTooLong(long silentMillis, MemberMetadata metadata) {
        return silentMillis >= metadata.sessionMillis();
    }

    /// G4: who keeps what others wait for, is gone.
    boolean isRevokingTooLong(long revokingMillis, MemberMetadata metadata) {
        return revokingMillis >= metadata.rebalanceMillis();
    }

    /// G4: how long a group rests after its partitions were shared out. With each change the members that it
    /// concerns are told and answer, so a large group whose members come one by one would never get to an end.
    long restMillis(int members, int partitions) {
        return Math.max(0, members + partitions - SIZE_WITHOUT_REST) / SIZE_PER_REST_MILLI;
    }

    /// What of a revocation a heartbeat leaves to be acknowledged: what the member says that it still owns.
    NavigableMap<TopicPartition, Integer> leftToRevoke(CurrentAssignment current, NavigableSet<TopicPartition> owned) {
        var left = new TreeMap<>(current.revoking());
        left.keySet().retainAll(owned);
        return left;
    }
}
