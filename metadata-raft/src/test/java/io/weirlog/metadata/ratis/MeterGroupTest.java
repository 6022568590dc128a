package io.weirlog.metadata.ratis;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import org.apache.ratis.metrics.MetricRegistryInfo;
import org.junit.jupiter.api.Test;

class MeterGroupTest {
    /// Ratis registers the gauges of a leader in each of its terms.
    @Test
    void aGaugeThatIsRegisteredAgainReplacesTheFormerOne() {
        var registry = new SimpleMeterRegistry();
        var group = new MeterGroup(new MetricRegistryInfo("1", "ratis", "server", ""), registry);

        group.gauge("pending", () -> () -> 1);
        group.gauge("pending", () -> () -> 2);

        assertEquals(2, registry.get("ratis.server.pending").gauge().value());
    }
}
