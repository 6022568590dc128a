package io.weirlog.server.controller;

import java.util.OptionalLong;

/// Remembers the earlier active controllers, to decide whether brokers had time to find them.
final class PreviousControllers {
    private final long sessionMillis;
    private long sinceMillis;
    private boolean wasThisNode;
    private OptionalLong lastMillis = OptionalLong.empty();

    /// @param sessionMillis the brokers' session timeout; nearly all find an active controller within a third of it
    PreviousControllers(long sessionMillis) {
        this.sessionMillis = sessionMillis;
    }

    /// Records that a controller is active now, on this node or another.
    void seen(long nowMillis, boolean isThisNode) {
        wasThisNode = isThisNode;
        if (!isRecent(nowMillis)) {
            sinceMillis = nowMillis;
        }
        lastMillis = OptionalLong.of(nowMillis);
    }

    private boolean isRecent(long nowMillis) {
        return lastMillis.isPresent() && nowMillis - lastMillis.getAsLong() < sessionMillis;
    }

    /// Whether the brokers knew another active controller until just now, with which some may have died. A controller
    /// that succeeds itself was only paused or overloaded, and shorter sessions would fence healthy brokers.
    boolean isTakeOver(long nowMillis) {
        return !wasThisNode && isRecent(nowMillis) && lastMillis.getAsLong() - sinceMillis >= sessionMillis / 3;
    }
}
