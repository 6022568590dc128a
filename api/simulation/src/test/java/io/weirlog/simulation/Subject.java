package io.weirlog.simulation;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.EnumSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// The part of the product that a run aims at. A seed draws its subject first, and one of the subject's ingredients.
/// Other ingredients join only if they fit those before them, so no [Exclusion] can reduce a subject's share.
///
/// [#MIRROR] takes every twentieth seed. The other subjects divide the rest, so their shares add up to 100 %. A subject
/// that is new, or in which sweeps still find faults, gets a larger one.
@SuppressWarnings("ImmutableEnumChecker") // The lists are immutable.
enum Subject {
    REPLICATION(10, List.of(Fault.AMBUSHES)),
    ARCHIVE(18, List.of(Workload.ARCHIVE)),
    MISTAKES(14, List.of(Workload.MISTAKES)),
    QUEUES(8, List.of(Workload.QUEUES)),
    TRANSACTIONS(8, List.of(Workload.TRANSACTIONS)),
    GROUPS(6, List.of(Workload.GROUPS)),
    SCHEMAS(6, List.of(Workload.SCHEMAS)),
    DISKS(10, EnumSet.range(Fault.HANGS, Fault.OLDER_DISK)),
    OLDER_METADATA(14, Fault.ROLLBACKS),
    OPERATIONS(6, EnumSet.complementOf(EnumSet.of(Operation.TOPIC_RESTORES, Operation.CLUSTER_RESTORE))),
    /// Its runs have two clusters and their own ingredients: see [MirrorSim].
    MIRROR(0, List.of(MirrorTrait.MIRROR));

    static final int MIRROR_EVERY_SEEDS = 20;

    private static final long STREAM = 0x2545F4914F6CDD1DL;
    private static final Set<Workload> WRITERS =
            EnumSet.of(Workload.PLAIN_WRITES, Workload.IDEMPOTENT_WRITES, Workload.TRANSACTIONS);
    /// Each of these takes a random number, even if it has no chance. Later variations are left out, so that they
    /// change no other choice of a seed.
    private static final List<Ingredient> ALL =
            Ingredient.all().subList(0, Ingredient.all().indexOf(Variation.BROKEN_LINKS) + 1);
    /// The chances of all ingredients, for each density of faults. They are computed once, because [BugSeeds] draws
    /// many plans.
    private static final List<int[]> PERCENTS = IntStream.range(8, 36)
            .mapToObj(faultPercent -> ALL.stream()
                    .mapToInt(each -> percentBeside(each, faultPercent))
                    .toArray())
            .toList();

    final List<Ingredient> ingredients;
    private final int percent;

    Subject(int percent, Collection<? extends Ingredient> ingredients) {
        this.percent = percent;
        this.ingredients = List.copyOf(ingredients);
    }

    static Subject of(long seed) {
        return seed % MIRROR_EVERY_SEEDS == MIRROR_EVERY_SEEDS - 1 ? MIRROR : withOneCluster(seed);
    }

    /// Returns the ingredients that a sweep runs the seed with.
    static Set<? extends Ingredient> ingredientsOf(long seed) {
        return of(seed) == MIRROR ? MirrorTrait.of(seed) : SimPlan.of(seed).ingredients();
    }

    /// Every seed has such a subject too, so the mirror takes no seed from the search for a known bug.
    static Subject withOneCluster(long seed) {
        var left = new SplittableRandom(seed * STREAM).split().nextInt(100);
        for (var each : values()) {
            left -= each.percent;
            if (left < 0) {
                return each;
            }
        }
        throw new IllegalStateException("the shares of the subjects add up to less than 100 %");
    }

    /// Draws the ingredients of a run, except its [Variation]s. Those beside the subject's own come in a random order,
    /// so that either side of an exclusion can win. A draw without a writer is repeated.
    Set<Ingredient> draw(Random random) {
        var percents = PERCENTS.get(random.nextInt(PERCENTS.size()));
        var candidates = new ArrayList<Ingredient>();
        for (var i = 0; i < percents.length; i++) {
            if (random.nextInt(100) < percents[i]) {
                candidates.add(ALL.get(i));
            }
        }
        Collections.shuffle(candidates, random);
        candidates.addFirst(ingredients.get(random.nextInt(ingredients.size())));
        var drawn = new LinkedHashSet<Ingredient>();
        candidates.forEach(candidate -> Exclusion.addIfItFits(drawn, candidate));
        if (!drawn.contains(Workload.ARCHIVE)) {
            drawn.removeAll(Fault.OF_STORE);
            Stream.of(Operation.TOPIC_RESTORES, Operation.CLUSTER_RESTORE).forEach(drawn::remove);
        }
        return Collections.disjoint(drawn, WRITERS) ? draw(random) : drawn;
    }

    /// Returns the chance that an ingredient joins a subject. Ingredients that often have no effect are drawn more
    /// often, and those that prolong a run less often. Those that exclude many others come only as a subject.
    private static int percentBeside(Ingredient ingredient, int faultPercent) {
        return switch (ingredient) {
            case Workload.MISTAKES, Fault.FORCE_SINGLE, Fault.OLDER_NODES -> 0;
            case Workload.PLAIN_WRITES, Workload.IDEMPOTENT_WRITES -> 70;
            case Workload.QUEUES, Workload.SCHEMAS -> 12;
            case Workload.COMPACTION -> 33;
            case Workload _ -> 20;
            case Operation.TOPIC_RESTORES -> 80;
            case Operation.CLUSTER_RESTORE -> 60;
            case Operation.BALANCING -> 35;
            case Operation _ -> 25;
            case Fault.AMBUSHES, Fault.UNCLEAN_ELECTION, Fault.BATCH_BITS, Fault.FULL_DISK -> 35;
            case Fault.SLOW_DISK, Fault.OLDER_FOLDER, Fault.SHORT_SEGMENT, Fault.DAMAGED_TAIL -> faultPercent + 8;
            case Fault fault when Fault.OF_STORE.contains(fault) -> 60;
            case Fault fault when Fault.LAST.contains(fault) -> 8;
            case Fault _ -> faultPercent;
            case Variation _, MirrorTrait _ -> 0;
        };
    }
}
