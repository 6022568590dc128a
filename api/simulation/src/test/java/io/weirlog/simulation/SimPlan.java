package io.weirlog.simulation;

import io.weirlog.common.Durability;
import io.weirlog.metadata.core.TopicConfigs;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// The choices of a seed: the cluster, its ingredients and its pace. Each run has only some of the ingredients, so that
/// none hides another (swarm testing).
///
/// @param partitions of the main topic, at the start
/// @param isLong whether faults go on for 10 to 20 s instead of about 4 s, and each lasts three times as long
/// @param calmMicros the time at which faults and operations end
record SimPlan(
        Set<Ingredient> ingredients,
        int nodes,
        int partitions,
        int replicas,
        int inSyncMin,
        Durability durability,
        boolean isLong,
        long faultEveryMicros,
        long calmMicros,
        long sessionMillis,
        long lagMillis,
        int syncMicros,
        int appendEveryMicros,
        int inFlightMax,
        boolean throttlesMoves,
        Optional<Ambush> ambush,
        Optional<ArchivePlan> archive,
        Optional<MistakePlan> mistake) {
    static final int PARTITIONS_MAX = 3;
    /// A queue needs six partitions at once. Most faults begin this much later in its runs, so that they meet a
    /// backlog. A mistake needs as long to fill its topic.
    static final long QUEUE_HEAD_START_MICROS = 700_000;
    /// A demotion needs both ends of a link in service for 2.5 s. Most faults begin this much later in runs with broken
    /// links, so that they meet a demoted broker.
    static final long LINKS_HEAD_START_MICROS = 3_000_000;

    /// The chances for each density of faults. They are computed once, because [BugSeeds] draws many plans.
    private static final List<List<Chance>> CHANCES = IntStream.range(8, 36)
            .mapToObj(faultPercent -> Ingredient.all().stream()
                    .filter(each -> !(each instanceof Variation))
                    .map(each -> new Chance(each, percent(each, faultPercent), Exclusion.excludedBy(each)))
                    .toList())
            .toList();

    private static final List<Ingredient> EXCLUDED_BY_MISTAKES = Exclusion.excludedBy(Variation.MISTAKES);

    private record Chance(Ingredient ingredient, int percent, List<Ingredient> excluded) {}

    static SimPlan of(long seed) {
        return unvaried(seed).varied(seed);
    }

    /// Returns the plan of a seed without its [Variation]s.
    static SimPlan unvaried(long seed) {
        var random = randomOf(seed);
        return of(random, draw(random, List.of()));
    }

    /// Returns a plan without faults, in which this mistake is made and undone.
    ///
    /// @param defaults the variations of the run
    static SimPlan of(long seed, MistakePlan mistake, Set<Variation> defaults) {
        var ingredients = new LinkedHashSet<Ingredient>(List.of(Workload.PLAIN_WRITES, Variation.MISTAKES));
        ingredients.addAll(defaults);
        if (mistake.has(MistakePlan.Trait.ARCHIVED)) {
            ingredients.add(Workload.ARCHIVE);
        }
        return of(randomOf(seed), ingredients).with(ingredients, Optional.of(mistake));
    }

    /// The first numbers of neighbouring seeds are related.
    private static Random randomOf(long seed) {
        return new Random(new SplittableRandom(seed).nextLong());
    }

    /// A run with a mistake is short and has slow writers. It syncs its records, so no power failure excuses a loss.
    private static SimPlan of(Random random, Set<Ingredient> ingredients) {
        var undoes = ingredients.contains(Variation.MISTAKES);
        var isLong = random.nextInt(10) == 0 && !undoes;
        var pace = isLong ? 3 : 1;
        var nodes = random.nextInt(4) == 0 ? 4 + random.nextInt(2) : 3;
        var rollsBack = !Collections.disjoint(ingredients, Fault.ROLLBACKS);
        var headStartMicros = ingredients.contains(Workload.QUEUES) || undoes ? QUEUE_HEAD_START_MICROS : 0;
        return new SimPlan(
                ingredients,
                nodes,
                random.nextInt(5) == 0 ? 2 : 1,
                2 + random.nextInt(nodes == 3 ? 2 : 3),
                1 + random.nextInt(2),
                random.nextInt(5) < 3 || rollsBack || undoes ? Durability.FSYNC : Durability.PAGE_CACHE,
                isLong,
                100_000L + random.nextInt(pace * 500_000),
                isLong
                        ? 10_000_000L + random.nextInt(10_000_000)
                        : (rollsBack ? 5_000_000L : 3_000_000L + headStartMicros)
                                + random.nextInt(undoes ? 500_000 : 2_000_000),
                400 + random.nextInt(pace * 500),
                300 + random.nextInt(pace * 600),
                200 + random.nextInt(3000),
                (undoes ? 150_000 : 20_000) + random.nextInt(200_000),
                random.nextInt(4) == 0 ? 2 + random.nextInt(4) : 1,
                random.nextInt(3) > 0,
                ingredients.contains(Fault.AMBUSHES) ? Optional.of(Ambush.draw(random, ingredients)) : Optional.empty(),
                ingredients.contains(Workload.ARCHIVE)
                        ? Optional.of(ArchivePlan.of(random, ingredients))
                        : Optional.empty(),
                Optional.empty());
    }

    /// Adds the variations of a seed to its unvaried plan.
    SimPlan varied(long seed) {
        if (!Variation.of(seed).contains(Variation.MISTAKES)) {
            return with(Variation.addTo(ingredients, seed), Optional.empty());
        }
        var random = randomOf(seed);
        var others = draw(random, EXCLUDED_BY_MISTAKES);
        others.add(Variation.MISTAKES);
        var all = Variation.addTo(others, seed);
        return of(random, others).with(all, Optional.of(MistakePlan.draw(random, all)));
    }

    private SimPlan with(Set<Ingredient> all, Optional<MistakePlan> chosen) {
        var hasDefaults = !Collections.disjoint(all, Variation.DEFAULTS);
        var defaultMin = all.contains(Variation.SAFE_DEFAULTS) && replicas >= 3 ? 2 : 1;
        return new SimPlan(
                all,
                nodes,
                partitions,
                replicas,
                hasDefaults ? defaultMin : inSyncMin,
                all.contains(Variation.BUILT_IN_DEFAULTS) ? Durability.FSYNC : durability,
                isLong,
                faultEveryMicros,
                calmMicros + (all.contains(Variation.BROKEN_LINKS) ? LINKS_HEAD_START_MICROS : 0),
                sessionMillis,
                lagMillis,
                syncMicros,
                appendEveryMicros,
                inFlightMax,
                throttlesMoves,
                ambush,
                archive,
                chosen);
    }

    /// The order is random, so that either side of an exclusion can win. A draw without a writer is repeated.
    private static Set<Ingredient> draw(Random random, List<Ingredient> excluded) {
        var candidates = new ArrayList<>(CHANCES.get(random.nextInt(CHANCES.size())));
        candidates.removeIf(
                candidate -> random.nextInt(100) >= candidate.percent() || excluded.contains(candidate.ingredient()));
        Collections.shuffle(candidates, random);
        // A rollback excludes so much that it would otherwise be drawn only with few other ingredients.
        candidates.sort(Comparator.comparing(each -> !Fault.ROLLBACKS.contains(each.ingredient())));
        var drawn = new LinkedHashSet<Ingredient>();
        for (var candidate : candidates) {
            if (Collections.disjoint(drawn, candidate.excluded())) {
                drawn.add(candidate.ingredient());
            }
        }
        return Stream.of(Workload.PLAIN_WRITES, Workload.IDEMPOTENT_WRITES, Workload.TRANSACTIONS)
                        .anyMatch(drawn::contains)
                ? drawn
                : draw(random, excluded);
    }

    /// Ingredients that often have no effect are drawn more often, and those that prolong a run less often.
    private static int percent(Ingredient ingredient, int faultPercent) {
        return switch (ingredient) {
            case Workload.PLAIN_WRITES, Workload.IDEMPOTENT_WRITES -> 70;
            case Operation.TOPIC_RESTORES -> 80;
            case Operation.CLUSTER_RESTORE -> 60;
            case Operation.BALANCING -> 35;
            case Fault.UNCLEAN_ELECTION, Fault.BATCH_BITS, Fault.FULL_DISK -> 35;
            case Fault.SLOW_DISK, Fault.OLDER_FOLDER, Fault.SHORT_SEGMENT, Fault.DAMAGED_TAIL -> faultPercent + 8;
            case Workload.QUEUES, Workload.SCHEMAS -> 20;
            case Workload _ -> 33;
            case Operation _ -> 25;
            case Fault fault when Fault.OF_STORE.contains(fault) -> 60;
            case Fault.AMBUSHES -> 35;
            case Fault.FORCE_SINGLE, Fault.OLDER_NODES -> 8;
            case Fault fault when Fault.LAST.contains(fault) -> 8;
            case Fault _ -> faultPercent;
            case Variation _ -> throw new IllegalArgumentException(ingredient + " is drawn elsewhere");
        };
    }

    /// Returns the plan of a later cluster of this run. It has no clients, and only faults that lose no record.
    SimPlan later(int brokers, long keepMillis) {
        var faults = new LinkedHashSet<>(ingredients);
        faults.removeIf(each -> each != Workload.SCHEMAS
                && !Fault.HARMLESS.contains(each)
                && !Fault.OF_STORE.contains(each)
                && !Variation.DEFAULTS.contains(each));
        return new SimPlan(
                faults,
                brokers,
                0,
                brokers,
                1,
                Durability.FSYNC,
                false,
                faultEveryMicros,
                0,
                sessionMillis,
                lagMillis,
                syncMicros,
                appendEveryMicros,
                1,
                false,
                Optional.empty(),
                archive.map(first -> first.later(keepMillis)),
                Optional.empty());
    }

    boolean has(Ingredient ingredient) {
        return ingredients.contains(ingredient);
    }

    boolean has(Ambush kind) {
        return ambush.orElse(null) == kind;
    }

    /// Returns those of the faults that this run has.
    List<Fault> among(Set<Fault> faults) {
        return faults.stream().filter(this::has).toList();
    }

    boolean hasAny(Set<? extends Ingredient> some) {
        return some.stream().anyMatch(this::has);
    }

    /// Whether the cluster has the safe defaults at some time.
    boolean becomesSafe() {
        return has(Variation.SAFE_DEFAULTS) || has(Variation.SAFE_SWITCH);
    }

    /// Returns the configs that say how a user's topic stores its records, unless the run leaves them to the defaults.
    ///
    /// @param minimum the `min.insync.replicas` of a run without defaults
    Map<String, String> storageConfigs(int minimum) {
        var configs = new HashMap<String, String>();
        if (!hasAny(Variation.DEFAULTS)) {
            configs.put(TopicConfigs.MIN_INSYNC_REPLICAS, Integer.toString(minimum));
        }
        if (!has(Variation.BUILT_IN_DEFAULTS)) {
            configs.put(TopicConfigs.DURABILITY, durability.configValue());
        }
        return configs;
    }

    /// Whether the store may deny that it has an object, or return it damaged.
    boolean storeLies() {
        return has(Fault.STORE_GARBLED) || has(Fault.STORE_HIDING);
    }

    boolean rollsBack() {
        return has(Fault.FORCE_SINGLE) || has(Fault.OLDER_NODES);
    }

    boolean compacted() {
        return has(Workload.COMPACTION);
    }

    boolean groups() {
        return has(Workload.GROUPS);
    }

    boolean transactions() {
        return has(Workload.TRANSACTIONS);
    }

    boolean unclean() {
        return has(Fault.UNCLEAN_ELECTION);
    }

    /// Shortens a duration of the long runs to the pace of this one.
    long scaled(long micros) {
        return isLong ? micros : micros / 3;
    }
}
