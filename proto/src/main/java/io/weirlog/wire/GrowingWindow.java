package io.weirlog.wire;

import java.util.concurrent.TimeUnit;
import java.util.function.LongPredicate;

/// Sizes a flow-control window by the bandwidth-delay product. A budget pays for the bytes above the minimum, until
/// the sender can no longer use them. It has no clock, and one thread uses it at a time.
public final class GrowingWindow implements AutoCloseable {
    public static final int BYTES_MAX = 16 << 20;

    /// Credit returns in halves of the window, so this factor at least doubles a window that limits the rate.
    private static final int ROUND_TRIPS = 4;

    private static final long SAMPLE_NANOS_MIN = TimeUnit.MILLISECONDS.toNanos(10);
    /// A longer delay comes from a queue or a pause, and a larger window would not help.
    private static final long ROUND_TRIP_NANOS_MAX = TimeUnit.SECONDS.toNanos(1);
    /// The window shrinks to the largest need of such a period.
    private static final long PERIOD_NANOS = TimeUnit.SECONDS.toNanos(5);

    private static final int STEP_BYTES_MIN = 64 << 10;

    private final int bytesMin;
    private final LongPredicate budget;
    private int bytes;
    private long reservedBytes;
    private long sampleBytes;
    private long sampleSinceNanos;
    private int peakBytes;
    private long peakSinceNanos;

    /// @param budget reserves bytes, or releases them if negative; returns false if it has no room
    public GrowingWindow(int bytesMin, LongPredicate budget, long nowNanos) {
        this.bytesMin = bytesMin;
        this.budget = budget;
        this.bytes = bytesMin;
        this.sampleSinceNanos = nowNanos;
        this.peakSinceNanos = nowNanos;
    }

    public int bytes() {
        return bytes;
    }

    /// Counts bytes that have passed, and returns the change of the window.
    ///
    /// @param promisedBytes the bytes that the sender may still send, and those that wait at the receiver
    /// @param roundTripNanos the delay with empty queues; 0 if it is unknown
    public int passed(int count, long promisedBytes, long roundTripNanos, long nowNanos) {
        sampleBytes += count;
        var delayNanos = Math.min(roundTripNanos, ROUND_TRIP_NANOS_MAX);
        var elapsedNanos = nowNanos - sampleSinceNanos;
        if (elapsedNanos < Math.max(delayNanos, SAMPLE_NANOS_MIN)) {
            return 0;
        }
        var needed = (int) Math.min(BYTES_MAX, (double) sampleBytes * ROUND_TRIPS * delayNanos / elapsedNanos);
        sampleBytes = 0;
        sampleSinceNanos = nowNanos;
        peakBytes = Math.max(peakBytes, needed);
        var before = bytes;
        if (nowNanos - peakSinceNanos >= PERIOD_NANOS) {
            bytes = Math.max(bytesMin, Math.min(bytes, peakBytes));
            peakBytes = 0;
            peakSinceNanos = nowNanos;
        }
        for (var step = needed - bytes; step >= STEP_BYTES_MIN; step /= 2) {
            if (reserve(Math.max(reservedBytes, bytes + step - bytesMin))) {
                bytes += step;
                break;
            }
        }
        reserve(Math.min(reservedBytes, Math.max(bytes, promisedBytes) - bytesMin));
        return bytes - before;
    }

    private boolean reserve(long totalBytes) {
        var granted = totalBytes == reservedBytes || budget.test(totalBytes - reservedBytes);
        if (granted) {
            reservedBytes = totalBytes;
        }
        return granted;
    }

    @Override
    public void close() {
        reserve(0);
    }
}
