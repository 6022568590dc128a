package io.weirlog.server.request;

import io.weirlog.metadata.access.QuotaKey;
import java.time.Duration;
import java.util.List;

/// Enforces the rate quotas of clients at this broker. Thread-safe, and cheap enough to call for each batch.
///
/// A request takes a [Turn], and is served once its client's throttle time is over. The request may exceed the quota,
/// and then the next request waits.
public interface Throttle {
    /// No client has a limit.
    Throttle NONE = new Throttle() {
        @Override
        public boolean isOn() {
            return false;
        }

        @Override
        public boolean limits(ClientIdentity client, QuotaKey key) {
            return false;
        }

        @Override
        public Duration charge(ClientIdentity client, QuotaKey key, long amount) {
            return Duration.ZERO;
        }

        @Override
        public Duration admit(ClientIdentity client, QuotaKey key, long amount) {
            return Duration.ZERO;
        }
    };

    /// The amount that a request uses of one quota.
    record Use(QuotaKey key, long amount) {}

    /// Whether any client has a limit.
    default boolean isOn() {
        return true;
    }

    /// Queues a request behind the others that share its quotas, and charges it at its turn.
    default Turn take(ClientIdentity client, List<Use> uses) {
        uses.forEach(use -> adjust(client, use.key(), use.amount()));
        return Turn.NOW;
    }

    /// Returns the expected wait for a request that arrives now.
    default Duration expectedWait(ClientIdentity client, QuotaKey key) {
        return charge(client, key, 0);
    }

    /// Returns the client's longest remaining throttle time among the quotas of these uses.
    default Duration owed(ClientIdentity client, List<Use> uses) {
        var longest = Duration.ZERO;
        for (var use : uses) {
            var owed = charge(client, use.key(), 0);
            longest = owed.compareTo(longest) > 0 ? owed : longest;
        }
        return longest;
    }

    boolean limits(ClientIdentity client, QuotaKey key);

    /// Charges usage that cannot be delayed. An `amount` of 0 only queries the throttle time.
    ///
    /// @return how long the client's next request has to wait
    Duration charge(ClientIdentity client, QuotaKey key, long amount);

    /// Returns the maximum bytes of one response. A larger response could not be throttled.
    default long atOnce(ClientIdentity client, QuotaKey key) {
        return Long.MAX_VALUE;
    }

    /// Corrects the charge of a turn. A negative amount is a refund.
    default void adjust(ClientIdentity client, QuotaKey key, long amount) {
        var _ = charge(client, key, amount);
    }

    /// Charges the amount unless the client is over its limit. Used for requests that are rejected rather than delayed.
    ///
    /// @return when the client may try again; zero if it may go on now
    Duration admit(ClientIdentity client, QuotaKey key, long amount);
}
