package io.weirlog.coordinator.group;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.coordinator.Seeds;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.LongFunction;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Runs groups under as many seeds as asked for, `-Dweirlog.groups.seeds=N`, from `-Dweirlog.seeds.first=F` on; a seed
/// that fails is printed, and fails again with `-Dweirlog.groups.seed=S`.
class GroupSimTest {
    private static final int SEEDS = Integer.getInteger("weirlog.groups.seeds", 2_500);
    private static final int QUICK_SEEDS = 100;
    /// Seeds that once failed. 5121 (G4): a group with a static member that kept its member id did not become stable.
    /// 20270102000147: a paused classic member read its assignment after its group was removed.
    private static final long[] FAILED_SEEDS = {5121, 20270102000147L};
    /// In these seeds a classic member names an old generation, which is too rare for a few other seeds to show.
    private static final long[] STALE_GENERATION_SEEDS = {147, 156};

    /// What became of one seed.
    private sealed interface Outcome {
        record AtRest(GroupSim.Result result) implements Outcome {}

        record Failed(String what) implements Outcome {}
    }

    @Test
    void promisesAreKeptAndGroupsComeToRest() {
        runGroups(withFailedSeeds(QUICK_SEEDS));
    }

    @Test
    @Tag("long")
    void promisesAreKeptAndGroupsComeToRestWithAllSeeds() {
        runGroups(Seeds.first(SEEDS));
    }

    private void runGroups(LongStream seeds) {
        run(
                seeds,
                GroupSim.Protocol.GRPC,
                List.of(
                        "commits acknowledged",
                        "silences stored",
                        "silences continued",
                        "offsets read",
                        "partitions taken",
                        "partitions taken from fenced members",
                        "members fenced",
                        "logs with an uncompacted beginning",
                        "offsets expired",
                        "offsets removed with their topic",
                        "groups at rest with members",
                        "refused: FENCED_MEMBER"));
    }

    /// Kafka's clients, whose leader assigns.
    @Test
    void classicGroupsComeToRest() {
        runClassicGroups(LongStream.concat(withFailedSeeds(QUICK_SEEDS / 5), LongStream.of(STALE_GENERATION_SEEDS)));
    }

    @Test
    @Tag("long")
    void classicGroupsComeToRestWithAllSeeds() {
        runClassicGroups(LongStream.concat(Seeds.first(SEEDS / 5), LongStream.of(STALE_GENERATION_SEEDS)));
    }

    private void runClassicGroups(LongStream seeds) {
        run(
                seeds,
                GroupSim.Protocol.CLASSIC,
                List.of(
                        "commits acknowledged",
                        "silences stored",
                        "silences continued",
                        "generations joined",
                        "assignments told",
                        "offsets expired",
                        "groups at rest with members",
                        "refused: REBALANCING",
                        "refused: UNKNOWN_MEMBER",
                        "refused: STALE_MEMBER_EPOCH",
                        "refused: FENCED_MEMBER"));
    }

    /// Kafka's clients, which restart with either protocol.
    @Test
    void mixedGroupsComeToRest() {
        runMixedGroups(Seeds.first(QUICK_SEEDS / 5));
    }

    @Test
    @Tag("long")
    void mixedGroupsComeToRestWithAllSeeds() {
        runMixedGroups(Seeds.first(SEEDS / 5));
    }

    private void runMixedGroups(LongStream seeds) {
        run(
                seeds,
                GroupSim.Protocol.MIXED,
                List.of(
                        "commits acknowledged",
                        "silences stored",
                        "silences continued",
                        "partitions taken",
                        "upgrades",
                        "downgrades",
                        "commits during a downgrade",
                        "mixed groups at rest",
                        "refused: UNRELEASED_INSTANCE"));
    }

    private static LongStream withFailedSeeds(int count) {
        return LongStream.concat(Seeds.first(count), LongStream.of(FAILED_SEEDS));
    }

    private static void run(LongStream seeds, GroupSim.Protocol protocol, List<String> mustHappen) {
        LongFunction<GroupSim> sims = seed -> sim(seed, protocol);
        var only = Long.getLong("weirlog.groups.seed");
        if (only != null) {
            sims.apply(only).run();
            return;
        }
        var started = System.nanoTime();
        var outcomes = seeds.parallel().mapToObj(seed -> outcome(seed, sims)).toList();
        var failures = outcomes.stream()
                .flatMap(outcome -> outcome instanceof Outcome.Failed(var what) ? Stream.of(what) : Stream.empty())
                .toList();
        var coverage = report(outcomes, (System.nanoTime() - started) / 1e9);
        assertEquals(List.of(), failures);
        for (var what : mustHappen) {
            assertTrue(coverage.getOrDefault(what, 0L) > 0, () -> "a simulation without " + what + " shows nothing");
        }
    }

    private static Outcome outcome(long seed, LongFunction<GroupSim> sims) {
        try {
            var result = sims.apply(seed).run();
            if (seed % 100 == 0) {
                assertEquals(result.traceHash(), sims.apply(seed).run().traceHash(), "the second run differs");
            }
            return new Outcome.AtRest(result);
        } catch (Exception | Error e) {
            return new Outcome.Failed("seed " + seed + ": " + e);
        }
    }

    private static GroupSim sim(long seed, GroupSim.Protocol protocol) {
        return new GroupSim(seed, new GroupSwitches(Optional.empty()), protocol);
    }

    private static Map<String, Long> report(List<Outcome> outcomes, double seconds) {
        var coverage = new TreeMap<String, Long>();
        var events = 0L;
        var virtualMillis = 0L;
        for (var outcome : outcomes) {
            if (outcome instanceof Outcome.AtRest(var result)) {
                events += result.events();
                virtualMillis += result.virtualMillis();
                result.coverage().forEach((what, times) -> coverage.merge(what, times, Long::sum));
            }
        }
        System.out.printf(
                "%d seeds, %.1f simulated hours, %d events in %.1f s%n",
                outcomes.size(), virtualMillis / 3.6e6, events, seconds);
        coverage.forEach((what, times) -> System.out.printf("%10d %s%n", times, what));
        return coverage;
    }
}
