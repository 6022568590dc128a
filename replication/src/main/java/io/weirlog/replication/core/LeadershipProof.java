package io.weirlog.replication.core;

import io.weirlog.common.BrokerId;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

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
/// The controller is asked at once if an in-sync follower has no session.
///
/// With fewer replicas in sync than `min.insync.replicas`, replicas outside of the set can be elected (KIP-966):
/// then only the controller's word counts. An unclean election can choose any replica; like acknowledgements, the
/// proof does not cover it.
///
/// A follower answers a probe after it has applied the earlier messages. So the answers also prove that every in-sync
/// replica has the leader's log start. There the controller's word replaces no answer. A request that needs this proof
/// outlasts its round, because a hung follower of an idle partition stays in sync, and must not hold up later rounds.
final class LeadershipProof {
    private static final long NONE = 0;

    private final BrokerId self;
    private final InSyncSet inSync;
    private final Map<BrokerId, ReplicaProgress> followers;
    /// The highest number that each follower has answered.
    private final Map<BrokerId, Long> answered = new HashMap<>();

    private long newest = NONE;
    /// The number of the newest request that the current round serves.
    private long round = NONE;
    /// The number of the last round that has ended.
    private long proved = NONE;
    /// The number of the newest request that needs the followers.
    private long logStartWanted = NONE;

    private long logStartProved = NONE;

    /// Whether a tick has passed in this round. Followers get a full tick interval to answer before the controller is
    /// asked, because its answer costs an entry in the metadata log.
    private boolean ticked;

    private boolean controllerAsked;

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

    /// As [#asked], and proves the log start once each in-sync follower has answered or has left the set.
    void askedOfFollowers(long number, List<LeaderEffect> effects) {
        if (!awaitsLogStart()) {
            logStartProved = number - 1;
        }
        logStartWanted = number;
        asked(number, effects);
    }

    private void begin(List<LeaderEffect> effects) {
        round = newest;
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

    /// Probes the follower if a proof is in progress and it has a session.
    void follows(BrokerId follower, List<LeaderEffect> effects) {
        var progress = followers.get(follower);
        if (!isIdle() && progress != null) {
            progress.followingSession()
                    .ifPresent(session ->
                            effects.add(new LeaderEffect.Answer(follower, new LeaderMessage.Probe(session, probed()))));
        }
    }

    private long probed() {
        return Math.max(round, proved);
    }

    private boolean canBeProvedByFollowers() {
        return !inSync.isBelowMinimum()
                && inSync.maximal().stream()
                        .filter(replica -> !replica.equals(self))
                        .map(followers::get)
                        .allMatch(progress ->
                                progress != null && progress.followingSession().isPresent());
    }

    void answered(BrokerId follower, long number, List<LeaderEffect> effects) {
        if (number <= probed()) {
            answered.merge(follower, number, Math::max);
            settle(effects);
        }
    }

    /// Must be called whenever the in-sync set may have changed.
    void settle(List<LeaderEffect> effects) {
        if (round != NONE
                && !inSync.isBelowMinimum()
                && inSync.maximal().stream().allMatch(replica -> answeredBy(replica) >= round)) {
            proved(effects);
        }
        if (awaitsLogStart()) {
            long byAll = inSync.maximal().stream().mapToLong(this::answeredBy).reduce(proved, Math::min);
            if (byAll > logStartProved) {
                logStartProved = byAll;
                effects.add(new LeaderEffect.LogStartProved(byAll));
            }
        }
    }

    private long answeredBy(BrokerId replica) {
        return replica.equals(self) ? newest : answered.getOrDefault(replica, NONE);
    }

    private boolean awaitsLogStart() {
        return logStartProved < logStartWanted;
    }

    private void proved(List<LeaderEffect> effects) {
        effects.add(new LeaderEffect.LeadershipProved(round));
        proved = round;
        round = NONE;
        if (newest != proved) {
            begin(effects);
        }
    }

    boolean isIdle() {
        return round == NONE && !awaitsLogStart();
    }

    void tick(List<LeaderEffect> effects) {
        if (round != NONE && ticked && !controllerAsked) {
            askController(effects);
        }
        // An answer is ignored until this broker has learnt of the follower's registration, so ask again.
        if (awaitsLogStart()) {
            inSync.maximal().stream()
                    .filter(replica -> answeredBy(replica) < probed())
                    .forEach(follower -> follows(follower, effects));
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
            if (leads) {
                proved(effects);
            }
            settle(effects);
        }
    }
}
