package io.weirlog.server.grpc.queue;

/// Shares a Work stream's time between suspects, which need the worker to themselves, and other jobs. Pure.
///
/// A suspect's turn begins with its lease. The stream takes nothing more, and delivers the suspect once the worker has
/// settled its other jobs. If that takes too long, the suspect is given back, and the next one may wait twice as long.
/// So slow jobs delay a suspect but never starve it. After each turn, other jobs go first for as long as it lasted.
final class SuspectTurns {
    static final long PATIENCE_NANOS_MIN = 1_000_000_000;

    private enum State {
        NONE,
        DRAINING,
        RUNNING,
        OTHERS_FIRST
    }

    private State state = State.NONE;
    private long patienceNanos = PATIENCE_NANOS_MIN;
    private long beganNanos;
    private long othersEndNanos;

    void leased(long nowNanos) {
        state = State.DRAINING;
        beganNanos = nowNanos;
    }

    /// Ends the turn and returns true if the suspect has waited long enough for the worker's other jobs.
    boolean givesUp(long nowNanos) {
        if (nowNanos - beganNanos < patienceNanos) {
            return false;
        }
        patienceNanos *= 2;
        endTurn(nowNanos);
        return true;
    }

    /// @param displacesOthers whether the worker has room for more jobs. If not, the queue's own order is fair.
    void drained(long nowNanos, boolean displacesOthers) {
        patienceNanos = Math.max(PATIENCE_NANOS_MIN, 2 * (nowNanos - beganNanos));
        state = displacesOthers ? State.RUNNING : State.NONE;
    }

    /// Notes that a take begins, and returns whether it passes over suspects.
    boolean beginTake(long nowNanos) {
        if (state == State.RUNNING) {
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
