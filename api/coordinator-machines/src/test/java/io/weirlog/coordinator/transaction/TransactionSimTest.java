package io.weirlog.coordinator.transaction;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.coordinator.Seeds;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Runs as many seeds as asked for, `-Dweirlog.transactions.seeds=N`; one that fails is printed, and fails again with
/// `-Dweirlog.transactions.seed=S`.
class TransactionSimTest {
    private static final int SEEDS = Integer.getInteger("weirlog.transactions.seeds", 500);

    @Test
    void promisesAreKept() {
        run(Seeds.first(40));
    }

    @Test
    @Tag("long")
    void promisesAreKeptWithAllSeeds() {
        run(Seeds.first(SEEDS));
    }

    private void run(LongStream seeds) {
        var only = Long.getLong("weirlog.transactions.seed");
        if (only != null) {
            System.out.println(new TransactionSim(only).run());
            return;
        }
        var failures = new ConcurrentLinkedQueue<String>();
        Map<String, Integer> coverage = new TreeMap<>();
        seeds.parallel().forEach(seed -> {
            try {
                var counts = new TransactionSim(seed).run();
                synchronized (coverage) {
                    counts.forEach((what, times) -> coverage.merge(what, times, Integer::sum));
                }
            } catch (RuntimeException e) {
                failures.add("seed " + seed + ": " + e);
            }
        });
        System.out.println(coverage);
        assertEquals(List.of(), List.copyOf(failures));
        for (var what : List.of(
                "told COMMIT",
                "told ABORT",
                "told nothing",
                "coordinators changed",
                "replicas with an uncompacted beginning",
                "ends refused: ABORTED",
                "ends refused: FENCED",
                "requests found written",
                "requests sent again")) {
            assertTrue(coverage.getOrDefault(what, 0) > 0, () -> "a simulation without " + what + " shows nothing");
        }
    }
}
