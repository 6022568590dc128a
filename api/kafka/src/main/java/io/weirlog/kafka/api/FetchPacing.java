package io.weirlog.kafka.api;

import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.protocol.ApiKeys;

/// Bounds the rate of one connection's fetches while they find no records. Thread-safe.
///
/// A client follows each response with its next fetch. So every early response can start a hot loop: one with an error,
/// one to a fetch without a wait, and one that is hurried for another consumer on the same connection. Two rules
/// prevent that:
///
/// - A fetch hurries the fetch before it only shortly after the connection has delivered records. Idle consumers then
///   leave each other alone, and do not hold up a busy one.
/// - After a series of empty fetches, each starts a fixed interval after the one before. Handlers spend that interval
///   waiting for records where they can, so it delays no record.
public final class FetchPacing {
    static final int INTERVAL_MILLIS = 20;

    /// The empty fetches in a row that start at once, as when a tool visits empty partitions one by one.
    static final int UNPACED_FETCHES = 32;

    /// The number of idle consumers that a busy one can pass.
    static final int HURRIED_FETCHES = 8;

    /// Both counters include the running fetch.
    private long fetchesSinceActivity;

    private long fetchesSinceDelivery = HURRIED_FETCHES;
    private long fetchBegunNanos;
    private long deliveredNanos = System.nanoTime();

    private static boolean isFetch(ApiKeys api) {
        return api == ApiKeys.FETCH || api == ApiKeys.SHARE_FETCH;
    }

    public synchronized boolean mayBegin(ApiKeys api, long nowNanos) {
        return !isFetch(api)
                || fetchesSinceActivity <= UNPACED_FETCHES
                || nowNanos - fetchBegunNanos >= TimeUnit.MILLISECONDS.toNanos(INTERVAL_MILLIS);
    }

    public synchronized void begun(ApiKeys api, long nowNanos) {
        if (isFetch(api)) {
            fetchesSinceActivity++;
            fetchesSinceDelivery++;
            fetchBegunNanos = nowNanos;
        } else if (api == ApiKeys.PRODUCE || api == ApiKeys.SHARE_ACKNOWLEDGE) {
            active();
        }
    }

    /// Returns whether a queued request ends the wait of the running fetch.
    public synchronized boolean hurries(ApiKeys queued) {
        return !isFetch(queued) || fetchesSinceDelivery <= HURRIED_FETCHES;
    }

    /// Returns how long the running fetch should wait for a record, even if its client asked for less.
    public synchronized int waitMillisMin() {
        return fetchesSinceActivity > UNPACED_FETCHES ? INTERVAL_MILLIS : 0;
    }

    /// Notes that the running fetch has records.
    public synchronized void delivered() {
        fetchesSinceDelivery = 0;
        deliveredNanos = System.nanoTime();
        active();
    }

    /// Returns when a fetch last had records, or else when the connection began.
    public synchronized long deliveredNanos() {
        return deliveredNanos;
    }

    /// Notes that the client has other work, which a delayed fetch would hold up.
    public synchronized void active() {
        fetchesSinceActivity = 0;
    }
}
