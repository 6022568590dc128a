package io.weirlog.server.security;

import java.time.Duration;

/// The bytes that one user may still add to the audit trail with one kind of lines: a token bucket. A line is written
/// while the balance is positive, so the debt is one line at most. Not thread-safe.
final class AuditBudget {
    private static final double HOUR_MILLIS = Duration.ofHours(1).toMillis();

    /// The kinds of lines. Each has a budget of its own, so that cheap lines cannot hide important ones.
    enum Kind {
        MISSING_RIGHT(2_048, 256),
        /// Successful, refused and missing logins.
        LOGIN(1_024, 128),
        /// Commits of offsets without a member.
        COMMIT(1_024, 128),
        /// Calls that have certainly changed nothing.
        ATTEMPT(256, 64),
        /// Changes that need no administrative right.
        CHANGE(8_192, 512),
        /// All other changes.
        ADMINISTRATION(16_384, 256),
        /// Each method's reserve for short lines once [#CHANGE] or [#ADMINISTRATION] is spent.
        RESERVE(16, 4);

        private final int burstKib;
        private final int kibPerHour;

        Kind(int burstKib, int kibPerHour) {
            this.burstKib = burstKib;
            this.kibPerHour = kibPerHour;
        }
    }

    private final double burstBytes;
    private final double bytesPerMilli;
    private double balanceBytes;
    private long updatedMillis;

    /// @param parts the number of budgets into which one user's budget is split. The burst shrinks less than the rate,
    ///     because one client may need most of it.
    AuditBudget(Kind kind, int parts, long nowMillis) {
        this.burstBytes = kind.burstKib * 1024 / Math.sqrt(parts);
        this.bytesPerMilli = kind.kibPerHour * 1024 / HOUR_MILLIS / parts;
        this.balanceBytes = burstBytes;
        this.updatedMillis = nowMillis;
    }

    boolean allowsNews(long nowMillis) {
        return balance(nowMillis) > 0;
    }

    /// Returns whether a repeated event may be written. Half of the burst is reserved for new events.
    boolean allowsRepetition(long nowMillis) {
        return balance(nowMillis) > burstBytes / 2;
    }

    boolean isFull(long nowMillis) {
        return balance(nowMillis) >= burstBytes;
    }

    void spend(long bytes) {
        balanceBytes -= bytes;
    }

    private double balance(long nowMillis) {
        // The wall clock may be set back.
        balanceBytes = Math.min(burstBytes, balanceBytes + Math.max(0, nowMillis - updatedMillis) * bytesPerMilli);
        updatedMillis = nowMillis;
        return balanceBytes;
    }
}
