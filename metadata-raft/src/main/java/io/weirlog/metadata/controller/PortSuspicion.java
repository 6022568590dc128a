package io.weirlog.metadata.controller;

/// Decides when an active controller that hears no broker suspects its own port, and asks another one to take over.
/// Raft has a port of its own, so such a controller keeps its majority.
///
/// | state     | event                                        | next      |
/// |-----------|----------------------------------------------|-----------|
/// | TRUSTED   | all brokers are silent                       | SUSPECTED |
/// | any       | a heartbeat, or a failover to this node      | TRUSTED   |
/// | any       | a term after an outage, or a broker restarts | EXCUSED   |
///
/// The brokers may really be gone. Each controller therefore postpones their fence only once in a long time, or the
/// controllers would pass the leadership around for ever.
final class PortSuspicion {
    private static final int SESSIONS_BETWEEN_POSTPONEMENTS = 20;
    private static final int SESSIONS_BETWEEN_HAND_OVERS = 3;

    private enum State {
        TRUSTED,
        SUSPECTED,
        EXCUSED
    }

    private final long sessionMillis;
    private State state = State.TRUSTED;
    private long nextPostponementMillis = Long.MIN_VALUE;
    private long nextHandOverMillis;

    PortSuspicion(long sessionMillis) {
        this.sessionMillis = sessionMillis;
    }

    void trust() {
        state = State.TRUSTED;
    }

    void excuse() {
        state = State.EXCUSED;
    }

    /// Records that all brokers are silent. Returns whether their fence waits for another session.
    boolean allAreSilent(long nowMillis) {
        if (state != State.TRUSTED) {
            return false;
        }
        state = State.SUSPECTED;
        if (nowMillis < nextPostponementMillis) {
            // The fence commits first, so the successor waits for nobody.
            nextHandOverMillis = nowMillis + sessionMillis;
            return false;
        }
        nextHandOverMillis = nowMillis;
        nextPostponementMillis = nowMillis + SESSIONS_BETWEEN_POSTPONEMENTS * sessionMillis;
        return true;
    }

    /// Returns whether to hand over now. The attempts go on after the fence, because only a successor can undo it.
    boolean takeHandOver(long nowMillis) {
        if (state != State.SUSPECTED || nowMillis < nextHandOverMillis) {
            return false;
        }
        nextHandOverMillis = nowMillis + SESSIONS_BETWEEN_HAND_OVERS * sessionMillis;
        return true;
    }
}
