package io.weirlog.replication.core;

import java.util.OptionalLong;

/// Decides from the latency of a disk's operations whether the disk counts as temporarily failed.
///
/// ```
/// state       event                                     next
/// prompt      a wait of an eighth of the timeout        slow
/// slow        no such wait for the hold time            prompt
/// any         a wait of the whole timeout               late
/// late        no such wait for a second                 recovering
/// recovering  no such wait for the hold time            slow or prompt
/// ```
///
/// The hold time is three timeouts. It doubles, up to 32 times, whenever the disk is late again within ten hold
/// times, so a disk that stalls repeatedly does not take its replicas in and out of service each time.
public final class DiskHealth {
    /// The minimum time in `LATE`. It exceeds the heartbeat interval, so the controller hears of every missed deadline.
    private static final long LATE_MILLIS_MIN = 1_000;

    private static final int SLOW_SHARE = 8;
    private static final int HOLD_TIMEOUTS = 3;
    private static final int HOLD_FACTOR_MAX = 32;
    private static final int RELAPSE_HOLDS = 10;

    private final long timeoutMillis;
    private State state = State.PROMPT;
    private int holdFactor = 1;
    private OptionalLong overdueMillis = OptionalLong.empty();

    /// The longest waits of this period and of the one before it. A period lasts three timeouts.
    private long longestMillis;

    private long formerLongestMillis;
    private long periodMillis;

    /// The longest wait since the disk became late.
    private long episodeMillis;

    public enum State {
        PROMPT,
        SLOW,
        LATE,
        RECOVERING
    }

    /// @param delayMillis the longest wait lately
    public record Result(State state, long delayMillis) {
        public static final Result PROMPT = new Result(State.PROMPT, 0);

        /// Whether the disk has missed a deadline and is not trusted again yet.
        public boolean isFailed() {
            return state == State.LATE || state == State.RECOVERING;
        }
    }

    public DiskHealth(long timeoutMillis) {
        this.timeoutMillis = timeoutMillis;
    }

    /// @param waitMillis the age of the oldest operation in flight; 0 if there is none
    public Result step(long nowMillis, long waitMillis) {
        if (nowMillis - periodMillis >= HOLD_TIMEOUTS * timeoutMillis) {
            periodMillis = nowMillis;
            formerLongestMillis = longestMillis;
            longestMillis = 0;
        }
        longestMillis = Math.max(longestMillis, waitMillis);
        if (waitMillis >= timeoutMillis) {
            overdue(nowMillis, waitMillis);
        }
        long quietMillis = overdueMillis.isPresent() ? nowMillis - overdueMillis.getAsLong() : Long.MAX_VALUE;
        if (quietMillis < holdMillis()) {
            state = quietMillis < LATE_MILLIS_MIN ? State.LATE : State.RECOVERING;
            return new Result(state, episodeMillis);
        }
        long delayMillis = Math.max(longestMillis, formerLongestMillis);
        state = delayMillis >= timeoutMillis / SLOW_SHARE ? State.SLOW : State.PROMPT;
        return state == State.SLOW ? new Result(state, delayMillis) : Result.PROMPT;
    }

    private void overdue(long nowMillis, long waitMillis) {
        if (state == State.PROMPT || state == State.SLOW) {
            boolean relapses =
                    overdueMillis.isPresent() && nowMillis - overdueMillis.getAsLong() < RELAPSE_HOLDS * holdMillis();
            holdFactor = relapses ? Math.min(HOLD_FACTOR_MAX, 2 * holdFactor) : 1;
        }
        // One long stall must not make later, shorter ones look worse than those of other disks.
        episodeMillis = state == State.LATE ? Math.max(episodeMillis, waitMillis) : waitMillis;
        overdueMillis = OptionalLong.of(nowMillis);
    }

    private long holdMillis() {
        return HOLD_TIMEOUTS * timeoutMillis * holdFactor;
    }
}
