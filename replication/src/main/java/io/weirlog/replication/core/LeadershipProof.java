package io.weirlog.replication.core;

import io.weirlog.common.BrokerId;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// Proves on request that this broker still leads the partition.
///
/// A later leader is one of the replicas in sync. As long as a replica follows in this epoch it has not begun a
/// later one. So once every in-sync follower has said that it still follows, no later leader had begun when they
/// were asked.
///
/// ```
/// state   event                                 next
/// idle    asked                                 round: every in-sync follower is asked
/// round   asked                                 round: the next one serves whoever asks now
///         all in-sync followers have answered   proved; another round if somebody has asked meanwhile
///         the controller says so                proved, as above
///         second tick without a proof           round: the controller is asked too
/// ```
///
/// The controller is asked at once if an in-sync follower has no session, or runs version 0.1.0, which lacks probes.
///
/// With fewer replicas in sync than `min.insync.replicas`, replicas outside of the set can be elected (KIP-966):
/// then only the controller's word counts. An unclean election can choose any replica; like acknowledgements, the
/// proof does not cover it.
///
/// A follower answers a probe after it has applied the earlier messages. So a round that *needs the followers* also
/// proves that every in-sync replica has the leader's log start. There the controller's word replaces no answer.
final class LeadershipProof {
    private static final long NONE = 0;

    private final BrokerId self;
    private final InSyncSet inSync;
    private final Map<BrokerId, ReplicaProgress> followers;
    private final Set<BrokerId> answered = new HashSet<>();
    private long newest = NONE;
    /// The number of the newest request that the current round serves.
    private long round = NONE;

    /// Whether a tick has passed in this round. Followers get a full tick interval to answer before the controller is
    /// asked, because its answer costs an entry in the metadata log.
    private boolean ticked;

    private boolean controllerAsked;
    private boolean controllerAgrees;
    private boolean needsFollowers;
    private boolean nextNeedsFollowers;

    LeadershipProof(BrokerId self, InSyncSet inSync, Map<BrokerId, ReplicaProgress> followers) {
        this.self = self;
        this.inSync = inSync;
        this.followers = followers;
    }

    void asked(long number, List<LeaderEffect> effects) {
        newest = number;
        if (round == NONE) {
            begin(effects);
        }
    }

    /// As [#asked], but the proof waits until each in-sync follower has answered or has left the set.
    void askedOfFollowers(long number, List<LeaderEffect> effects) {
        nextNeedsFollowers = true;
        asked(number, effects);
    }

    private void begin(List<LeaderEffect> effects) {
        round = newest;
        needsFollowers = nextNeedsFollowers;
        nextNeedsFollowers = false;
        controllerAgrees = false;
        answered.clear();
        ticked = false;
        controllerAsked = false;
        settle(effects);
        if (round == NONE) {
            return;
        }
        followers.keySet().forEach(follower -> follows(follower, effects));
        if (!canBeProvedByFollowers()) {
            askController(effects);
        }
    }

    /// Probes the follower if a round is in progress and its session supports probes.
    void follows(BrokerId follower, List<LeaderEffect> effects) {
        var progress = followers.get(follower);
        if (round != NONE && progress != null) {
            progress.provingSession()
                    .ifPresent(session ->
                            effects.add(new LeaderEffect.Answer(follower, new LeaderMessage.Probe(session, round))));
        }
    }

    private boolean canBeProvedByFollowers() {
        return !inSync.isBelowMinimum()
                && inSync.maximal().stream()
                        .filter(replica -> !replica.equals(self))
                        .map(followers::get)
                        .allMatch(progress ->
                                progress != null && progress.provingSession().isPresent());
    }

    void answered(BrokerId follower, long number, List<LeaderEffect> effects) {
        if (round != NONE && number == round) {
            answered.add(follower);
            settle(effects);
        }
    }

    /// Must be called whenever the in-sync set may have changed.
    void settle(List<LeaderEffect> effects) {
        boolean byAll =
                inSync.maximal().stream().allMatch(replica -> replica.equals(self) || answered.contains(replica));
        boolean byController = controllerAgrees
                && (!needsFollowers || inSync.maximal().stream().noneMatch(this::owesAnswer));
        if (round != NONE && ((byAll && !inSync.isBelowMinimum()) || byController)) {
            proved(effects);
        }
    }

    /// A follower whose version lacks probes would never answer.
    private boolean owesAnswer(BrokerId replica) {
        var progress = followers.get(replica);
        boolean lacksProbes = progress != null
                && progress.followingSession().isPresent()
                && progress.provingSession().isEmpty();
        return !replica.equals(self) && !answered.contains(replica) && !lacksProbes;
    }

    private void proved(List<LeaderEffect> effects) {
        effects.add(new LeaderEffect.LeadershipProved(round));
        boolean othersWait = newest != round;
        round = NONE;
        if (othersWait) {
            begin(effects);
        }
    }

    boolean isIdle() {
        return round == NONE;
    }

    void tick(List<LeaderEffect> effects) {
        if (round != NONE && ticked && !controllerAsked) {
            askController(effects);
        }
        // An answer is ignored until this broker has learnt of the follower's registration, so ask again.
        if (round != NONE && needsFollowers) {
            inSync.maximal().stream().filter(this::owesAnswer).forEach(follower -> follows(follower, effects));
        }
        ticked = true;
    }

    /// Proposes the current in-sync set. That changes nothing, and the controller grants it only to the leader.
    private void askController(List<LeaderEffect> effects) {
        inSync.unchanged().ifPresent(proposal -> {
            controllerAsked = true;
            effects.add(new LeaderEffect.AskController(round, proposal));
        });
    }

    /// @param leads false if the controller has another leader or in-sync set, or has not answered
    void controllerAnswered(long number, boolean leads, List<LeaderEffect> effects) {
        if (round != NONE && number == round) {
            controllerAsked = leads;
            controllerAgrees |= leads;
            settle(effects);
        }
    }
}
