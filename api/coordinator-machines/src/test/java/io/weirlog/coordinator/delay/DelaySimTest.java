package io.weirlog.coordinator.delay;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.coordinator.Seeds;
import java.time.Duration;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/// Runs the simulator of delays, also with known bugs put back. The long run is `-Dweirlog.delay.seeds=50000`.
class DelaySimTest {
    private static final int SEEDS = Integer.getInteger("weirlog.delay.seeds", 2_000);
    private static final int QUICK_SEEDS = 100;

    @Test
    void eachRecordArrivesOnceAndNeverEarly() {
        run(QUICK_SEEDS);
    }

    @Test
    @Tag("long")
    void eachRecordArrivesOnceAndNeverEarlyWithAllSeeds() {
        run(SEEDS);
    }

    private static void run(int seeds) {
        for (long seed : Seeds.first(seeds).toArray()) {
            assertDoesNotThrow(new DelaySim(seed, DelaySim.Bug.NONE)::runWithFaults, "seed " + seed);
        }
    }

    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "NONE")
    void theSimulationFinds(DelaySim.Bug bug) {
        var found = assertThrows(
                AssertionError.class,
                () -> IntStream.range(0, 100).forEach(seed -> new DelaySim(seed, bug).runWithFaults()));
        assertTrue(String.valueOf(found.getMessage()).startsWith("Q7"), found::toString);
    }

    @Test
    void anUnavailableTopicMakesNoOtherLate() {
        var sim = new DelaySim(1, DelaySim.Bug.NONE);
        var random = new Random(1);
        sim.set(0, new Target.Unavailable());
        for (int i = 0; i < 1_000; i++) {
            sim.put(i % 4, random.nextInt(40_000));
            sim.run(random.nextInt(40));
        }
        sim.run(42_000);
        assertEquals(250, sim.counted());
        assertTrue(sim.latenessMillisMax() <= 1_200, () -> sim.latenessMillisMax() + " ms late");
    }

    /// The mixed delays put jobs behind others that are due later.
    @ParameterizedTest
    @CsvSource({"200, 1", "1000, 1", "7700, 1", "1, 1000", "1, 40000"})
    void jobsAreAtMostTenMillisecondsLate(int delayMillisMin, int spreadMillis) {
        var sim = new DelaySim(1, DelaySim.Bug.NONE);
        var random = new Random(1);
        for (int i = 0; i < 200; i++) {
            sim.put(i % 4, delayMillisMin + random.nextInt(spreadMillis));
            sim.run(random.nextInt(40));
        }
        sim.run(delayMillisMin + spreadMillis + 10);
        assertTrue(sim.latenessMillisMax() <= 10, () -> sim.latenessMillisMax() + " ms late");
        assertEquals(0, sim.counted());
    }

    @Test
    void overtakingCopiesLittleOfALargeBacklog() {
        var sim = new DelaySim(1, DelaySim.Bug.NONE);
        var random = new Random(1);
        for (int i = 0; i < 5_000; i++) {
            sim.put(i % 1_000, 1 + random.nextInt(1_000));
            sim.run(i % 5 / 4);
        }
        sim.run(2_200);
        assertEquals(0, sim.counted());
        assertTrue(sim.copies() <= 8 * 5_000, () -> sim.copies() + " copies");
    }

    @Test
    @Tag("long")
    void thirtyDaysTakeEightCopies() {
        var sim = new DelaySim(1, DelaySim.Bug.NONE);
        long delayMillis = Duration.ofDays(30).toMillis();
        sim.put(0, delayMillis);
        sim.run(delayMillis - 1);
        assertEquals(1, sim.counted());
        sim.run(1);
        assertEquals(0, sim.counted());
        assertEquals(8, sim.copies());
    }
}
