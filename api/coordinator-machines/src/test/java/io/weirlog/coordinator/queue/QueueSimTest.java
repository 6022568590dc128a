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
    private static final int SINGLE_KICK_SEEDS = Integer.getInteger("weirlog.queues.seeds", 1500);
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

    @Test
    void invariantsHoldAndAllJobsFinish() {
        run(QUICK_SEEDS, false);
    }

    @Test
    @Tag("long")
    void invariantsHoldAndAllJobsFinishWithAllSeeds() {
        run(SEEDS, false);
    }

    @Test
    void singleKicksLoseAndRepeatNoLetter() {
        run(QUICK_SEEDS, true);
    }

    @Test
    @Tag("long")
    void singleKicksLoseAndRepeatNoLetterWithAllSeeds() {
        run(SINGLE_KICK_SEEDS, true);
    }

    @Test
    void aSeedRepeatsItsRun() {
        for (long seed = 1; seed <= 5; seed++) {
            assertEquals(
                    new QueueSim(seed, Optional.empty(), false).run(),
                    new QueueSim(seed, Optional.empty(), false).run());
        }
    }

    private static void run(int seeds, boolean kicksAlone) {
        var only = Long.getLong("weirlog.queues.seed");
        if (only != null) {
            System.out.println(new QueueSim(only, Optional.empty(), true, kicksAlone).run());
            return;
        }
        var failures = new ArrayList<String>();
        var coverage = new TreeMap<String, Long>();
        for (long seed : Seeds.first(seeds).toArray()) {
            if (failures.size() == FAILURES_MAX) {
                break;
            }
            try {
                new QueueSim(seed, Optional.empty(), false, kicksAlone)
                        .run()
                        .counts()
                        .forEach((what, times) -> coverage.merge(what, times, Long::sum));
            } catch (RuntimeException e) {
                failures.add("%nseed %d: %.600s".formatted(seed, e));
            }
            if (seed % PROGRESS_SEEDS == 0) {
                System.out.println("up to seed " + seed + ", failures: " + failures);
            }
        }
        System.out.println(seeds + " seeds: " + coverage);
        assertEquals(List.of(), failures);
        var covered = kicksAlone ? List.of("letters opened ahead") : COVERED;
        covered.forEach(what -> assertTrue(coverage.containsKey(what), () -> "no seed had " + what));
    }
}
