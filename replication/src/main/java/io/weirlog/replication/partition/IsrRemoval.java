package io.weirlog.replication.partition;

import io.weirlog.common.BrokerId;
import io.weirlog.replication.core.IsrProposal;
import io.weirlog.replication.core.IsrProposal.Member;
import io.weirlog.replication.partition.IsrController.Result;
import java.util.ArrayList;
import java.util.Optional;
import java.util.OptionalLong;

/// Removes a replica that cannot serve from the in-sync set, so that another replica leads and no append waits for it.
/// The replica is this broker's own, or a leader that this broker's follower refuses.
///
/// ```
/// state    event                                     next
/// staying  ask                                       asked: the set as it is, without this replica
/// asked    granted                                   left, as of a partition epoch
///          refused, or nobody knows                  staying: asks again after a while, or once the metadata change
/// left     the metadata have it in the set again     staying
/// ```
///
/// A partition's only replica stays in the set, because no other could take over.
final class IsrRemoval {
    /// The retry delay after a refused or lost request. It is short, because producers or the broker's start wait.
    private static final long RETRY_MILLIS = 500;

    /// The retry delay if a refusal may last until an operator acts. Each request adds an entry to the metadata log.
    private static final long SLOW_RETRY_MILLIS = 5_000;

    private final BrokerId leaving;
    private long asked;
    private boolean waiting;
    private OptionalLong leftInEpoch = OptionalLong.empty();
    private OptionalLong askedInEpoch = OptionalLong.empty();
    private long askedMillis;

    IsrRemoval(BrokerId leaving) {
        this.leaving = leaving;
    }

    /// Returns the proposal to send to the controller now, if any.
    Optional<IsrProposal> ask(PartitionAssignment assignment, long nowMillis) {
        var metadata = assignment.metadata();
        var epoch = metadata.partitionEpoch();
        if (waiting || !hasOthers(assignment) || hasLeft(assignment) || hasJustAsked(assignment, nowMillis)) {
            return Optional.empty();
        }
        var others = new ArrayList<Member>();
        for (var replica : metadata.inSync()) {
            if (!replica.equals(leaving)) {
                var brokerEpoch = metadata.epochOf(replica);
                if (brokerEpoch.isEmpty()) {
                    return Optional.empty();
                }
                others.add(new Member(replica, brokerEpoch.get()));
            }
        }
        waiting = true;
        askedMillis = nowMillis;
        askedInEpoch = OptionalLong.of(epoch);
        asked++;
        return Optional.of(new IsrProposal(asked, metadata.leaderEpoch(), epoch, others));
    }

    private boolean hasOthers(PartitionAssignment assignment) {
        var replicas = assignment.metadata().replicas();
        return replicas.contains(leaving) && replicas.size() > 1;
    }

    private boolean hasLeft(PartitionAssignment assignment) {
        boolean knownYet = assignment.metadata().partitionEpoch() >= leftInEpoch.orElse(0);
        return leftInEpoch.isPresent() && (!knownYet || isThrough(assignment));
    }

    private boolean hasJustAsked(PartitionAssignment assignment, long nowMillis) {
        return askedInEpoch.equals(OptionalLong.of(assignment.metadata().partitionEpoch()))
                && nowMillis - askedMillis < (mayHaveToStay(assignment) ? SLOW_RETRY_MILLIS : RETRY_MILLIS);
    }

    /// Whether the controller may refuse the removal. It keeps the last complete replica, and any replica whose removal
    /// would cause an unclean election.
    private boolean mayHaveToStay(PartitionAssignment assignment) {
        var risksUncleanElection = assignment.elections().unclean()
                && assignment.metadata().inSync().stream().allMatch(leaving::equals);
        return assignment.isComplete(leaving) && (!assignment.hasCompleteBesides(leaving) || risksUncleanElection);
    }

    void answered(Result outcome) {
        waiting = false;
        switch (outcome) {
            case Result.Altered(var _, var partitionEpoch) -> leftInEpoch = OptionalLong.of(partitionEpoch);
            case Result.Refused(var overtaken) -> {}
            case Result.Unknown() -> {}
        }
    }

    /// Returns whether the removal was granted and this assignment already reflects it.
    boolean isThrough(PartitionAssignment assignment) {
        var metadata = assignment.metadata();
        return leftInEpoch.isPresent()
                && metadata.partitionEpoch() >= leftInEpoch.getAsLong()
                && !assignment.isComplete(leaving)
                && !assignment.isLedBy(leaving);
    }
}
