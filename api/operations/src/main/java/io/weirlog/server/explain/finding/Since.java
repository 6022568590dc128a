package io.weirlog.server.explain.finding;

import java.time.Instant;

/// The time at which a condition began.
///
/// @param orEarlier whether the condition already held when observation began, and so may be older
public record Since(Instant at, boolean orEarlier) {
    public static Since exactly(Instant at) {
        return new Since(at, false);
    }
}
