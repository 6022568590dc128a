package io.weirlog.server.controller;

import io.weirlog.metadata.command.AccessRequest;
import io.weirlog.scheduler.TokenBucket;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/// Limits how fast a user without rights can grow the metadata's log, through all brokers together. Thread-safe.
///
/// Passwords and tokens are counted apart, so that a flood of tokens cannot delay the change of a stolen password.
/// Revocations need no limit, because brokers propose them only for tokens that exist.
final class SelfServiceRate {
    static final int BURST = 100;
    static final long INTERVAL_MILLIS = 1_000;

    /// Only users with a password have a bucket, and full ones are dropped.
    private final Map<Account, TokenBucket> buckets = new HashMap<>();

    private record Account(String user, String changes) {}

    /// Counts the request, or returns why it must wait.
    synchronized Optional<String> refusal(AccessRequest request, long nowMillis) {
        if (request instanceof AccessRequest.ChangeOwnPassword change) {
            return take(new Account(change.user().user(), "passwords"), nowMillis);
        }
        return request instanceof AccessRequest.CreateOwnToken create
                ? take(new Account(create.token().user(), "tokens"), nowMillis)
                : Optional.empty();
    }

    private Optional<String> take(Account account, long nowMillis) {
        long nowNanos = TimeUnit.MILLISECONDS.toNanos(nowMillis);
        buckets.values().removeIf(bucket -> bucket.isIdle(nowNanos));
        var interval = Duration.ofMillis(INTERVAL_MILLIS);
        var bucket = buckets.computeIfAbsent(
                account, _ -> new TokenBucket(1, interval, interval.multipliedBy(BURST), nowNanos));
        if (bucket.balance(nowNanos) < 1) {
            return Optional.of(
                    "a user gets " + BURST + " new " + account.changes() + " at once, and then one a second");
        }
        bucket.charge(nowNanos, 1);
        return Optional.empty();
    }
}
