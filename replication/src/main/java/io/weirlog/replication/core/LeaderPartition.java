package io.weirlog.replication.core;

import io.weirlog.common.BrokerId;
import io.weirlog.common.Durability;
import io.weirlog.common.Invariant;
import io.weirlog.common.LeaderEpoch;
import io.weirlog.common.Offset;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// The state machine of a partition's leader in one epoch. It decides the high watermark, the offset at which each
/// follower resumes, and the changes to the in-sync set.
///
/// ```
/// event            condition                          effects
/// Appended         page-cache                         AcknowledgeLocal, watermark, OfferMore
///                  fsync                              SyncLog, OfferMore
/// Synced           fsync, it is news                  AcknowledgeLocal, watermark
/// LogStartMoved                                       tell all followers
/// FollowerOpened   same epoch, a replica, not stale   Answer: Accepted and StartSending, or Diverged, or StartOver
///                  anything else                      Answer: Refused
/// FollowerAcked    session and end are right          watermark, ProposeIsr to take it in
///                  of no session that is known        Answer: Refused
///                  beyond the log, or backwards       Answer: Refused, StopSending
/// FollowerClosed, FollowerGone                        StopSending
/// Tick                                                ProposeIsr without laggards; a lost one again; OfferMore
/// MetadataChanged  a later partition epoch            watermark, ProposeIsr
/// IsrAltered, IsrRefused, IsrUnknown                  watermark, ProposeIsr; see InSyncSet
/// ProofWanted                                         Answer: Probe, AskController; see LeadershipProof
/// FollowerStillFollows, ControllerAnswered            LeadershipProved; see LeadershipProof
///
/// watermark = AnnounceHighWatermark and Answer: Moved to all who follow, if it rose
/// ```
///
/// The high watermark is the lowest safe end in the maximal in-sync set, which includes proposed members (R7). It does
/// not advance while the committed set is smaller than `min.insync.replicas`. It starts at the replica's last known
/// value, and only acknowledgements in this epoch raise it.
///
/// [Followers] tracks each replica's progress, [InSyncRules] chooses the wanted in-sync set, [InSyncSet] tracks
/// proposals to the controller, and [LeadershipProof] proves that this broker still leads.
public class LeaderPartition {
    /// The settings that are fixed for the lifetime of the role.
    ///
    /// @param lagMillisMax `replica.lag.time.max.ms`: a follower that lags for longer leaves the in-sync set
    public record Options(BrokerId self, Durability durability, long lagMillisMax) {}

    /// A leader's view of its partition's replicas.
    record Replicas(InSyncSet inSync, Followers followers, InSyncRules rules) {
        private static Replicas of(Options options, PartitionMetadata metadata, LogOutline log, long nowMillis) {
            var inSync = new InSyncSet(metadata);
            var followers = new Followers(options.self(), inSync, log, nowMillis);
            return new Replicas(
                    inSync, followers, new InSyncRules(inSync, followers, log.end(), options.lagMillisMax()));
        }
    }

    private final Options options;
    private final LogOutline log;
    private final Offset epochStart;

    private final InSyncSet inSync;
    private final Followers followers;
    private final InSyncRules rules;
    private final LeadershipProof proof;
    private Offset highWatermark;
    private Offset localEnd;
    private boolean ended;

    /// Takes over a log in which the epoch has been begun, durably (R4).
    ///
    /// @param knownHighWatermark the high watermark that the replica knew as a follower, or from its checkpoint
    public LeaderPartition(
            Options options, PartitionMetadata metadata, LogOutline log, Offset knownHighWatermark, long nowMillis) {
        this(options, log, knownHighWatermark, Replicas.of(options, metadata, log, nowMillis));
    }

    LeaderPartition(Options options, LogOutline log, Offset knownHighWatermark, Replicas replicas) {
        var epoch = replicas.inSync().metadata().leaderEpoch();
        Invariant.check(
                log.latestEpoch().equals(Optional.of(epoch)),
                "R4: leads in epoch %s, the log is in %s",
                epoch,
                log.latestEpoch());
        this.options = options;
        this.log = log;
        this.epochStart = log.end();
        this.inSync = replicas.inSync();
        this.followers = replicas.followers();
        this.rules = replicas.rules();
        this.proof = new LeadershipProof(options.self(), inSync, followers.all());
        this.localEnd = safeEnd();
        this.highWatermark = startingWatermark(knownHighWatermark);
    }

    /// Clamps the watermark to the log. Below the log start it would refer to deleted records (KAFKA-9491).
    private Offset startingWatermark(Offset known) {
        var atMost = known.isAfter(log.end()) ? log.end() : known;
        return atMost.isBefore(log.start()) ? log.start() : atMost;
    }

    public PartitionMetadata metadata() {
        return inSync.metadata();
    }

    public LeaderEpoch epoch() {
        return inSync.metadata().leaderEpoch();
    }

    public Offset highWatermark() {
        return highWatermark;
    }

    /// Returns the offset up to which the leader's own log meets the topic's durability.
    public Offset localEnd() {
        return localEnd;
    }

    /// Returns the size of the maximal in-sync set, whose replicas hold everything below the high watermark.
    public int inSyncCount() {
        return inSync.maximal().size();
    }

    /// Returns whether `min.insync.replicas` is met. Otherwise an append with acks=all could only wait.
    public boolean hasEnoughInSync() {
        return !inSync.isBelowMinimum();
    }

    /// Whether the records before an offset may be deleted.
    ///
    /// @param before the requested log start; empty means the high watermark
    public DeletionDecision judgeDeletion(Optional<Offset> before) {
        return DeletionDecision.of(log, epochStart, highWatermark, before);
    }

    /// Returns whether a change of the in-sync set is pending.
    public boolean hasPendingIsr() {
        return !inSync.isSettled();
    }

    /// Returns whether further ticks only advance the clock until another event arrives. The host may then skip all of
    /// them but the last. Valid only right after a tick.
    public boolean isAtRest() {
        return inSync.isSettled() && proof.isIdle() && followers.haveEverything();
    }

    /// How far each follower is behind, as of the last tick.
    public Map<BrokerId, ReplicaLag> lags() {
        return followers.lags();
    }

    /// Returns the lowest acknowledged end of the followers with an open session. Compaction must keep deletes from
    /// this offset on until those followers have copied them.
    public Offset copiedEnd() {
        return followers.copiedEnd();
    }

    /// Resumes from this broker's earlier role in the same leader epoch, for example after a disk outage. That role's
    /// proposal may still be granted, so it stays pending here (R7). Call this before [#start].
    public void continueFrom(LeaderPartition former) {
        inSync.continueFrom(former.inSync);
    }

    /// Returns the initial effects of a new leader.
    public List<LeaderEffect> start() {
        var effects = new ArrayList<LeaderEffect>();
        if (localEnd.isBefore(log.end())) {
            effects.add(new LeaderEffect.SyncLog());
        }
        advance(effects);
        return effects;
    }

    /// Ends the role. Followers must open new sessions, even if this broker leads again in the same epoch. Afterwards
    /// only answers to proposals are processed, and they produce no effects.
    public List<LeaderEffect> end() {
        ended = true;
        var effects = new ArrayList<LeaderEffect>();
        followers.end(effects);
        return effects;
    }

    public List<LeaderEffect> step(LeaderEvent event) {
        var effects = new ArrayList<LeaderEffect>();
        if (ended) {
            if (event instanceof LeaderEvent.ProposalAnswered answer) {
                inSync.answered(answer);
            }
            return effects;
        }
        switch (event) { // No default: a new event must not compile until it is handled.
            case LeaderEvent.Appended() -> onAppended(effects);
            case LeaderEvent.Synced() -> onSafe(effects);
            case LeaderEvent.LogStartMoved() -> onLogStartMoved(effects);
            case LeaderEvent.FollowerOpened(var follower, var open) -> onOpened(follower, open, effects);
            case LeaderEvent.FollowerAcked(var follower, var ack) -> onAcked(follower, ack, effects);
            case LeaderEvent.FollowerClosed(var follower, var close) -> followers.closed(follower, close, effects);
            case LeaderEvent.FollowerGone(var follower) -> followers.stopSending(follower, effects);
            case LeaderEvent.Tick(var now) -> onTick(now, effects);
            case LeaderEvent.MetadataChanged(var changed) -> {
                if (inSync.adopt(changed)) {
                    afterChange(effects);
                }
            }
            case LeaderEvent.ProposalAnswered answer -> {
                inSync.answered(answer);
                afterChange(effects);
            }
            case LeaderEvent.ProofWanted wanted
            when wanted.needsFollowers() -> proof.askedOfFollowers(wanted.number(), effects);
            case LeaderEvent.ProofWanted wanted -> proof.asked(wanted.number(), effects);
            case LeaderEvent.FollowerStillFollows(var follower, var answer) ->
                onStillFollows(follower, answer, effects);
            case LeaderEvent.ControllerAnswered(var number, var leads) ->
                proof.controllerAnswered(number, leads, effects);
        }
        return effects;
    }

    // The log.

    private void onAppended(List<LeaderEffect> effects) {
        if (options.durability() == Durability.FSYNC) {
            effects.add(new LeaderEffect.SyncLog());
        } else {
            onSafe(effects);
        }
        effects.add(new LeaderEffect.OfferMore(log.end()));
    }

    private Offset safeEnd() {
        return switch (options.durability()) {
            case FSYNC -> log.syncedEnd().isAfter(log.end()) ? log.end() : log.syncedEnd();
            case PAGE_CACHE -> log.end();
        };
    }

    private void onSafe(List<LeaderEffect> effects) {
        var end = safeEnd();
        if (end.isAfter(localEnd)) {
            localEnd = end;
            effects.add(new LeaderEffect.AcknowledgeLocal(end));
            advance(effects);
        }
    }

    private void onLogStartMoved(List<LeaderEffect> effects) {
        Invariant.check(
                !log.start().isAfter(highWatermark), "T1: the log starts at %s beyond %s", log.start(), highWatermark);
        followers.tell(progress(), effects);
    }

    private LeaderMessage.Progress progress() {
        return new LeaderMessage.Progress(highWatermark, log.announcedStart());
    }

    // Followers.

    private void onOpened(BrokerId follower, FollowerMessage.Open open, List<LeaderEffect> effects) {
        if (followers.opened(follower, open, progress(), effects)) {
            proof.follows(follower, effects);
        }
    }

    private void onAcked(BrokerId follower, FollowerMessage.Ack ack, List<LeaderEffect> effects) {
        if (!followers.acknowledged(follower, ack, effects)) {
            return;
        }
        if (inSync.maximal().contains(follower)) {
            advance(effects);
        } else {
            proposeIfNeeded(effects);
        }
    }

    private void onStillFollows(BrokerId follower, FollowerMessage.StillFollows answer, List<LeaderEffect> effects) {
        if (followers.follows(follower, answer.session())) {
            proof.answered(follower, answer.number(), effects);
        }
    }

    // The watermark.

    private void advance(List<LeaderEffect> effects) {
        if (inSync.isBelowMinimum()) {
            return; // KIP-966: the watermark does not advance below `min.insync.replicas`.
        }
        var candidate = localEnd;
        for (var replica : inSync.maximal()) {
            if (!replica.equals(options.self())) {
                var end = followers.acknowledgedEnd(replica);
                if (end.isEmpty()) {
                    return; // This replica has acknowledged nothing in this epoch.
                }
                candidate = end.get().isBefore(candidate) ? end.get() : candidate;
            }
        }
        // The minimum may be too low until a new leader has heard from every follower. The watermark never goes back.
        if (candidate.isAfter(highWatermark)) {
            highWatermark = candidate;
            Invariant.check(!highWatermark.isAfter(log.end()), "R7: %s is past %s", highWatermark, log.end());
            effects.add(new LeaderEffect.AnnounceHighWatermark(highWatermark));
            followers.tell(progress(), effects);
        }
    }

    // The in-sync set.

    private void onTick(long now, List<LeaderEffect> effects) {
        followers.tick(now);
        inSync.repeat().ifPresent(proposal -> effects.add(new LeaderEffect.ProposeIsr(proposal)));
        proof.tick(effects);
        if (followers.areBehind()) {
            effects.add(new LeaderEffect.OfferMore(log.end()));
        }
        proposeIfNeeded(effects);
    }

    private void afterChange(List<LeaderEffect> effects) {
        advance(effects);
        proof.settle(effects);
        proposeIfNeeded(effects);
    }

    private void proposeIfNeeded(List<LeaderEffect> effects) {
        inSync.propose(rules.wanted(highWatermark))
                .ifPresent(proposal -> effects.add(new LeaderEffect.ProposeIsr(proposal)));
    }
}
