package io.weirlog.metadata.ratis;

import java.util.concurrent.TimeUnit;
import org.apache.ratis.server.DivisionProperties;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.util.TimeDuration;

/// The timeouts of a running Raft member. Ratis reads them at each use, but has no way to change them.
final class AdjustableTimeouts implements DivisionProperties {
    /// Caps a leader's minimum timeout, which is two heartbeat intervals, to suit followers with any election timeout.
    private static final int LEADER_MIN_MILLIS = 200;

    /// A follower refuses its vote for its minimum timeout after a message, also of a leader that is gone since.
    private static final int LEADER_GONE_MIN_MILLIS = 50;

    private final RaftServer.Division division;
    private final LeaderContact contact;
    private final DivisionProperties configured;
    private volatile int electionMillis;
    private volatile long majorityNanos = System.nanoTime();
    private boolean installed;

    private AdjustableTimeouts(RaftServer.Division division, LeaderContact contact) {
        this.contact = contact;
        this.division = division;
        this.configured = division.properties();
        this.electionMillis = configured.maxRpcTimeoutMs();
    }

    /// Replaces the member's fixed timeouts.
    static AdjustableTimeouts install(RaftServer.Division division, LeaderContact contact) {
        var timeouts = new AdjustableTimeouts(division, contact);
        try {
            replace(division, "divisionProperties", timeouts);
            timeouts.installed = true;
            // One setting is both the pause that deposes a leader and its wait before it stands again.
            replace(division, "leaderStepDownWaitTime", timeouts.configured.maxRpcTimeout());
        } catch (ReflectiveOperationException e) {
            LOG.warn("the election timeout cannot grow with this version of Ratis or Java: {}", e.toString());
        }
        return timeouts;
    }

    private static void replace(RaftServer.Division division, String name, Object value)
            throws ReflectiveOperationException {
        var field = division.getClass().getDeclaredField(name);
        field.setAccessible(true);
        field.set(division, value);
    }

    void set(int newElectionMillis) {
        electionMillis = newElectionMillis;
    }

    /// Returns the election timeout in force.
    int electionMillis() {
        return installed ? electionMillis : configured.maxRpcTimeoutMs();
    }

    /// @param silenceMillis see [LostMajority#step]
    void majoritySilentFor(long silenceMillis) {
        majorityNanos = System.nanoTime() - TimeUnit.MILLISECONDS.toNanos(silenceMillis);
    }

    /// Ratis reads the two bounds one after the other and fails if they cross. So the timeout may at most halve
    /// between two reads.
    @Override
    public TimeDuration minRpcTimeout() {
        int half = electionMillis / 2;
        var info = division.getInfo();
        if (info.isLeader()) {
            return millis(Math.min(LEADER_MIN_MILLIS, half));
        }
        var leader = info.getLeaderId();
        boolean gone = info.isFollower() && leader != null && contact.isGone(RatisMembership.brokerId(leader));
        return millis(gone ? Math.min(LEADER_GONE_MIN_MILLIS, half) : half);
    }

    /// A leader's timeout grows with the majority's silence, so that only [LostMajority] makes it step down. A long
    /// constant would not do: Ratis also takes this value for the silence of a follower that it has not called yet.
    @Override
    public TimeDuration maxRpcTimeout() {
        long silenceMillis =
                division.getInfo().isLeader() ? TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - majorityNanos) : 0;
        return millis(electionMillis + Math.clamp(silenceMillis, 0, Integer.MAX_VALUE / 2));
    }

    @Override
    public TimeDuration rpcSleepTime() {
        return configured.rpcSleepTime();
    }

    @Override
    public TimeDuration rpcSlownessTimeout() {
        return configured.rpcSlownessTimeout();
    }

    private static TimeDuration millis(int millis) {
        return TimeDuration.valueOf(millis, TimeUnit.MILLISECONDS);
    }
}
