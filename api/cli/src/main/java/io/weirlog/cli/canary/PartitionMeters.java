package io.weirlog.cli.canary;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.Timer;
import io.weirlog.common.BrokerId;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.HdrHistogram.Histogram;

/// The counts and latencies of one partition, for the metrics and the report. Its probe's lock guards it.
final class PartitionMeters {
    private static final int DIGITS = 2;

    private final int partition;
    private final Counter written;
    private final Counter failed;
    private final Counter read;
    private final Timer writes;
    private final Timer roundTrips;
    private final Histogram roundTripMicros = new Histogram(DIGITS);

    PartitionMeters(MeterRegistry registry, int partition) {
        this.partition = partition;
        var tags = Tags.of("partition", Integer.toString(partition));
        written = registry.counter("weirlog.canary.records", tags.and("result", "written"));
        failed = registry.counter("weirlog.canary.records", tags.and("result", "failed"));
        read = registry.counter("weirlog.canary.records", tags.and("result", "read"));
        writes = timer("weirlog.canary.write").tags(tags).register(registry);
        roundTrips = timer("weirlog.canary.round.trip").tags(tags).register(registry);
    }

    private static Timer.Builder timer(String name) {
        return Timer.builder(name)
                .serviceLevelObjectives(LongStream.of(1, 2, 5, 10, 25, 50, 100, 250, 500, 1000, 2500, 10_000)
                        .mapToObj(Duration::ofMillis)
                        .toArray(Duration[]::new));
    }

    void written(OptionalLong latencyNanos) {
        written.increment();
        latencyNanos.ifPresent(nanos -> writes.record(nanos, TimeUnit.NANOSECONDS));
    }

    void failed() {
        failed.increment();
    }

    void read(OptionalLong latencyNanos) {
        read.increment();
        latencyNanos.ifPresent(nanos -> {
            roundTrips.record(nanos, TimeUnit.NANOSECONDS);
            roundTripMicros.recordValue(TimeUnit.NANOSECONDS.toMicros(nanos));
        });
    }

    CanaryReport.Row row(Optional<BrokerId> leader, Duration longestGap) {
        var counts = new CanaryReport.Counts((long) written.count(), (long) failed.count(), (long) read.count());
        return new CanaryReport.Row(partition, leader, counts, percentile(50), percentile(99), longestGap);
    }

    private OptionalLong percentile(int percent) {
        return roundTripMicros.getTotalCount() == 0
                ? OptionalLong.empty()
                : OptionalLong.of(roundTripMicros.getValueAtPercentile(percent));
    }
}
