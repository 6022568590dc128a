package io.weirlog.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.weirlog.replication.core.Bug;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Puts each known bug back, and searches for a seed that fails with it and passes without it. [BugSeeds] chooses
/// the seeds to try.
///
/// `-Dweirlog.bugs.from=1000000` searches other seeds, and `-Dweirlog.bugs.only=A,B` chooses bugs.
@Tag("long")
class BugBankTest {
    private static final long FROM = Long.getLong("weirlog.bugs.from", 1);
    private static final int SEEDS_MAX = Integer.getInteger("weirlog.bugs.seeds", 400);
    private static final long SECOND_RANGE = 1_000_000;
    private static final int THREADS =
            Integer.getInteger("weirlog.bugs.threads", Runtime.getRuntime().availableProcessors());

    /// Several bugs are often found by the same seed.
    private final Set<Run> soundRuns = ConcurrentHashMap.newKeySet();

    private record Run(long seed, boolean isVaried, boolean isOfMirror) {
        Optional<Throwable> failure(Optional<Bug> bug) {
            return (isOfMirror ? SimRun.patchedMirror(seed, bug) : SimRun.patched(seed, isVaried, bug)).failure();
        }
    }

    @Test
    void theSwarmFindsEveryKnownBug() {
        var only = System.getProperty("weirlog.bugs.only", "");
        var bugs = only.isEmpty()
                // Simulated jobs are small, so only the chaos suite finds the bug of large ones.
                ? Stream.of(Bug.values()).filter(bug -> bug != Bug.LARGE_JOB_STAYS_DYING)
                : Stream.of(only.split(",")).map(Bug::valueOf);
        var searches = new EnumMap<Bug, CompletableFuture<OptionalInt>>(Bug.class);
        try (var threads = Executors.newFixedThreadPool(THREADS)) {
            BugSeeds.choose(bugs.toList(), FROM, SEEDS_MAX)
                    .forEach((bug, chosen) ->
                            searches.put(bug, CompletableFuture.supplyAsync(() -> searchTwice(bug, chosen), threads)));
        }
        var seeds = new ArrayList<Integer>();
        var missed = new ArrayList<Bug>();
        searches.forEach((bug, search) -> search.join().ifPresentOrElse(seeds::add, () -> missed.add(bug)));
        Collections.sort(seeds);
        if (!seeds.isEmpty()) {
            System.out.printf(
                    "%d of %d bugs found; seeds run for one: median %d, largest %d%n",
                    seeds.size(), searches.size(), seeds.get(seeds.size() / 2), seeds.getLast());
        }
        assertEquals(List.of(), missed, "bugs that twice " + SEEDS_MAX + " seeds did not find");
    }

    /// A change of the product shifts all schedules, and one range of seeds can then miss a rare bug.
    private OptionalInt searchTwice(Bug bug, List<Long> seeds) {
        var tried = search(bug, seeds);
        if (tried.isPresent()) {
            return tried;
        }
        var others =
                BugSeeds.choose(List.of(bug), FROM + SECOND_RANGE, SEEDS_MAX).getOrDefault(bug, List.of());
        return search(bug, others).stream().map(more -> seeds.size() + more).findAny();
    }

    /// Returns how many seeds it ran to find the bug.
    private OptionalInt search(Bug bug, List<Long> seeds) {
        for (var tried = 1; tried <= seeds.size(); tried++) {
            long seed = seeds.get(tried - 1);
            var run = new Run(seed, BugSeeds.isVaried(bug), MirrorBugs.of(bug).isPresent());
            var failure = run.failure(Optional.of(bug)).filter(found -> isOfItsOracle(bug, found));
            if (failure.isEmpty() || !passesWithoutBug(run)) {
                continue;
            }
            if (failure.get() instanceof AssertionError found) {
                System.out.printf("%s: found after %d seeds, by seed %d: %s%n", bug, tried, seed, found.getMessage());
                return OptionalInt.of(tried);
            } else {
                throw new IllegalStateException(bug + " breaks the simulator in seed " + seed, failure.get());
            }
        }
        System.out.println(bug + ": not found in " + seeds.size() + " seeds");
        return OptionalInt.empty();
    }

    /// A bug of the mirror may break several invariants, and shall show that the oracle of its own one works.
    private static boolean isOfItsOracle(Bug bug, Throwable failure) {
        return !(failure instanceof AssertionError)
                || MirrorBugs.of(bug).stream()
                        .allMatch(known -> String.valueOf(failure.getMessage()).startsWith(known.invariant()));
    }

    private boolean passesWithoutBug(Run run) {
        if (soundRuns.contains(run)) {
            return true;
        }
        var failure = run.failure(Optional.empty());
        failure.ifPresentOrElse(
                cause -> System.out.println("seed " + run.seed() + " fails without a bug: " + cause),
                () -> soundRuns.add(run));
        return failure.isEmpty();
    }
}
