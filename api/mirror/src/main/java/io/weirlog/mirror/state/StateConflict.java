package io.weirlog.mirror.state;

/// Another process has written to `weirlog-mirror` since this one has read it.
public final class StateConflict extends RuntimeException {
    public StateConflict() {
        super("a promotion, a demotion or another mirror has taken over");
    }
}
