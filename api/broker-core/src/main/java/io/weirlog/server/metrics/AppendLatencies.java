package io.weirlog.server.metrics;

import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.function.IntToLongFunction;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

/// Estimates the 99th percentile of this broker's append latency over the last few samples, to within 25%. The buckets
/// of the request metrics are too coarse to show a 50% rise. Thread-safe; an append costs one increment.
public final class AppendLatencies {
    public static final int SAMPLES_MAX = 12;

    private static final int BUCKETS_PER_DOUBLING = 4;
    private static final int APPENDS_MIN = 50;

    private final AtomicLongArray counts = new AtomicLongArray(Long.SIZE * BUCKETS_PER_DOUBLING);
    /// Earlier values of the counts, the newest first.
    private final List<long[]> samples = new ArrayList<>(List.of(new long[counts.length()]));

    void record(long nanos) {
        long micros = Math.max(BUCKETS_PER_DOUBLING, nanos / 1_000);
        // The three leading bits choose the bucket.
        int shift = Long.SIZE - 3 - Long.numberOfLeadingZeros(micros);
        counts.incrementAndGet(shift * BUCKETS_PER_DOUBLING + (int) (micros >> shift) - BUCKETS_PER_DOUBLING);
    }

    public synchronized void sample() {
        samples.addFirst(
                IntStream.range(0, counts.length()).mapToLong(counts::get).toArray());
        if (samples.size() > SAMPLES_MAX) {
            samples.removeLast();
        }
    }

    /// Returns the 99th percentile, or empty if there were too few appends.
    ///
    /// @param samplesBack how many samples to look back; 1 covers the appends since the last sample
    public synchronized OptionalLong p99Micros(int samplesBack) {
        return p99Micros(samples.get(Math.min(samplesBack, samples.size()) - 1), counts::get);
    }

    /// Returns the median of the samples' percentiles, which one stall does not raise. If no sample has enough
    /// appends, they count together.
    public synchronized OptionalLong usualMicros() {
        var sorted = IntStream.range(1, samples.size())
                .mapToObj(back -> p99Micros(samples.get(back), i -> samples.get(back - 1)[i]))
                .flatMapToLong(OptionalLong::stream)
                .sorted()
                .toArray();
        return sorted.length == 0 ? p99Micros(SAMPLES_MAX) : OptionalLong.of(sorted[sorted.length / 2]);
    }

    private static OptionalLong p99Micros(long[] then, IntToLongFunction now) {
        var added = IntStream.range(0, then.length)
                .mapToLong(i -> now.applyAsLong(i) - then[i])
                .toArray();
        long total = LongStream.of(added).sum();
        if (total < APPENDS_MIN) {
            return OptionalLong.empty();
        }
        int bucket = added.length;
        for (long slower = 0; slower <= total / 100; ) {
            slower += added[--bucket];
        }
        return OptionalLong.of(
                (BUCKETS_PER_DOUBLING + bucket % BUCKETS_PER_DOUBLING + 1L) << (bucket / BUCKETS_PER_DOUBLING));
    }
}
