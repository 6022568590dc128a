package io.weirlog.server.metrics;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.OptionalLong;
import java.util.Random;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class AppendLatenciesTest {
    @Test
    void thePercentileIsWithinAQuarterOfTheSortedOneAndForgetsOlderSamples() {
        var random = new Random(1);
        var latencies = new AppendLatencies();
        for (long microsMax = 1L << 30; microsMax > 8; microsMax /= 3) {
            latencies.sample();
            assertEquals(OptionalLong.empty(), latencies.p99Micros(1));
            var micros = random.longs(1_000, 0, microsMax).sorted().toArray();
            LongStream.of(micros).forEach(one -> latencies.record(one * 1_000));
            assertEquals(1.125, (double) latencies.p99Micros(1).orElseThrow() / micros[989], 0.125);
        }
    }

    @Test
    void oneStallDoesNotRaiseTheUsualPercentile() {
        var latencies = new AppendLatencies();
        for (long millis : new long[] {1, 500, 1}) {
            for (int i = 0; i < 100; i++) {
                latencies.record(millis * 1_000_000);
            }
            latencies.sample();
        }
        assertEquals(1_024, latencies.usualMicros().orElseThrow());
    }
}
