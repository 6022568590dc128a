package io.weirlog.coordinator.queue;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.coordinator.Seeds;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Runs `-Dweirlog.queues.seeds=N` seeds. `-Dweirlog.queues.seed=S` runs one, and prints its steps.
class QueueSimTest {
    private static final int SEEDS = Integer.getInteger("weirlog.queues.seeds", 5000);
    private static final int QUICK_SEEDS = 100;
    private static final int VARIANT_SEEDS = Integer.getInteger("weirlog.queues.seeds", 1500);
    private static final int FAILURES_MAX = 10;
    private static final int PROGRESS_SEEDS = 2500;
    private static final List<String> COVERED = List.of(
            "SETTLED",
            "ALREADY_SETTLED",
            "PENDING",
            "STALE",
            "STALE_RECEIPT",
            "TRANSACTION_ENDED",
            "COORDINATOR_LOADING",
            "full: OPEN_RECORDS",
            "full: MEMORY",
            "leases repeated",
            "retries parked",
            "blocked jobs parked",
            "suspects leased",
            "DropJob",
            "RetryAll",
            "takes withdrawn",
            "reads of withdrawn takes failed",
            "workers vanished",
            "streams resumed",
            "results written",
            "dead letters written",
            "letters kicked",
            "letters redriven",
            "truncations found",
            "tails lost",
            "crashes within a change");

    private enum Mode {
        PLAIN,
        SINGLE_KICKS,
        LEASES_AHEAD;

        QueueSim.Result run(long seed, boolean prints) {
            var sim = new QueueSim(seed, Optional.empty(), prints, this == SINGLE_KICKS);
            sim.leasesAhead = this == LEASES_AHEAD;
            return sim.run();
        }
    }

    @Test
    void invariantsHoldAndAllJobsFinish() {
        run(QUICK_SEEDS, Mode.PLAIN);
    }

    @Test
    @Tag("long")
    void invariantsHoldAndAllJobsFinishWithAllSeeds() {
        run(SEEDS, Mode.PLAIN);
    }

    @Test
    void singleKicksLoseAndRepeatNoLetter() {
        run(QUICK_SEEDS, Mode.SINGLE_KICKS);
    }

    @Test
    @Tag("long")
    void singleKicksLoseAndRepeatNoLetterWithAllSeeds() {
        run(VARIANT_SEEDS, Mode.SINGLE_KICKS);
    }

    @Test
    void leasesAheadCountOnlyWhatWorkersReport() {
        run(QUICK_SEEDS, Mode.LEASES_AHEAD);
    }

    @Test
    @Tag("long")
    void leasesAheadCountOnlyWhatWorkersReportWithAllSeeds() {
        run(VARIANT_SEEDS, Mode.LEASES_AHEAD);
    }

    @Test
    void aSeedRepeatsItsRun() {
        for (long seed = 1; seed <= 5; seed++) {
            assertEquals(
                    new QueueSim(seed, Optional.empty(), false).run(),
                    new QueueSim(seed, Optional.empty(), false).run());
        }
    }

    private static void run(int seeds, Mode mode) {
        var only = Long.getLong("weirlog.queues.seed");
        if (only != null) {
            System.out.println(mode.run(only, true));
            return;
        }
        var failures = new ArrayList<String>();
        var coverage = new TreeMap<String, Long>();
        for (long seed : Seeds.first(seeds).toArray()) {
            if (failures.size() == FAILURES_MAX) {
                break;
            }
            try {
                mode.run(seed, false).counts().forEach((what, times) -> coverage.merge(what, times, Long::sum));
            } catch (RuntimeException e) {
                failures.add("%nseed %d: %.600s".formatted(seed, e));
            }
            if (seed % PROGRESS_SEEDS == 0) {
                System.out.println("up to seed " + seed + ", failures: " + failures);
            }
        }
        System.out.println(seeds + " seeds: " + coverage);
        assertEquals(List.of(), failures);
        var covered = switch (mode) {
            case PLAIN -> COVERED;
            case SINGLE_KICKS -> List.of("letters opened ahead");
            case LEASES_AHEAD -> List.of("leased ahead", "expired ahead", "leases repeated", "suspects leased");
        };
        covered.forEach(what -> assertTrue(coverage.containsKey(what), () -> "no seed had " + what));
    }
}
