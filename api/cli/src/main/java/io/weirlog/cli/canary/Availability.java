package io.weirlog.cli.canary;

import java.time.Duration;
import java.util.Optional;

/// The time since a repeated check last succeeded, and its error since then. Thread-safe; it has no clock.
final class Availability {
    private final String name;
    private long succeededNanos;
    private long longestNanos;
    /// The longest gap that has ended since the last [#takeGap].
    private long untakenNanos;

    private Optional<Failure> error = Optional.empty();

    Availability(String name, long nowNanos) {
        this.name = name;
        this.succeededNanos = nowNanos;
    }

    String name() {
        return name;
    }

    synchronized void succeeded(long nowNanos) {
        untakenNanos = Math.max(untakenNanos, nowNanos - succeededNanos);
        longestNanos = Math.max(longestNanos, untakenNanos);
        succeededNanos = nowNanos;
        error = Optional.empty();
    }

    synchronized void failed(Failure failure) {
        error = Optional.of(failure);
    }

    synchronized Optional<Failure> error() {
        return error;
    }

    synchronized Duration gap(long nowNanos) {
        return Duration.ofNanos(Math.max(0, nowNanos - succeededNanos));
    }

    synchronized Duration longestGap(long nowNanos) {
        return Duration.ofNanos(Math.max(longestNanos, nowNanos - succeededNanos));
    }

    /// Returns the longest gap since the last call, so that a slow caller misses no outage.
    synchronized Duration takeGap(long nowNanos) {
        var gap = Duration.ofNanos(Math.max(untakenNanos, nowNanos - succeededNanos));
        untakenNanos = 0;
        return gap;
    }
}
