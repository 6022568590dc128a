package io.weirlog.replication.core;

import io.weirlog.common.BrokerId;
import io.weirlog.common.Invariant;
import io.weirlog.replication.core.IsrProposal.Member;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// A leader's view of its in-sync set: the committed set from the metadata, and at most one pending change.
///
/// ```
/// state      event                           next       done
/// settled    propose                         asked      the proposal goes to the controller
/// asked      altered                         granted    metadata with the change are on their way
///            refused, the partition changed  overtaken  an earlier copy may be that change: metadata tell
///            refused for another reason      settled    nothing has changed; no new proposal before the next tick
///            unknown                         to repeat
/// to repeat  tick                            asked      the very same proposal again (R9, KAFKA-14144)
/// any        metadata of a later change      settled    the set is the one that they say
/// ```
///
/// While a change is pending, the watermark uses the maximal set, the union of the old and the new one (R7), because
/// the controller may elect a member of either. This also holds after the change is granted: `min.insync.replicas` may
/// have risen before it, and then a removed replica can still be elected. Only the metadata deliver both changes in
/// order.
class InSyncSet {
    private enum State {
        ASKED,
        TO_REPEAT,
        GRANTED,
        OVERTAKEN
    }

    private record Pending(IsrProposal proposal, State state) {}

    private PartitionMetadata metadata;
    private @Nullable Pending pending;
    private long proposals;
    private boolean refused;

    InSyncSet(PartitionMetadata metadata) {
        this.metadata = metadata;
    }

    /// Takes over from the set of the same broker's earlier role in this leader epoch. Its proposal may still be
    /// granted, however long that role has been over.
    void continueFrom(InSyncSet former) {
        Invariant.check(
                former.metadata.leaderEpoch().equals(metadata.leaderEpoch()),
                "R9: the set of epoch %s goes on in epoch %s",
                former.metadata.leaderEpoch(),
                metadata.leaderEpoch());
        // Continue the numbering, so that a late answer to an old proposal cannot match a new one.
        proposals = former.proposals;
        var left = former.pending;
        if (left != null && left.proposal().partitionEpoch() == metadata.partitionEpoch()) {
            pending = left;
        }
    }

    PartitionMetadata metadata() {
        return metadata;
    }

    boolean isSettled() {
        return pending == null;
    }

    boolean isBelowMinimum() {
        return metadata.inSync().size() < metadata.inSyncMin();
    }

    /// Returns the union of the committed set and the pending proposal.
    List<BrokerId> maximal() {
        if (pending == null) {
            return metadata.inSync();
        }
        var result = new ArrayList<>(metadata.inSync());
        wanted().orElse(List.of()).stream()
                .filter(replica -> !result.contains(replica))
                .forEach(result::add);
        return result;
    }

    /// Returns the replicas of the pending proposal, if there is one.
    Optional<List<BrokerId>> wanted() {
        return pending == null
                ? Optional.empty()
                : Optional.of(pending.proposal().ids());
    }

    /// Starts a proposal of this set. Returns empty if the set is already committed, another proposal is pending, or
    /// one was just refused.
    Optional<IsrProposal> propose(List<Member> wanted) {
        if (pending != null || refused || isCommitted(wanted)) {
            return Optional.empty();
        }
        var proposal = proposal(wanted);
        pending = new Pending(proposal, State.ASKED);
        return Optional.of(proposal);
    }

    /// Compares without allocating a set, because it runs for each partition at each tick and is nearly always true.
    ///
    /// @param wanted must have no duplicates
    private boolean isCommitted(List<Member> wanted) {
        var committed = metadata.inSync();
        if (wanted.size() != committed.size()) {
            return false;
        }
        for (var member : wanted) {
            if (!committed.contains(member.id())) {
                return false;
            }
        }
        return true;
    }

    IsrProposal proposal(List<Member> wanted) {
        proposals++;
        return new IsrProposal(proposals, metadata.leaderEpoch(), metadata.partitionEpoch(), wanted);
    }

    /// A proposal of the committed set itself; empty if one of its members is not registered any more.
    Optional<IsrProposal> unchanged() {
        var members = new ArrayList<Member>();
        for (var replica : metadata.inSync()) {
            metadata.epochOf(replica).ifPresent(epoch -> members.add(new Member(replica, epoch)));
        }
        return members.size() == metadata.inSync().size() ? Optional.of(proposal(members)) : Optional.empty();
    }

    /// Called at each tick. Returns the proposal whose outcome is unknown, to be sent again unchanged (R9).
    Optional<IsrProposal> repeat() {
        refused = false;
        if (pending == null || pending.state() != State.TO_REPEAT) {
            return Optional.empty();
        }
        pending = new Pending(pending.proposal(), State.ASKED);
        return Optional.of(pending.proposal());
    }

    /// Adopts new metadata. Returns false, and ignores them, if their partition epoch is older than the known one.
    boolean adopt(PartitionMetadata changed) {
        Invariant.check(
                changed.leaderEpoch().equals(metadata.leaderEpoch()),
                "R3: the leader of epoch %s is told of epoch %s",
                metadata.leaderEpoch(),
                changed.leaderEpoch());
        if (changed.partitionEpoch() < metadata.partitionEpoch()) {
            return false;
        }
        if (changed.partitionEpoch() > metadata.partitionEpoch()) {
            pending = null;
        }
        metadata = changed;
        refused = false;
        return true;
    }

    void answered(LeaderEvent.ProposalAnswered answer) {
        switch (answer) {
            case LeaderEvent.IsrAltered(var number, var partitionEpoch) -> altered(number, partitionEpoch);
            case LeaderEvent.IsrRefused(var number, var overtaken) -> refused(number, overtaken);
            case LeaderEvent.IsrUnknown(var number) -> unknown(number);
        }
    }

    void altered(long number, long partitionEpoch) {
        if (!isPending(number) || pending == null) {
            return;
        }
        // The proposal is settled if the metadata with the change arrived before this answer.
        pending = partitionEpoch > metadata.partitionEpoch() ? new Pending(pending.proposal(), State.GRANTED) : null;
    }

    void refused(long number, boolean overtaken) {
        if (isPending(number) && pending != null) {
            pending = overtaken ? new Pending(pending.proposal(), State.OVERTAKEN) : null;
            refused = true;
        }
    }

    void unknown(long number) {
        if (isPending(number) && pending != null) {
            pending = new Pending(pending.proposal(), State.TO_REPEAT);
        }
    }

    private boolean isPending(long number) {
        return pending != null && pending.proposal().number() == number && pending.state() == State.ASKED;
    }
}
