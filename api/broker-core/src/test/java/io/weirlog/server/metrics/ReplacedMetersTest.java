package io.weirlog.server.metrics;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.micrometer.core.instrument.Gauge;
import io.weirlog.common.BrokerId;
import org.junit.jupiter.api.Test;

class ReplacedMetersTest {
    /// The registry visits meters in no fixed order. Among so many, it meets some of the replacements.
    private static final int GAUGES = 100;

    @Test
    void aScrapeSurvivesMetersThatAreReplacedMeanwhile() {
        try (var meters = new NodeMeters(new BrokerId(1))) {
            var registry = meters.registry();
            for (int i = 0; i < GAUGES; i++) {
                var name = "replaced.n" + i;
                Gauge.builder(name, () -> {
                            registry.remove(registry.get(name).gauge());
                            Gauge.builder(name, () -> 2).register(registry);
                            return 1;
                        })
                        .register(registry);
            }
            assertEquals(
                    GAUGES,
                    meters.scrape()
                            .lines()
                            .filter(line -> line.startsWith("replaced_"))
                            .count());
        }
    }
}
