package io.weirlog.replication.core;

/// The clock by which a leader measures its followers' lag: the time of its ticks, minus the leader's own stalls.
///
/// A leader that waits for its disk, or whose process is paused, offers no records and reads no acknowledgements. If
/// that time counted, it would remove sound followers and remain as the only complete replica, on the doubtful disk.
///
/// A longer pause between two ticks still counts as one tick, so a leader that is always late removes a dead follower
/// in the end. Ticks that are left out at rest look like a stall too, but then no follower lags.
public final class RunningTime {
    private static final long TICK_MILLIS = 500;
    private static final long PAUSE_MILLIS_MAX = 750;

    private long tickedMillis;
    private long stalledMillis;

    public RunningTime(long nowMillis) {
        this.tickedMillis = nowMillis;
    }

    /// Returns the time of a tick, less all stalls so far.
    public long tick(long nowMillis) {
        var pauseMillis = nowMillis - tickedMillis;
        if (pauseMillis > PAUSE_MILLIS_MAX) {
            stalledMillis += pauseMillis - TICK_MILLIS;
        }
        tickedMillis = nowMillis;
        return nowMillis - stalledMillis;
    }
}
