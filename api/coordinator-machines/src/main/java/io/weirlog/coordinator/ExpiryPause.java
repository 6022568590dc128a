package io.weirlog.coordinator;

/// Suspends expiry while a broker's wall clock is in doubt, so that a wrong clock can be corrected without harm. That
/// is so after a jump, and when the broker first coordinates a partition: its clock may be ahead of its predecessor's.
///
/// A broker keeps one pause for each partition, and only the time in which it coordinates the partition counts. A pause
/// that began anew with each coordinator would never end for one that moves often. Thread-safe, because the last turn
/// of a coordinator may overlap the first of the next.
public final class ExpiryPause {
    public static final long MILLIS = 3_600_000;

    private static final long CLOCK_STEP_MILLIS = 60_000;

    private boolean begun;
    private long leftMillis;
    private long countedUntilMillis;
    private long wallAheadMillis;

    /// Starts or continues the count when a coordinator has loaded.
    ///
    /// @param firstMillis the length of the pause for the broker's first coordinator of the partition
    public synchronized void resume(Moment now, long firstMillis) {
        if (!begun) {
            begun = true;
            leftMillis = firstMillis;
            wallAheadMillis = now.wallMillis() - now.monotonicMillis();
        }
        countedUntilMillis = now.monotonicMillis();
    }

    /// Counts the time since the last call, and returns whether records may expire.
    public synchronized boolean isOver(Moment now) {
        long passed = Math.max(0, now.monotonicMillis() - countedUntilMillis);
        countedUntilMillis += passed;
        long ahead = now.wallMillis() - now.monotonicMillis();
        leftMillis = Math.abs(ahead - wallAheadMillis) >= CLOCK_STEP_MILLIS ? MILLIS : Math.max(0, leftMillis - passed);
        wallAheadMillis = ahead;
        return leftMillis == 0;
    }
}
