package io.weirlog.client;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// Validates option values when they are set.
final class Checks {
    /// The cap on durations, which keeps nanosecond deadlines from overflowing.
    private static final Duration DURATION_MAX = Duration.ofDays(10_000);

    private Checks() {}

    static Duration positive(String name, Duration value) {
        if (value.isZero()) {
            throw new IllegalArgumentException(name + " must be positive, it is " + value);
        }
        return notNegative(name, value);
    }

    static Duration notNegative(String name, Duration value) {
        if (value.isNegative()) {
            throw new IllegalArgumentException(name + " must not be negative, it is " + value);
        }
        return value.compareTo(DURATION_MAX) > 0 ? DURATION_MAX : value;
    }

    /// Rejects a missing function at once, because another thread would only find it later, and for each record.
    static <T> T given(String name, @Nullable T value) {
        if (value == null) {
            throw new IllegalArgumentException(name + " must not be null");
        }
        return value;
    }

    static long atLeast(String name, long value, long min) {
        if (value < min) {
            throw new IllegalArgumentException(name + " must be at least " + min + ", it is " + value);
        }
        return value;
    }
}
