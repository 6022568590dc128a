package io.weirlog.replication.core;

import io.weirlog.common.BrokerEpoch;
import io.weirlog.common.Invariant;
import io.weirlog.common.Offset;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// A leader's record of one follower's progress. The follower's position is unknown until its first acknowledgement in
/// the leader's epoch.
///
/// The acknowledged end survives a broken stream. It is cleared when the follower opens a new session, because the
/// follower may have lost records meanwhile.
final class ReplicaProgress {
    private @Nullable StreamSession session;
    private @Nullable BrokerEpoch brokerEpoch;
    private @Nullable Offset acknowledgedEnd;
    private boolean following;
    /// The leader's log end at [#sampleMillis]. A follower that acknowledges it counts as caught up at that time.
    private Offset sampleEnd;
    private long sampleMillis;
    private long caughtUpMillis;

    /// Starts as caught up, so that the followers of a new leader get the full lag limit.
    ReplicaProgress(Offset leaderEnd, long nowMillis) {
        sampleEnd = leaderEnd;
        sampleMillis = nowMillis;
        caughtUpMillis = nowMillis;
    }

    Optional<Offset> acknowledgedEnd() {
        return Optional.ofNullable(acknowledgedEnd);
    }

    /// Returns the broker epoch of the follower's latest `Open`; empty before the first one.
    Optional<BrokerEpoch> brokerEpoch() {
        return Optional.ofNullable(brokerEpoch);
    }

    Optional<StreamSession> followingSession() {
        return following ? Optional.ofNullable(session) : Optional.empty();
    }

    /// Returns whether the replica is following and has unacknowledged records.
    boolean isBehind(Offset leaderEnd) {
        return following && (acknowledgedEnd == null || acknowledgedEnd.isBefore(leaderEnd));
    }

    boolean isCurrent(StreamSession asked) {
        return asked.equals(session);
    }

    /// Returns whether the `Open` is newer than the last: it has a later broker epoch, or the same and a later session.
    boolean mayOpen(FollowerMessage.Open open) {
        if (brokerEpoch == null || session == null || open.brokerEpoch().compareTo(brokerEpoch) > 0) {
            return true;
        }
        return open.brokerEpoch().equals(brokerEpoch) && open.session().value() > session.value();
    }

    void opened(FollowerMessage.Open open, boolean accepted) {
        session = open.session();
        brokerEpoch = open.brokerEpoch();
        acknowledgedEnd = null;
        following = accepted;
    }

    void closed() {
        following = false;
    }

    void acknowledged(Offset end, Offset leaderEnd, long nowMillis) {
        Invariant.check(
                acknowledgedEnd().filter(end::isBefore).isEmpty(),
                "R7: a follower went back from %s to %s",
                acknowledgedEnd(),
                end);
        acknowledgedEnd = end;
        noteCaughtUp(leaderEnd, nowMillis);
    }

    void tick(Offset leaderEnd, long nowMillis) {
        if (following && acknowledgedEnd != null) {
            noteCaughtUp(leaderEnd, nowMillis);
        }
    }

    private void noteCaughtUp(Offset leaderEnd, long nowMillis) {
        if (acknowledgedEnd == null || acknowledgedEnd.isBefore(sampleEnd)) {
            return;
        }
        caughtUpMillis = Math.max(caughtUpMillis, acknowledgedEnd.isBefore(leaderEnd) ? sampleMillis : nowMillis);
        sampleEnd = leaderEnd;
        sampleMillis = nowMillis;
    }

    long lagMillis(long nowMillis) {
        return nowMillis - caughtUpMillis;
    }
}
