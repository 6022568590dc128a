package io.weirlog.log;

import java.time.Duration;
import java.util.OptionalLong;

/// How a node compacts its logs.
///
/// @param threads logs that are cleaned at the same time
/// @param dedupeBufferBytes the off-heap memory for the offset maps of all threads together, allocated only while they
///     clean
/// @param bytesPerSecondMax the combined read and write rate of all threads; empty: unlimited
/// @param backoff how long a thread waits that has found nothing to clean
public record CleanerConfig(int threads, long dedupeBufferBytes, OptionalLong bytesPerSecondMax, Duration backoff) {
    public static final CleanerConfig DEFAULTS =
            new CleanerConfig(1, 128L << 20, OptionalLong.empty(), Duration.ofSeconds(15));
}
