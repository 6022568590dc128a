package io.weirlog.simulation;

import io.weirlog.common.Durability;
import io.weirlog.metadata.core.TopicConfigs;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;

/// The choices of a seed: the cluster, its ingredients and its pace. Each run has a [Subject] and only some of the
/// ingredients, so that none hides another (swarm testing).
///
/// @param partitions of the main topic, at the start
/// @param isLong whether faults go on for 10 to 20 s instead of about 4 s, and each lasts three times as long
/// @param calmMicros the time at which faults and operations end
/// @param tellsEveryEvent whether even a late listener of the metadata gets each event. Otherwise it often gets a
///     snapshot, which replaces any wrong state that it has derived from events.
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
        Optional<MistakePlan> mistake,
        boolean tellsEveryEvent) {
    static final int PARTITIONS_MAX = 3;
    /// A queue needs six partitions at once. Most faults begin this much later in its runs, so that they meet a
    /// backlog. A mistake needs as long to fill its topic.
    static final long QUEUE_HEAD_START_MICROS = 700_000;
    /// A demotion needs both ends of a link in service for 2.5 s. Most faults begin this much later in runs with broken
    /// links, so that they meet a demoted broker.
    static final long LINKS_HEAD_START_MICROS = 3_000_000;

    static SimPlan of(long seed) {
        return of(seed, true);
    }

    /// @param isVaried whether the plan has the seed's [Variation]s
    static SimPlan of(long seed, boolean isVaried) {
        var random = randomOf(seed);
        var ingredients = Subject.withOneCluster(seed).draw(random);
        return of(random, isVaried ? Variation.addTo(ingredients, seed) : ingredients, Optional.empty());
    }

    /// Returns a plan without faults, in which this mistake is made and undone.
    static SimPlan of(long seed, MistakePlan mistake) {
        var ingredients = new LinkedHashSet<Ingredient>(
                List.of(Workload.PLAIN_WRITES, Workload.MISTAKES, Variation.BUILT_IN_DEFAULTS));
        if (mistake.has(MistakePlan.Trait.ARCHIVED)) {
            ingredients.add(Workload.ARCHIVE);
        }
        return of(randomOf(seed), ingredients, Optional.of(mistake));
    }

    /// The first numbers of neighbouring seeds are related.
    private static Random randomOf(long seed) {
        return new Random(new SplittableRandom(seed).nextLong());
    }

    /// A run with a mistake is short and has slow writers. It syncs its records, so no power failure excuses a loss.
    private static SimPlan of(Random random, Set<Ingredient> ingredients, Optional<MistakePlan> mistake) {
        var undoes = ingredients.contains(Workload.MISTAKES);
        var isLong = random.nextInt(10) == 0 && !undoes;
        var pace = isLong ? 3 : 1;
        var nodes = random.nextInt(4) == 0 ? 4 + random.nextInt(2) : 3;
        var rollsBack = !Collections.disjoint(ingredients, Fault.ROLLBACKS);
        var headStartMicros = ingredients.contains(Workload.QUEUES) || undoes ? QUEUE_HEAD_START_MICROS : 0;
        var linksMicros = Collections.disjoint(ingredients, Variation.LINKS) ? 0 : LINKS_HEAD_START_MICROS;
        var partitions = random.nextInt(5) == 0 ? 2 : 1;
        var replicas = 2 + random.nextInt(nodes == 3 ? 2 : 3);
        var inSyncMin = 1 + random.nextInt(2);
        var defaultMin = !ingredients.contains(Operation.RISING_LEVEL) && replicas >= 3 ? 2 : 1;
        var syncs = random.nextInt(5) < 3 || rollsBack || undoes;
        return new SimPlan(
                ingredients,
                ingredients.contains(Variation.RACKS) ? SimRackFaults.NODES : nodes,
                partitions,
                replicas,
                ingredients.contains(Variation.BUILT_IN_DEFAULTS) ? defaultMin : inSyncMin,
                syncs ? Durability.FSYNC : Durability.PAGE_CACHE,
                isLong,
                100_000L + random.nextInt(pace * 500_000),
                linksMicros
                        + (isLong
                                ? 10_000_000L + random.nextInt(10_000_000)
                                : (rollsBack ? 5_000_000L : 3_000_000L + headStartMicros)
                                        + random.nextInt(undoes ? 500_000 : 2_000_000)),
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
                undoes ? mistake.or(() -> Optional.of(MistakePlan.draw(random, ingredients))) : Optional.empty(),
                random.nextInt(4) == 0);
    }

    /// Returns the plan of a later cluster of this run. It has no clients, and only faults that lose no record.
    SimPlan later(int brokers, long keepMillis) {
        var faults = new LinkedHashSet<>(ingredients);
        faults.removeIf(each -> each != Workload.SCHEMAS
                && !Fault.HARMLESS.contains(each)
                && !Fault.OF_STORE.contains(each)
                && each != Variation.BUILT_IN_DEFAULTS);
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
                Optional.empty(),
                tellsEveryEvent);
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

    /// Returns the configs that say how a user's topic stores its records.
    ///
    /// @param minimum the `min.insync.replicas` of a run without defaults
    Map<String, String> storageConfigs(int minimum) {
        var configs = new HashMap<String, String>();
        configs.put(TopicConfigs.DURABILITY, durability.configValue());
        if (!has(Variation.BUILT_IN_DEFAULTS)) {
            configs.put(TopicConfigs.MIN_INSYNC_REPLICAS, Integer.toString(minimum));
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
