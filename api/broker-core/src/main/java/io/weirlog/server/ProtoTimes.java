package io.weirlog.server;

import com.google.protobuf.Duration;
import com.google.protobuf.Timestamp;
import java.time.Instant;

/// Converts the times in messages. Protobuf's own converters throw for values beyond the year 9999, which records and
/// clients may have.
public final class ProtoTimes {
    private static final long SECONDS_MAX = 1_000_000_000L;

    private ProtoTimes() {}

    public static Duration duration(java.time.Duration duration) {
        return Duration.newBuilder()
                .setSeconds(duration.getSeconds())
                .setNanos(duration.getNano())
                .build();
    }

    public static Duration duration(long millis) {
        return Duration.newBuilder()
                .setSeconds(millis / 1000)
                .setNanos((int) (millis % 1000) * 1_000_000)
                .build();
    }

    /// Returns the duration in milliseconds, clamped to about 31 years so that it cannot overflow.
    public static long millis(Duration duration) {
        return Math.clamp(duration.getSeconds(), -SECONDS_MAX, SECONDS_MAX) * 1000 + duration.getNanos() / 1_000_000;
    }

    public static Timestamp timestamp(long millis) {
        return Timestamp.newBuilder()
                .setSeconds(Math.floorDiv(millis, 1000L))
                .setNanos((int) Math.floorMod(millis, 1000L) * 1_000_000)
                .build();
    }

    public static Timestamp timestamp(Instant at) {
        return Timestamp.newBuilder()
                .setSeconds(at.getEpochSecond())
                .setNanos(at.getNano())
                .build();
    }

    /// @throws java.time.DateTimeException if the time is beyond the range of [Instant]
    public static Instant instant(Timestamp timestamp) {
        return Instant.ofEpochSecond(timestamp.getSeconds(), timestamp.getNanos());
    }
}
