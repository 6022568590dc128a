package io.weirlog.client;

import io.weirlog.common.Backoff;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;

/// Tracks recently unreachable brokers. Their requests go through other brokers for a period that doubles with each
/// failure. Thread-safe, and has no clock or I/O.
final class AvoidedAddresses {
    private static final long FIRST_MILLIS = 5_000;
    /// The size at which expired entries are evicted, because broker addresses can keep changing.
    private static final int ADDRESSES_MAX = 10_000;

    private final Map<Address, Failures> failures = new HashMap<>();
    private final Backoff period;

    private record Failures(int count, long untilNanos) {}

    private AvoidedAddresses(long millisMax) {
        this.period = new Backoff(FIRST_MILLIS, millisMax);
    }

    static AvoidedAddresses unreachable() {
        return new AvoidedAddresses(30_000);
    }

    /// An address that leads to another cluster rarely changes, and each new attempt logs a warning.
    static AvoidedAddresses foreign() {
        return new AvoidedAddresses(320_000);
    }

    synchronized void failed(Address address, long nowNanos) {
        if (failures.size() >= ADDRESSES_MAX) {
            failures.values().removeIf(each -> nowNanos - each.untilNanos() >= 0);
        }
        var before = failures.get(address);
        var count = before == null ? 1 : before.count() + 1;
        failures.put(
                address,
                new Failures(
                        count,
                        nowNanos + Duration.ofMillis(period.millis(count - 1)).toNanos()));
    }

    synchronized void reached(Address address) {
        failures.remove(address);
    }

    synchronized void clear() {
        failures.clear();
    }

    /// Returns whether the address is not being avoided now.
    synchronized boolean isWorthTrying(Address address, long nowNanos) {
        var failed = failures.get(address);
        return failed == null || nowNanos - failed.untilNanos() >= 0;
    }
}
