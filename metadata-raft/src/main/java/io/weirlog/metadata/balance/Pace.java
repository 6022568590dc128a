package io.weirlog.metadata.balance;

import java.util.OptionalLong;

/// Throttles a rebalance while the append latency is above its earlier baseline. Each step halves or doubles both the
/// copy rate and the number of moves in flight. The latency may have another cause, and clients may write more than
/// planned, so the rate rises while copies are overdue. That lets even the slowest pace finish.
///
/// The latency is the 99th percentile on the slowest broker, and the baseline is its median in the minute before the
/// rebalance. Reads are not watched. With clients, a rebalance begins at a quarter of both limits. It halves when the
/// latency is more than half above the baseline, and doubles when it is at most a quarter above.
final class Pace {
    /// The least time between two changes of pace, because brokers report the latency of the last 5 to 10 seconds.
    static final long STEP_MILLIS = 5_000;

    private static final int HALVINGS_MAX = 4;
    static final int MOVES_PER_BROKER_MAX = 16;
    /// The baseline latency for a cluster that was idle when the rebalance started.
    private static final long IDLE_MICROS = 20_000;
    /// The normal variation of a healthy broker's 99th percentile of append latency.
    private static final long NOISE_MICROS = 1_000;
    private static final long UNLIMITED_BYTES_PER_SECOND = 256L << 20;
    private static final long OVERDUE_SECONDS_MIN = 120;

    private final long baselineMicros;
    private int halvings;
    private long steppedMillis;
    private long movesDone;
    private long copyingBytes;
    private long progressMillis;

    /// A cluster with clients begins at a quarter of the full pace.
    Pace(OptionalLong baselineMicros, long nowMillis) {
        this.baselineMicros = baselineMicros.orElse(IDLE_MICROS);
        this.halvings = baselineMicros.isPresent() ? 2 : 0;
        this.steppedMillis = nowMillis;
        this.progressMillis = nowMillis;
    }

    void observe(Survey survey, long nowMillis) {
        if (nowMillis - steppedMillis < STEP_MILLIS) {
            return;
        }
        steppedMillis = nowMillis;
        long riseMicros = survey.highest(Survey.Report::recentMicros).orElse(0) - baselineMicros;
        if (riseMicros > Math.max(NOISE_MICROS, baselineMicros / 2)) {
            halvings = Math.min(HALVINGS_MAX, halvings + 1);
        } else if (riseMicros <= Math.max(NOISE_MICROS, baselineMicros / 4)) {
            halvings = Math.max(0, halvings - 1);
        }
    }

    /// @param bytes the size of the busiest broker's copies in flight
    void follow(long done, long bytes) {
        if (done != movesDone || bytes != copyingBytes) {
            movesDone = done;
            copyingBytes = bytes;
            progressMillis = steppedMillis;
        }
    }

    int movesPerBroker() {
        return MOVES_PER_BROKER_MAX >> halvings;
    }

    /// Returns each broker's reassignment throttle, or empty at the full pace.
    ///
    /// @param writtenBytesPerSecond the write rate of one leader's moving partitions, which a copy must exceed
    OptionalLong bytesPerSecond(Survey survey, long writtenBytesPerSecond) {
        long full = survey.highest(Survey.Report::moveBytesPerSecond).orElse(UNLIMITED_BYTES_PER_SECOND);
        long dueSeconds = Math.max(OVERDUE_SECONDS_MIN, 2 * (copyingBytes << HALVINGS_MAX) / full);
        long shift = halvings - (steppedMillis - progressMillis) / 1_000 / dueSeconds;
        return shift <= 0
                ? OptionalLong.empty()
                : OptionalLong.of(Math.min(full, (full >> shift) + 2 * writtenBytesPerSecond));
    }
}
