package io.weirlog.metadata.controller;

import java.util.function.LongSupplier;

/// A clock that stops while nobody reads it. The active controller reads it at each tick, so a wait does not run out
/// while that controller is paused or has lost its quorum.
public final class ActiveClock implements LongSupplier {
    private static final long STEP_MILLIS_MAX = 250;

    private final LongSupplier realMillis;
    private long readMillis;
    private long activeMillis;

    public ActiveClock(LongSupplier realMillis) {
        this.realMillis = realMillis;
        this.readMillis = realMillis.getAsLong();
    }

    @Override
    public long getAsLong() {
        var nowMillis = realMillis.getAsLong();
        activeMillis += Math.min(nowMillis - readMillis, STEP_MILLIS_MAX);
        readMillis = nowMillis;
        return activeMillis;
    }
}
