package io.weirlog.server.delay;

import com.google.common.collect.Maps;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.weirlog.coordinator.delay.Tally;
import io.weirlog.scheduler.Scheduler;
import io.weirlog.server.MeterSet;
import io.weirlog.server.metrics.DynamicGauge;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;

/// The metrics of the `__delayed` partitions that this broker leads. Their sums over all brokers describe the cluster.
public final class DelayMeters implements AutoCloseable {
    private final DelayedCounts counts;
    private final MeterSet meters;
    private final DynamicGauge jobs;
    private final ScheduledFuture<?> updates;

    public DelayMeters(DelayedCounts counts, MeterRegistry registry, ScheduledExecutorService timers) {
        this.counts = counts;
        this.meters = new MeterSet(registry);
        this.jobs =
                new DynamicGauge("weirlog.delayed.jobs", "Delayed records that have not entered their topic", registry);
        meters.gauge(
                "weirlog.delayed.overdue.jobs",
                "Delayed records that were due while their partition could not take them",
                counts::overdueRecords);
        meters.gauge(
                "weirlog.delayed.dropped.jobs",
                "Delayed records that were dropped because their topic was deleted",
                counts::droppedRecords);
        this.updates = Scheduler.every(Duration.ofSeconds(1), timers, "delay-meters", this::update);
    }

    private void update() {
        jobs.set(Maps.transformValues(
                counts.sum(count -> Tags.of("topic", count.topic()), Tally.Count::records), Long::doubleValue));
    }

    @Override
    public void close() {
        updates.cancel(false);
        jobs.set(Map.of());
        meters.close();
    }
}
