package io.weirlog.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongFunction;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/// A sweep passes only if its seeds ran, passed, and brought all permitted pairs together.
class SweepTest {
    private static final SimRun PASSED = new SimRun(Map.of(), Optional.empty());

    private final ByteArrayOutputStream printed = new ByteArrayOutputStream();
    private final PrintStream out = new PrintStream(printed, true, StandardCharsets.UTF_8);
    private Duration hang = Duration.ofMinutes(1);
    private Set<Ingredient> with = Set.of();
    private List<Long> also = List.of();

    private boolean sweep(long seeds, LongFunction<SimRun> simulator) throws InterruptedException {
        return new Sweep(new Sweep.Limits(5, seeds, Duration.ofHours(1), 10, 1, hang, with, also), simulator, out)
                .run();
    }

    private void assertPrinted(String part, String lastLine) {
        var text = printed.toString(StandardCharsets.UTF_8);
        assertTrue(text.contains(part), text);
        assertEquals(lastLine, text.lines().toList().getLast());
    }

    @Test
    void aFailedSeedIsNamedWithItsCommand() throws InterruptedException {
        assertFalse(sweep(3, seed -> seed == 6 ? SimRun.failed(new AssertionError("lost")) : PASSED));
        assertPrinted("./check sim --seed 6): lost", "3 seeds");
    }

    @Test
    void aSweepCanKeepToOneIngredient() throws InterruptedException {
        with = Set.of(Workload.QUEUES);
        assertTrue(
                sweep(9, seed -> SimPlan.of(seed).has(Workload.QUEUES) ? PASSED : SimRun.failed(new AssertionError())));
        assertPrinted("0 failed", "9 seeds");
    }

    @Test
    void keptSeedsRunInAdditionToTheConsecutiveOnes() throws InterruptedException {
        also = List.of(900L, 70L);
        var ran = new ArrayList<Long>();
        assertTrue(sweep(2, seed -> {
            ran.add(seed);
            return PASSED;
        }));
        assertEquals(List.of(900L, 70L, 5L, 6L), ran);
    }

    @Test
    void theKeptSeedsOfTheGateCanBeRead() throws InterruptedException {
        assertEquals(1, Sweeps.run(out, "--also", "../../.ci/failed-seeds", "--minutes", "0"));
        assertPrinted("0 failed", "0 seeds");
    }

    @Test
    void eachSubjectHasATwentiethOfTheSeedsAndKeepsItsIngredient() {
        var seeds = new EnumMap<Subject, Integer>(Subject.class);
        for (var seed = 0; seed < 20_000; seed++) {
            var subject = Subject.of(seed);
            assertFalse(
                    Collections.disjoint(Subject.ingredientsOf(seed), subject.ingredients),
                    "seed " + seed + " of " + subject);
            seeds.merge(subject, 1, Integer::sum);
        }
        for (var subject : Subject.values()) {
            assertTrue(seeds.getOrDefault(subject, 0) >= 1_000, seeds.toString());
        }
    }

    @Test
    void aSeedThatHangsFails() throws InterruptedException {
        hang = Duration.ofMillis(100);
        var end = new CompletableFuture<SimRun>();
        assertFalse(sweep(3, _ -> end.join()));
        end.complete(PASSED);
        assertPrinted("the run hangs", "1 seeds");
    }

    @Test
    void aSweepWithoutASeedFails() throws InterruptedException {
        assertEquals(1, Sweeps.run(out, "--minutes", "0"));
        assertPrinted("0 failed", "0 seeds");
    }

    @Test
    void wrongOptionsAreRefused() throws InterruptedException {
        assertEquals(2, Sweeps.run(out, "--sedes", "1"));
        assertEquals(2, Sweeps.run(out, "--seeds", "many"));
        assertEquals(2, Sweeps.run(out, "--with", "SALT"));
        assertEquals(2, Sweeps.run(out, "--also", "no-such-file"));
        assertEquals(2, Sweeps.run(out, "--also", "pom.xml"));
        assertEquals(2, Sweeps.run(out, "--with", "COMPACTION,RECORD_DELETIONS"));
        assertEquals(2, Sweeps.run(out, "--with", "MIRROR,KILL"));
        assertEquals(2, Sweeps.run(out, "--seeds"));
    }

    @Test
    void onlyALongSweepFailsForAHole() throws InterruptedException {
        LongFunction<SimRun> apart = seed -> seed > 6 ? PASSED : allBut(seed == 5 ? Workload.GROUPS : Fault.KILL);
        assertTrue(sweep(2, apart));
        assertFalse(sweep(Sweep.SEEDS_WITHOUT_HOLES, apart));
        assertPrinted("never met: GROUPS with KILL", Sweep.SEEDS_WITHOUT_HOLES + " seeds");
    }

    private static SimRun allBut(Ingredient absent) {
        return new SimRun(
                Ingredient.all().stream()
                        .filter(each -> !each.equals(absent))
                        .collect(Collectors.toMap(Ingredient::name, _ -> 1L)),
                Optional.empty());
    }

    @Test
    void seedsDrawEveryPermittedPair() {
        var pairs = new Pairs();
        for (var seed = 0; seed < 3_000; seed++) {
            pairs.add(SimPlan.of(seed).ingredients().stream()
                    .map(Ingredient::name)
                    .collect(Collectors.toSet()));
        }
        assertEquals(List.of(), pairs.holes());
    }
}
