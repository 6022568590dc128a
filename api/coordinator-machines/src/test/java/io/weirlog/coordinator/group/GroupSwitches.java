package io.weirlog.coordinator.group;

import io.weirlog.common.LeaderEpoch;
import io.weirlog.common.Offset;
import io.weirlog.common.TopicPartition;
import io.weirlog.coordinator.HeldAnswers;
import io.weirlog.coordinator.Silence;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.UUID;

/// What simulated coordinators do right, and wrong where a bug is put back.
final class GroupSwitches {
    private final Optional<GroupBug> bug;

    GroupSwitches(Optional<GroupBug> bug) {
        this.bug = bug;
    }

    boolean has(GroupBug one) {
        return bug.equals(Optional.of(one));
    }

    /// @param restMillis of a group, however small
    Rules rules(int restMillis, Silence.Limits limits) {
        return bug.isEmpty() ? new RestingRules(restMillis, limits) : new BuggyRules(bug.get(), restMillis, limits);
    }

    HeldAnswers<GroupResult.Answer> heldAnswers(LeaderEpoch epoch, Offset end) {
        return bug.isEmpty() ? new HeldAnswers<>(epoch, end) : new BuggyAnswers(bug.get(), epoch, end);
    }

    private static final class BuggyAnswers extends HeldAnswers<GroupResult.Answer> {
        private final GroupBug bug;

        BuggyAnswers(GroupBug bug, LeaderEpoch epoch, Offset end) {
            super(epoch, end);
            this.bug = bug;
        }

        @Override
        protected boolean counts(LeaderEpoch ofWatermark, LeaderEpoch own) {
            return bug == GroupBug.FOREIGN_RECORDS_COUNT || super.counts(ofWatermark, own);
        }

        @Override
        public List<GroupResult.Answer> hold(List<GroupResult.Answer> answers) {
            return bug == GroupBug.ANSWER_BEFORE_COMMIT ? answers : super.hold(answers);
        }
    }

    private static class RestingRules extends Rules {
        private final int restMillis;
        private final Silence.Limits limits;

        RestingRules(int restMillis, Silence.Limits limits) {
            this.restMillis = restMillis;
            this.limits = limits;
        }

        @Override
        Silence.Limits silenceLimits() {
            return limits;
        }

        @Override
        long restMillis(int members, int partitions) {
            return restMillis;
        }
    }

    private static final class BuggyRules extends RestingRules {
        private final GroupBug bug;

        BuggyRules(GroupBug bug, int restMillis, Silence.Limits limits) {
            super(restMillis, limits);
            this.bug = bug;
        }

        @Override
        NavigableMap<TopicPartition, Integer> stillRevoking(
                NavigableMap<TopicPartition, Integer> before, NavigableMap<TopicPartition, Integer> now) {
            return bug == GroupBug.PENDING_REVOCATION_FORGOTTEN ? now : super.stillRevoking(before, now);
        }

        @Override
        boolean acknowledges(CurrentAssignment current, int memberEpoch) {
            return bug == GroupBug.OLD_HEARTBEAT_ACKNOWLEDGES || super.acknowledges(current, memberEpoch);
        }

        @Override
        boolean mayCommit(CurrentAssignment current, TopicPartition partition, int memberEpoch) {
            return bug == GroupBug.STALE_EPOCH_COMMITS
                    ? super.mayCommit(current, partition, current.epoch())
                    : super.mayCommit(current, partition, memberEpoch);
        }

        @Override
        CurrentAssignment rejoined(CurrentAssignment former, int newEpoch) {
            return bug == GroupBug.RETURN_WITHOUT_FENCING
                    ? new CurrentAssignment(newEpoch, former.joinEpoch(), former.assigned(), former.revoking())
                    : super.rejoined(former, newEpoch);
        }

        @Override
        int nextGroupEpoch(int groupEpoch, int formerMemberEpoch) {
            return super.nextGroupEpoch(groupEpoch, bug == GroupBug.EPOCHS_REPEAT ? 0 : formerMemberEpoch);
        }

        @Override
        boolean mayExpire(Group group, boolean hasClassicMembers) {
            return super.mayExpire(group, hasClassicMembers && bug != GroupBug.CLASSIC_MEMBERS_EXPIRE)
                    || (bug == GroupBug.EXPIRY_WHILE_REBALANCING && !group.isStable());
        }

        @Override
        boolean isOfGeneration(int named, int present) {
            return bug == GroupBug.OLD_GENERATION_COUNTS || super.isOfGeneration(named, present);
        }

        @Override
        OpaqueBytes keptAssignment(OpaqueBytes assignment) {
            return bug == GroupBug.ASSIGNMENT_FORGOTTEN ? OpaqueBytes.EMPTY : super.keptAssignment(assignment);
        }

        @Override
        boolean isStoredBy(CommittedOffset offset, Optional<UUID> request) {
            return bug != GroupBug.REPETITION_IS_DONE && super.isStoredBy(offset, request);
        }

        @Override
        boolean isDone(GroupMeta meta, Optional<UUID> request) {
            return bug != GroupBug.REPETITION_IS_DONE && super.isDone(meta, request);
        }

        @Override
        void replay(GroupStore store, GroupRecord record) {
            if (bug == GroupBug.REPLAY_CHECKS_OWNERS) {
                store.apply(record);
            } else {
                super.replay(store, record);
            }
        }

        @Override
        boolean mayBelieve(Topics topics, long metadataIndexKnown) {
            return bug == GroupBug.STALE_TOPICS_BELIEVED || super.mayBelieve(topics, metadataIndexKnown);
        }

        @Override
        boolean mayFence(Session session, MemberMetadata metadata, long nowMillis) {
            return super.mayFence(session, metadata, nowMillis) || bug == GroupBug.PAUSE_COUNTS_AS_SILENCE;
        }

        @Override
        boolean isSilentTooLong(long silentMillis, int timeoutMillis) {
            return bug != GroupBug.NO_SESSION_TIMEOUT && super.isSilentTooLong(silentMillis, timeoutMillis);
        }

        @Override
        boolean isRevokingTooLong(long revokingMillis, MemberMetadata metadata) {
            return bug != GroupBug.NO_REBALANCE_TIMEOUT && super.isRevokingTooLong(revokingMillis, metadata);
        }
    }
}
