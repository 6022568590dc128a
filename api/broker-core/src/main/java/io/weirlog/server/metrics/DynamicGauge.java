package io.weirlog.server.metrics;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import java.util.HashMap;
import java.util.Map;

/// A gauge whose set of series changes. Series that stay keep their meters, which makes large scrapes cheap.
public final class DynamicGauge {
    private final String name;
    private final String description;
    private final MeterRegistry registry;
    private final Map<Tags, Row> rows = new HashMap<>();

    private static final class Row {
        final Gauge gauge;
        volatile double value;

        Row(Tags tags, DynamicGauge owner) {
            this.gauge = Gauge.builder(owner.name, this, row -> row.value)
                    .description(owner.description)
                    .tags(tags)
                    .strongReference(true)
                    .register(owner.registry);
        }
    }

    public DynamicGauge(String name, String description, MeterRegistry registry) {
        this.name = name;
        this.description = description;
        this.registry = registry;
    }

    /// Replaces all series with the given ones.
    public synchronized void set(Map<Tags, Double> values) {
        rows.entrySet().removeIf(row -> {
            var gone = !values.containsKey(row.getKey());
            if (gone) {
                registry.remove(row.getValue().gauge);
            }
            return gone;
        });
        values.forEach((tags, value) -> rows.computeIfAbsent(tags, added -> new Row(added, this)).value = value);
    }
}
