package io.weirlog.cli.bench;

import java.util.concurrent.TimeUnit;
import org.HdrHistogram.Histogram;
import org.HdrHistogram.Recorder;

/// Collects latencies from any thread.
public final class Latencies {
    /// Longer latencies are clamped to this value.
    private static final long MICROS_MAX = TimeUnit.HOURS.toMicros(1);

    private static final int DIGITS = 3;

    private final Recorder recent = new Recorder(MICROS_MAX, DIGITS);
    private final Histogram total = new Histogram(MICROS_MAX, DIGITS);

    /// Records a latency. A negative one, which a clock adjustment can cause, counts as zero.
    public void add(long nanos) {
        recent.recordValue(Math.clamp(TimeUnit.NANOSECONDS.toMicros(nanos), 0, MICROS_MAX));
    }

    /// Returns the latencies since the last call, in microseconds. Only one thread may call this method and [#total].
    public Histogram recent() {
        var interval = recent.getIntervalHistogram();
        total.add(interval);
        return interval;
    }

    /// All latencies in microseconds.
    public Histogram total() {
        recent();
        return total;
    }
}
