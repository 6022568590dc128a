package io.weirlog.replication.core;

import io.weirlog.common.BrokerEpoch;
import io.weirlog.common.BrokerId;
import io.weirlog.common.Invariant;
import io.weirlog.common.LeaderEpoch;
import io.weirlog.common.Offset;
import io.weirlog.log.ProducerTable;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/// Tracks a leader's followers: their sessions and the offsets that they have acknowledged.
///
/// A follower's acknowledgements count only if its broker epoch matches the registration in this leader's metadata.
class Followers {
    private final BrokerId self;
    private final InSyncSet inSync;
    private final LogOutline log;
    private final Map<BrokerId, ReplicaProgress> followers = new TreeMap<>();
    private long nowMillis;

    Followers(BrokerId self, InSyncSet inSync, LogOutline log, long nowMillis) {
        this.self = self;
        this.inSync = inSync;
        this.log = log;
        this.nowMillis = nowMillis;
        inSync.metadata().replicas().stream()
                .filter(replica -> !replica.equals(self))
                .forEach(replica -> followers.put(replica, new ReplicaProgress(log.end(), nowMillis)));
    }

    /// Returns a live, read-only view of all followers.
    Map<BrokerId, ReplicaProgress> all() {
        return Collections.unmodifiableMap(followers);
    }

    Optional<ReplicaProgress> find(BrokerId replica) {
        return Optional.ofNullable(followers.get(replica));
    }

    // Time.

    void tick(long now) {
        Invariant.check(now >= nowMillis, "time goes back from %s to %s", nowMillis, now);
        nowMillis = now;
        followers.values().forEach(progress -> progress.tick(log.end(), now));
    }

    /// Returns the time since the follower was last caught up, as of the last tick.
    long lagMillis(ReplicaProgress progress) {
        return progress.lagMillis(nowMillis);
    }

    /// See [LeaderPartition#lags].
    Map<BrokerId, ReplicaLag> lags() {
        var lags = new HashMap<BrokerId, ReplicaLag>();
        followers.forEach((follower, progress) -> {
            long acknowledged = progress.acknowledgedEnd().orElse(log.start()).value();
            lags.put(
                    follower,
                    new ReplicaLag(Math.max(0, log.end().value() - acknowledged), Math.max(0, lagMillis(progress))));
        });
        return lags;
    }

    // Openings.

    /// Answers an `Open`, and returns whether the follower was accepted.
    ///
    /// @param leader the leader's high watermark and log start
    boolean opened(
            BrokerId follower, FollowerMessage.Open open, LeaderMessage.Progress leader, List<LeaderEffect> effects) {
        var refusal = refusal(follower, open);
        if (refusal.isPresent()) {
            refuse(follower, open.session(), refusal.get(), effects);
            return false;
        }
        var progress = followers.computeIfAbsent(follower, added -> new ReplicaProgress(log.end(), nowMillis));
        var check = compare(open);
        reopened(progress, open, check instanceof DivergenceCheck.Prefix);
        effects.add(new LeaderEffect.StopSending(follower));
        var session = open.session();
        return switch (check) {
            case DivergenceCheck.Prefix() -> {
                effects.add(new LeaderEffect.Answer(
                        follower,
                        new LeaderMessage.Accepted(session, leader, log.droppedDeletesEnd(), producersFor(open))));
                effects.add(new LeaderEffect.StartSending(follower, session, open.logEnd()));
                yield true;
            }
            case DivergenceCheck.Diverged(var epoch, var end) -> {
                effects.add(new LeaderEffect.Answer(
                        follower, new LeaderMessage.Diverged(session, epoch, end, hasOverwritten(open, leader))));
                yield false;
            }
            case DivergenceCheck.StartOver(var start, var common) -> {
                effects.add(new LeaderEffect.Answer(
                        follower, new LeaderMessage.StartOver(session, start, common, hasOverwritten(open, leader))));
                yield false;
            }
        };
    }

    /// See [LeaderMessage.Diverged]. Such records have had no `acks=all`, which the leader would have refused.
    private boolean hasOverwritten(FollowerMessage.Open open, LeaderMessage.Progress leader) {
        var last = open.lastEpoch()
                .filter(epoch -> epoch.value() < inSync.metadata().previousEpoch());
        if (last.isEmpty() || !inSync.isBelowMinimum()) {
            return false;
        }
        var next = inSync.metadata().skipped().next(last.get());
        var fork = log.endOfEpoch(next);
        boolean hasNext = fork.epoch().equals(next)
                && log.earliestEpoch().filter(first -> !first.isAfter(next)).isPresent();
        return !hasNext
                && log.end().isAfter(fork.endOffset())
                && !leader.highWatermark().isAfter(fork.endOffset());
    }

    /// Returns the producer state for a follower without records. It is sent after every `Open` until the follower has
    /// a record, so a crash cannot leave the follower without it.
    private Optional<List<ProducerTable.Entry>> producersFor(FollowerMessage.Open open) {
        return open.lastEpoch().isEmpty() ? log.producersAt(open.logEnd()) : Optional.empty();
    }

    void reopened(ReplicaProgress progress, FollowerMessage.Open open, boolean accepted) {
        progress.opened(open, accepted);
    }

    private Optional<LeaderMessage.Reason> refusal(BrokerId follower, FollowerMessage.Open open) {
        var registered = registeredEpoch(follower);
        if (!inSync.metadata().replicas().contains(follower) || follower.equals(self)) {
            return Optional.of(LeaderMessage.Reason.NOT_A_REPLICA);
        }
        if (!open.leaderEpoch().equals(epoch())) {
            return Optional.of(
                    open.leaderEpoch().isAfter(epoch())
                            ? LeaderMessage.Reason.UNKNOWN_LEADER_EPOCH
                            : LeaderMessage.Reason.STALE_LEADER_EPOCH);
        }
        boolean isFormerLife = registered.isPresent() && open.brokerEpoch().compareTo(registered.get()) < 0;
        boolean isOvertaken =
                find(follower).filter(progress -> !progress.mayOpen(open)).isPresent();
        return isFormerLife || isOvertaken ? Optional.of(LeaderMessage.Reason.STALE_BROKER_EPOCH) : Optional.empty();
    }

    private LeaderEpoch epoch() {
        return inSync.metadata().leaderEpoch();
    }

    DivergenceCheck compare(FollowerMessage.Open open) {
        return DivergenceCheck.of(log, open.lastEpoch(), open.logEnd(), open.droppedDeletesEnd());
    }

    private void refuse(
            BrokerId follower, StreamSession session, LeaderMessage.Reason reason, List<LeaderEffect> effects) {
        var message = "partition epoch %s of leader %s in epoch %s"
                .formatted(inSync.metadata().partitionEpoch(), self, epoch());
        effects.add(new LeaderEffect.Answer(follower, new LeaderMessage.Refused(session, reason, message)));
    }

    // Acknowledgements.

    /// Records a follower's acknowledgement. Returns false if it is refused.
    boolean acknowledged(BrokerId follower, FollowerMessage.Ack ack, List<LeaderEffect> effects) {
        var progress = followers.get(follower);
        if (progress == null || !progress.followingSession().equals(Optional.of(ack.session()))) {
            // A follower that does not know that its session has ended would wait for ever.
            refuse(follower, ack.session(), LeaderMessage.Reason.OUT_OF_RANGE, effects);
            return false;
        }
        var before = progress.acknowledgedEnd();
        if (ack.end().isAfter(log.end()) || before.filter(ack.end()::isBefore).isPresent()) {
            refuse(follower, ack.session(), LeaderMessage.Reason.PROTOCOL_VIOLATION, effects);
            stopSending(follower, effects);
            return false;
        }
        progress.acknowledged(ack.end(), log.end(), nowMillis);
        return true;
    }

    /// Returns the replica's acknowledged end; empty if it has none in this leader epoch and registered broker epoch.
    Optional<Offset> acknowledgedEnd(BrokerId replica) {
        var progress = followers.get(replica);
        return progress == null || !isRegisteredLife(replica, progress) ? Optional.empty() : progress.acknowledgedEnd();
    }

    /// Returns whether the follower's broker epoch is the one in the metadata. Registering again may remove a broker
    /// from the in-sync set before this leader learns of it. The new incarnation's acknowledgements must not count
    /// for the outdated set (R10).
    boolean isRegisteredLife(BrokerId replica, ReplicaProgress progress) {
        return registeredEpoch(replica).equals(progress.brokerEpoch());
    }

    Optional<BrokerEpoch> registeredEpoch(BrokerId replica) {
        return inSync.metadata().epochOf(replica);
    }

    /// Returns whether the follower is following in this session, under its registered broker epoch.
    boolean follows(BrokerId follower, StreamSession session) {
        return find(follower)
                .filter(progress -> progress.followingSession().equals(Optional.of(session))
                        && isRegisteredLife(follower, progress))
                .isPresent();
    }

    /// Returns whether a follower with an open session has not acknowledged the log end.
    boolean areBehind() {
        var end = log.end();
        for (var progress : followers.values()) {
            if (progress.isBehind(end)) {
                return true;
            }
        }
        return false;
    }

    /// Returns whether every follower has an open session and has acknowledged the log end, so that none accrues lag.
    boolean haveEverything() {
        return !areBehind()
                && followers.values().stream()
                        .allMatch(progress -> progress.followingSession().isPresent());
    }

    /// See [LeaderPartition#copiedEnd].
    Offset copiedEnd() {
        return followers.values().stream()
                .filter(progress -> progress.followingSession().isPresent())
                .map(progress -> progress.acknowledgedEnd().orElse(log.start()))
                .min(Offset::compareTo)
                .orElse(log.end());
    }

    // Notifications.

    void tell(LeaderMessage.Progress leader, List<LeaderEffect> effects) {
        followers.forEach((follower, progress) -> progress.followingSession()
                .ifPresent(session ->
                        effects.add(new LeaderEffect.Answer(follower, new LeaderMessage.Moved(session, leader)))));
    }

    void closed(BrokerId follower, FollowerMessage.Close close, List<LeaderEffect> effects) {
        if (find(follower)
                .filter(progress -> progress.isCurrent(close.session()))
                .isPresent()) {
            stopSending(follower, effects);
        }
    }

    void stopSending(BrokerId follower, List<LeaderEffect> effects) {
        var progress = followers.get(follower);
        if (progress != null && progress.followingSession().isPresent()) {
            progress.closed();
            effects.add(new LeaderEffect.StopSending(follower));
        }
    }

    /// Ends all sessions with `NOT_LEADER`, because the leader's role has ended.
    void end(List<LeaderEffect> effects) {
        followers.forEach((follower, progress) -> progress.followingSession().ifPresent(session -> {
            stopSending(follower, effects);
            refuse(follower, session, LeaderMessage.Reason.NOT_LEADER, effects);
        }));
    }
}
