package io.weirlog.simulation;

import java.util.EnumSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.Stream;

/// The mistake of a run, and the topic that it strikes. See [SimMistakes].
record MistakePlan(Route route, Set<Trait> traits) {
    /// The way in which records leave the topic.
    enum Route {
        DELETED_TOPIC,
        DELETED_RECORDS,
        /// The queue goes on after a purge, and then the topic is deleted.
        PURGE_AND_DELETION,
        LOWERED_TIME,
        LOWERED_SIZE,
        /// The topic is created with `retention.ms=30`.
        SHORT_FROM_START,
        /// The topic loses the `compact` or `retention.queue` that kept its retention from its records.
        LIFTED_PROTECTION,
        TIMES_IN_SECONDS,
        SEEK,
        /// Somebody still needs the jobs that `retention.queue` has deleted.
        FINISHED_JOBS;

        boolean deletesTopic() {
            return this == DELETED_TOPIC || this == PURGE_AND_DELETION;
        }

        boolean needsRetentionLimit() {
            return this == LOWERED_TIME || this == LOWERED_SIZE || this == SHORT_FROM_START || this == TIMES_IN_SECONDS;
        }

        boolean deletesByAge() {
            return this == LIFTED_PROTECTION || (needsRetentionLimit() && this != LOWERED_SIZE);
        }
    }

    enum Trait {
        /// Each record is written to the topic and to its neighbour, in one transaction.
        TRANSACTIONS(35),
        QUEUE(40),
        /// The topic has a queue, and `retention.queue`.
        RETAINING(25),
        COMPACTED(25),
        /// The topic gets `compact` and `retention.queue` during the run, not at its creation.
        SWITCHED(60),
        ARCHIVED(0),
        /// The disks have little room during the restore: see [SimSmallDisks].
        SMALL_DISKS(30),
        /// A lack of room evicts the entry's first records before the restore.
        SHORTAGE(15),
        /// The operator empties the neighbour's trash before the mistake.
        ERASURE(15),
        RENAMED(20),
        /// A broker is away during the first restore.
        ABSENCE(25);

        private final int percent;

        Trait(int percent) {
            this.percent = percent;
        }
    }

    /// @param text the name of a route, and those of traits
    static MistakePlan parse(String text) {
        var words = List.of(text.split(" +", -1));
        var traits = EnumSet.noneOf(Trait.class);
        words.stream().skip(1).map(Trait::valueOf).forEach(traits::add);
        return new MistakePlan(Route.valueOf(words.getFirst()), traits);
    }

    /// Draws a mistake that deletes something. The topic has at least the traits of the run's workloads.
    static MistakePlan draw(Random random, Set<Ingredient> ingredients) {
        while (true) {
            var route = random.nextInt(5) == 0
                    ? Route.DELETED_TOPIC
                    : Route.values()[random.nextInt(Route.values().length)];
            var traits = EnumSet.noneOf(Trait.class);
            Stream.of(Trait.values())
                    .filter(trait -> random.nextInt(100) < trait.percent || follows(trait, ingredients))
                    .forEach(traits::add);
            if (route == Route.SEEK || route == Route.FINISHED_JOBS) {
                traits.add(Trait.RETAINING);
            }
            // An archived topic can neither begin nor end its compaction.
            var isFixed = traits.contains(Trait.ARCHIVED) && traits.contains(Trait.COMPACTED);
            if (route == Route.LIFTED_PROTECTION || isFixed) {
                traits.remove(Trait.SWITCHED);
            }
            if (route == Route.LIFTED_PROTECTION && isFixed) {
                traits.remove(Trait.COMPACTED);
            }
            // A move is a write that may take the room of the trash.
            if (traits.contains(Trait.SHORTAGE)
                    || ingredients.contains(Operation.BALANCING)
                    || ingredients.contains(Operation.DISK_MOVES)) {
                traits.remove(Trait.SMALL_DISKS);
            }
            var plan = new MistakePlan(route, traits);
            if (!plan.isHarmless() && !plan.mayLeaveTrashEmpty()) {
                return plan;
            }
        }
    }

    private static boolean follows(Trait trait, Set<Ingredient> ingredients) {
        return (trait == Trait.TRANSACTIONS && ingredients.contains(Workload.TRANSACTIONS))
                || (trait == Trait.QUEUE && ingredients.contains(Workload.QUEUES))
                || (trait == Trait.COMPACTED && ingredients.contains(Workload.COMPACTION))
                || (trait == Trait.ARCHIVED && ingredients.contains(Workload.ARCHIVE));
    }

    /// Whether something keeps the mistake from deleting records.
    boolean isHarmless() {
        return (route.needsRetentionLimit() && has(Trait.RETAINING))
                || route == Route.TIMES_IN_SECONDS
                || (route == Route.LIFTED_PROTECTION && !has(Trait.RETAINING) && !has(Trait.COMPACTED));
    }

    /// A checkpoint precedes each deletion of archived records, so the trash does not keep them.
    private boolean mayLeaveTrashEmpty() {
        return has(Trait.ARCHIVED) && (route == Route.DELETED_RECORDS || route == Route.PURGE_AND_DELETION);
    }

    boolean has(Trait trait) {
        return traits.contains(trait);
    }

    boolean hasQueue() {
        return has(Trait.QUEUE) || has(Trait.RETAINING);
    }

    boolean hasNeighbour() {
        return has(Trait.TRANSACTIONS) || has(Trait.SMALL_DISKS) || has(Trait.ERASURE);
    }
}
