package io.weirlog.server.security;

import io.weirlog.scheduler.TokenBucket;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/// The bytes that one user may still add to the audit trail with one kind of lines: a token bucket. A line is written
/// while the balance is positive, so the debt is one line at most. Not thread-safe.
///
/// With these budgets, one user needs more than three weeks to push all older lines out of the trail.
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
    private final TokenBucket bucket;
    private long updatedMillis;
    /// The bucket's clock. It follows only the forward steps of the wall clock, which may be set back.
    private long elapsedNanos;

    /// @param parts the number of budgets into which one user's budget is split. The burst shrinks less than the rate,
    ///     because one client may need most of it.
    AuditBudget(Kind kind, int parts, long nowMillis) {
        this.burstBytes = kind.burstKib * 1024 / Math.sqrt(parts);
        var refill = Duration.ofMillis(Math.round(burstBytes * parts / (kind.kibPerHour * 1024) * HOUR_MILLIS));
        this.bucket = new TokenBucket(burstBytes, refill, refill, 0);
        this.updatedMillis = nowMillis;
    }

    boolean allowsNews(long nowMillis) {
        return bucket.balance(advance(nowMillis)) > 0;
    }

    /// Returns whether a repeated event may be written. Half of the burst is reserved for new events.
    boolean allowsRepetition(long nowMillis) {
        return bucket.balance(advance(nowMillis)) > burstBytes / 2;
    }

    boolean isFull(long nowMillis) {
        return bucket.isIdle(advance(nowMillis));
    }

    void spend(long bytes) {
        bucket.charge(elapsedNanos, bytes);
    }

    private long advance(long nowMillis) {
        elapsedNanos += TimeUnit.MILLISECONDS.toNanos(Math.max(0, nowMillis - updatedMillis));
        updatedMillis = nowMillis;
        return elapsedNanos;
    }
}
