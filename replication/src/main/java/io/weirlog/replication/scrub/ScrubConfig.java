package io.weirlog.replication.scrub;

import java.time.Duration;
import java.util.OptionalLong;

/// How a broker scrubs its logs.
///
/// @param bytesPerSecond the read rate for each data directory; empty: only requested scrubs run
/// @param interval the least time between the starts of two passes over a data directory
public record ScrubConfig(OptionalLong bytesPerSecond, Duration interval) {
    /// Requested scrubs run at least this fast, because an operator waits for them.
    private static final long REQUESTED_BYTES_PER_SECOND_MIN = 64 << 20;

    long requestedBytesPerSecond() {
        return Math.max(REQUESTED_BYTES_PER_SECOND_MIN, bytesPerSecond.orElse(0));
    }
}
