package io.weirlog.server;

import java.time.Duration;
import java.util.OptionalLong;

/// Limits log lines per period and counts the suppressed ones, so that logging cannot slow an overloaded node further.
public final class LogRateLimiter {
    private final int linesMax;
    private final long periodNanos;
    private boolean begun;
    private long sinceNanos;
    private int lines;
    private long leftOut;

    /// @param linesMax the maximum number of lines per `period`
    public LogRateLimiter(int linesMax, Duration period) {
        this.linesMax = linesMax;
        this.periodNanos = period.toNanos();
    }

    /// @return the number of lines suppressed since the last logged one; empty if this line must be suppressed too
    public synchronized OptionalLong take(long nowNanos) {
        if (!begun || nowNanos - sinceNanos >= periodNanos) {
            begun = true;
            sinceNanos = nowNanos;
            lines = 0;
        }
        if (lines >= linesMax) {
            leftOut++;
            return OptionalLong.empty();
        }
        lines++;
        var before = leftOut;
        leftOut = 0;
        return OptionalLong.of(before);
    }
}
