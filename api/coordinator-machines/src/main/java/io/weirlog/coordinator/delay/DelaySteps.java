package io.weirlog.coordinator.delay;

/// The steps in which delayed records wait. Step k holds each parcel for 2^k seconds, so parcels leave a step in the
/// order in which they entered it, and only the first one needs a timer.
public final class DelaySteps {
    /// Each step is a partition, so their count must never change. The last step lasts 24 days and can be repeated.
    public static final int COUNT = 22;

    private static final long FIRST_MILLIS = 1_000;
    /// A step may outlast the remaining time by this much. A delay of 8 s then takes one step instead of four.
    private static final long TOLERANCE_MILLIS = 500;
    private static final int POSTPONEMENTS_PER_STEP = 4;
    /// The longest step for a postponed parcel, which lasts 256 s.
    private static final int POSTPONED_STEP_MAX = 8;

    private DelaySteps() {}

    /// Returns the longest step that fits the remaining time, or else the first.
    public static int stepFor(long remainingMillis) {
        long units = Math.max(1, (remainingMillis + TOLERANCE_MILLIS) / FIRST_MILLIS);
        return Math.min(COUNT - 1, Long.SIZE - 1 - Long.numberOfLeadingZeros(units));
    }

    /// Returns the step for a parcel that is due and cannot be delivered. The wait grows, because each round copies it.
    static int stepAfter(int postponements) {
        return Math.min(POSTPONED_STEP_MAX, postponements / POSTPONEMENTS_PER_STEP);
    }

    /// Returns when a parcel leaves the step. Leaving too soon is harmless: it enters another step unless it is due.
    static long leaveMillis(int step, StepLog.Held held, long nowMillis) {
        if (held.enteredMillis() > nowMillis + FIRST_MILLIS) {
            return nowMillis; // Stamped by a clock that was ahead, this parcel must not block those behind it.
        }
        long endMillis = held.enteredMillis() + (FIRST_MILLIS << step);
        // Older versions may have passed a postponed parcel to a longer step, where it would block all others.
        return held.parcel().postponements() > 0 && step <= POSTPONED_STEP_MAX
                ? endMillis
                : Math.min(endMillis, held.parcel().dueMillis());
    }
}
