package io.weirlog.server.controller;

import io.weirlog.metadata.command.AccessRequest;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/// Limits how fast a user without rights can grow the metadata's log, through all brokers together. Thread-safe.
///
/// Passwords and tokens are counted apart, so that a flood of tokens cannot delay the change of a stolen password.
/// Revocations need no limit, because brokers propose them only for tokens that exist.
final class SelfServiceRate {
    static final int BURST = 100;
    static final long INTERVAL_MILLIS = 1_000;

    /// When each token bucket is full again. Only users with a password have one, and full ones are dropped.
    private final Map<Bucket, Long> fullAtMillis = new HashMap<>();

    private record Bucket(String user, String changes) {}

    /// Counts the request, or returns why it must wait.
    synchronized Optional<String> refusal(AccessRequest request, long nowMillis) {
        if (request instanceof AccessRequest.ChangeOwnPassword change) {
            return take(new Bucket(change.user().user(), "passwords"), nowMillis);
        }
        return request instanceof AccessRequest.CreateOwnToken create
                ? take(new Bucket(create.token().user(), "tokens"), nowMillis)
                : Optional.empty();
    }

    private Optional<String> take(Bucket bucket, long nowMillis) {
        fullAtMillis.values().removeIf(millis -> millis <= nowMillis);
        long nextMillis = fullAtMillis.getOrDefault(bucket, nowMillis) + INTERVAL_MILLIS;
        if (nextMillis - nowMillis > BURST * INTERVAL_MILLIS) {
            return Optional.of("a user gets " + BURST + " new " + bucket.changes() + " at once, and then one a second");
        }
        fullAtMillis.put(bucket, nextMillis);
        return Optional.empty();
    }
}
