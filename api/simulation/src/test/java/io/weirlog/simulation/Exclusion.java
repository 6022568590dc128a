package io.weirlog.simulation;

import java.util.Collections;
import java.util.EnumSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/// Keeps each ingredient of one set out of the runs that have an ingredient of the other.
record Exclusion(String name, Set<? extends Ingredient> these, Set<? extends Ingredient> those, String reason) {

    static final List<Exclusion> ALL = List.of(
            new Exclusion(
                    "one good copy",
                    EnumSet.of(Fault.BATCH_BITS),
                    EnumSet.of(
                            Fault.UNCLEAN_ELECTION, Fault.FAILING_DISK, Fault.DAMAGED_TAIL, Fault.DIRECTORY_LEFT_OUT),
                    "a repair needs a good copy, which these may take at a moment that no guard can foresee"),
            new Exclusion(
                    "one loss",
                    Fault.LOSSES,
                    EnumSet.of(Fault.DAMAGED_TAIL, Fault.LOSSES.toArray(Fault[]::new)),
                    "a second loss of synced records may take their last copy"),
            new Exclusion(
                    "short log leads",
                    Fault.LOSSES,
                    Set.of(Fault.UNCLEAN_ELECTION),
                    "a topic that allows unclean elections lets a short log lead without an election (R12)"),
            new Exclusion(
                    "compacted start",
                    Set.of(Workload.COMPACTION),
                    Set.of(Operation.RECORD_DELETIONS),
                    "brokers refuse to delete records of a compacted topic"),
            new Exclusion(
                    "founded trash",
                    Set.of(Workload.MISTAKES),
                    Set.of(Operation.RISING_LEVEL),
                    "the trash may be off until the level is raised"),
            new Exclusion(
                    "trash is no backup",
                    Set.of(Workload.MISTAKES),
                    union(
                            Fault.ROLLBACKS,
                            Fault.WIPE,
                            Fault.LAST_WIPE,
                            Fault.OLDER_DISK,
                            Fault.DIRECTORY_LEFT_OUT,
                            Fault.FAILING_DISK,
                            Fault.FULL_DISK),
                    "nothing replicates the trash, so it goes with a lost, failing or full disk, or with its metadata"),
            new Exclusion(
                    "ordinary expiry",
                    Set.of(Workload.MISTAKES),
                    Set.of(Fault.CLOCK_STEP),
                    "a clock that is days ahead expires records by their ordinary retention, without the trash"),
            new Exclusion(
                    "short undo",
                    Set.of(Workload.MISTAKES),
                    union(
                            Set.of(),
                            Workload.SCHEMAS,
                            Workload.SERVICE_CLIENTS,
                            Operation.CLUSTER_RESTORE,
                            Variation.BROKEN_LINKS,
                            Variation.RACKS,
                            Variation.STUCK_CONNECTIONS),
                    "these prolong a run and put nothing into the trash, and the undo needs many runs"),
            new Exclusion(
                    "one rollback",
                    Set.of(Fault.FORCE_SINGLE),
                    Set.of(Fault.OLDER_NODES),
                    "the model of the quorum keeps one lost history"),
            new Exclusion(
                    "loss beside a rollback",
                    Fault.ROLLBACKS,
                    union(Fault.LOSSES, Fault.WIPE, Fault.DAMAGED_TAIL, Fault.BATCH_BITS),
                    "a rollback forgets which replicas are complete, so a recovery may rightly choose a log with a loss"),
            new Exclusion(
                    "third history",
                    Set.of(Fault.OLDER_NODES),
                    Set.of(Fault.UNCLEAN_ELECTION),
                    "an unclean election may give up acknowledged records (R12), and two histories promise only those (M6)"),
            new Exclusion(
                    "two histories",
                    Set.of(Fault.OLDER_NODES),
                    EnumSet.range(Workload.SERVICE_CLIENTS, Workload.SCHEMAS),
                    "their oracles know one history, and the main topic's follows two only in a log without gaps"));

    /// It is computed once, because [BugSeeds] draws many plans.
    private static final Map<Ingredient, List<Ingredient>> EXCLUDED =
            Ingredient.all().stream().collect(Collectors.toMap(each -> each, Exclusion::excludedBy));

    private static Set<Ingredient> union(Set<Fault> faults, Ingredient... more) {
        var all = new LinkedHashSet<Ingredient>(faults);
        all.addAll(List.of(more));
        return all;
    }

    static boolean separates(Ingredient one, Ingredient other) {
        return (one instanceof MirrorTrait) != (other instanceof MirrorTrait)
                || ALL.stream().anyMatch(each -> each.names(one, other) || each.names(other, one));
    }

    static void addIfItFits(Set<Ingredient> drawn, Ingredient candidate) {
        if (Collections.disjoint(drawn, EXCLUDED.getOrDefault(candidate, List.of()))) {
            drawn.add(candidate);
        }
    }

    static List<Ingredient> excludedBy(Ingredient one) {
        return Ingredient.all().stream().filter(other -> separates(one, other)).toList();
    }

    private boolean names(Ingredient one, Ingredient other) {
        return these.contains(one) && those.contains(other);
    }
}
