package io.weirlog.server.metrics;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.micrometer.core.instrument.Tags;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.weirlog.fixture.Await;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class DynamicGaugeTest {
    private static final int PARTITIONS = 10_000;

    private final PrometheusMeterRegistry registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
    private final DynamicGauge gauge = new DynamicGauge("size.bytes", "How large", registry);

    @Test
    void thereAreThoseOfTheLastTime() {
        gauge.set(Map.of(Tags.of("topic", "a"), 1.0, Tags.of("topic", "b"), 2.0));
        var kept = registry.get("size.bytes").tag("topic", "b").gauge();
        gauge.set(Map.of(Tags.of("topic", "b"), 3.0, Tags.of("topic", "c"), 4.0));
        var text = registry.scrape();
        assertFalse(text.contains("topic=\"a\""), text);
        assertTrue(text.contains("size_bytes{topic=\"b\"} 3.0") && text.contains("size_bytes{topic=\"c\"} 4.0"), text);
        assertSame(kept, registry.get("size.bytes").tag("topic", "b").gauge());
        gauge.set(Map.of());
        assertEquals(0, registry.getMeters().size());
    }

    /// A scrape of ten thousand partitions is to take a tenth of a second. This one is given ten times as long, for
    /// machines that do other things too.
    @Test
    @Tag("slow")
    void tenThousandAreShownQuickly() {
        var scrapes = new AtomicInteger();
        Await.await("a repeated scrape takes less than a second", () -> {
            var scrape = scrapes.getAndIncrement();
            var begunNanos = System.nanoTime();
            var sizes = new HashMap<Tags, Double>();
            for (var partition = 0; partition < PARTITIONS; partition++) {
                sizes.put(
                        Tags.of("topic", "topic-" + partition / 10, "partition", Integer.toString(partition % 10)),
                        (double) scrape * partition);
            }
            gauge.set(sizes);
            assertTrue(registry.scrape().length() > 40 * PARTITIONS);
            return scrape > 0 && System.nanoTime() - begunNanos < TimeUnit.SECONDS.toNanos(1);
        });
    }
}
