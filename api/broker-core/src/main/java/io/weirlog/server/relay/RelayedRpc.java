package io.weirlog.server.relay;

import java.util.Locale;

/// The kinds of forwarded requests. Each kind has its own in-flight limit.
public enum RelayedRpc {
    APPEND,
    PRODUCE,
    FETCH,
    CONSUME,
    LIST_OFFSETS,
    DELETE_RECORDS,
    GROUPS,
    TRANSACTIONS,
    /// Counted separately because transaction calls wait for markers.
    TRANSACTION_MARKERS,
    QUEUES,
    /// `Take` calls that wait for jobs. They must leave room for settlements.
    QUEUE_WAITS,
    /// Counted separately because queue calls wait for offers.
    QUEUE_OFFERS,
    SCHEMAS;

    /// Returns the label value used in metrics.
    String tag() {
        return name().toLowerCase(Locale.ROOT);
    }
}
