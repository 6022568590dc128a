package io.weirlog.server;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Supplier;
import java.util.function.ToDoubleFunction;

/// The meters of one part of a node. They leave the registry together when the part closes. Thread-safe.
public final class MeterSet implements AutoCloseable {
    private final MeterRegistry registry;
    private final Queue<Meter> meters = new ConcurrentLinkedQueue<>();

    public MeterSet(MeterRegistry registry) {
        this.registry = registry;
    }

    /// @param tags alternating keys and values, as in the other methods
    public void gauge(String name, String description, Supplier<Number> value, String... tags) {
        meters.add(
                Gauge.builder(name, value).description(description).tags(tags).register(registry));
    }

    public Counter counter(String name, String description, String... tags) {
        return kept(Counter.builder(name).description(description).tags(tags).register(registry));
    }

    /// Reports a total that `source` counts. The meter does not keep `source` alive.
    public <T> void counter(String name, String description, T source, ToDoubleFunction<T> total, String... tags) {
        meters.add(FunctionCounter.builder(name, source, total)
                .description(description)
                .tags(tags)
                .register(registry));
    }

    /// @param buckets the bounds of its histogram, if it has one
    public Timer timer(String name, String description, List<Duration> buckets, String... tags) {
        return kept(Timer.builder(name)
                .description(description)
                .tags(tags)
                .serviceLevelObjectives(buckets.toArray(Duration[]::new))
                .register(registry));
    }

    private <M extends Meter> M kept(M meter) {
        meters.add(meter);
        return meter;
    }

    @Override
    public void close() {
        meters.forEach(registry::remove);
    }
}
