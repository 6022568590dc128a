package io.weirlog.metadata.ratis;

import java.util.concurrent.TimeUnit;
import org.apache.ratis.server.DivisionProperties;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.util.TimeDuration;

/// The timeouts of a running Raft member. Ratis reads them at each use, but has no way to change them.
final class AdjustableTimeouts implements DivisionProperties {
    /// Caps a leader's minimum timeout, which is two heartbeat intervals, to suit followers with any election timeout.
    private static final int LEADER_MIN_MILLIS = 200;

    private final RaftServer.Division division;
    private final DivisionProperties configured;
    private volatile int electionMillis;

    private AdjustableTimeouts(RaftServer.Division division) {
        this.division = division;
        this.configured = division.properties();
        this.electionMillis = configured.maxRpcTimeoutMs();
    }

    /// Replaces the member's fixed timeouts.
    static AdjustableTimeouts install(RaftServer.Division division) {
        var timeouts = new AdjustableTimeouts(division);
        try {
            var field = division.getClass().getDeclaredField("divisionProperties");
            field.setAccessible(true);
            field.set(division, timeouts);
        } catch (ReflectiveOperationException e) {
            LOG.warn("the election timeout cannot grow with this version of Ratis or Java: {}", e.toString());
        }
        return timeouts;
    }

    void set(int newElectionMillis) {
        electionMillis = newElectionMillis;
    }

    /// Ratis reads the two bounds one after the other and fails if they cross. So the timeout may at most halve
    /// between two reads.
    @Override
    public TimeDuration minRpcTimeout() {
        int half = electionMillis / 2;
        return millis(division.getInfo().isLeader() ? Math.min(LEADER_MIN_MILLIS, half) : half);
    }

    @Override
    public TimeDuration maxRpcTimeout() {
        return millis(electionMillis);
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
