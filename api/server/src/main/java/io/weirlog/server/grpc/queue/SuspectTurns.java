package io.weirlog.server.grpc.queue;

import io.weirlog.common.Offset;
import io.weirlog.common.TopicPartition;
import java.util.LinkedHashMap;
import java.util.SequencedMap;

/// Shares a Work stream's time between ordinary jobs and suspects, which may have crashed a worker and run alone. Pure.
///
/// A turn begins with a suspect's lease. The stream takes nothing more, and delivers the suspect once the worker has
/// settled its other jobs. The first wait is short, because another worker may be idle. If the same suspect returns, it
/// waits twice as long, and at least for two typical jobs. So slow jobs delay a suspect but never starve it.
///
/// After a long wait, further suspects may follow for as long as that wait lasted. After each turn, other jobs go first
/// for as long as the turn lasted.
final class SuspectTurns {
    static final long PATIENCE_NANOS_MIN = 1_000_000_000;
    private static final int REMEMBERED_MAX = 64;

    private enum State {
        NONE,
        DRAINING,
        RUNNING,
        OTHERS_FIRST
    }

    record Suspect(TopicPartition partition, Offset offset) {}

    /// The latest wait of each suspect that was given back.
    private final SequencedMap<Suspect, Long> waitedNanos = new LinkedHashMap<>();

    private State state = State.NONE;
    private long beganNanos;
    private long suspectsEndNanos;
    private long othersEndNanos;

    /// @param workerIsIdle whether the worker has no other job
    void leased(long nowNanos, boolean workerIsIdle) {
        if (state != State.RUNNING || !workerIsIdle) {
            state = State.DRAINING;
            beganNanos = nowNanos;
        }
    }

    /// Ends the turn and returns true if the suspect has waited long enough for the worker's other jobs.
    ///
    /// @param jobNanos how long the worker typically holds a job
    boolean givesUp(Suspect suspect, long nowNanos, long jobNanos) {
        var before = waitedNanos.get(suspect);
        if (nowNanos - beganNanos < (before == null ? PATIENCE_NANOS_MIN : 2 * Math.max(before, jobNanos))) {
            return false;
        }
        waitedNanos.putLast(suspect, nowNanos - beganNanos);
        if (waitedNanos.size() > REMEMBERED_MAX) {
            waitedNanos.pollFirstEntry();
        }
        endTurn(nowNanos);
        return true;
    }

    /// @param displacesOthers whether the worker has room for more jobs. If not, the queue's own order is fair.
    void drained(long nowNanos, boolean displacesOthers) {
        if (state == State.DRAINING) {
            long waited = nowNanos - beganNanos;
            suspectsEndNanos = nowNanos + (waited < PATIENCE_NANOS_MIN ? 0 : waited);
        }
        state = displacesOthers ? State.RUNNING : State.NONE;
    }

    /// Records that a take begins, and returns whether it skips suspect jobs.
    boolean beginTake(long nowNanos, boolean workerIsIdle) {
        if (state == State.RUNNING && (!workerIsIdle || nowNanos - suspectsEndNanos >= 0)) {
            endTurn(nowNanos);
        }
        return state == State.OTHERS_FIRST && nowNanos - othersEndNanos < 0;
    }

    /// Notes that the worker is idle and the queue has no other job for it.
    void idle() {
        state = State.NONE;
    }

    private void endTurn(long nowNanos) {
        state = State.OTHERS_FIRST;
        othersEndNanos = nowNanos + (nowNanos - beganNanos);
    }
}
