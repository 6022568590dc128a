package io.weirlog.simulation;

import java.util.ArrayList;
import java.util.List;

/// A workload, an operation, a fault or a variation. See [Subject] for how a seed draws them.
sealed interface Ingredient permits Workload, Operation, Fault, Variation, MirrorTrait {
    String name();

    /// Returns those of the runs with one cluster.
    static List<Ingredient> all() {
        var all = new ArrayList<Ingredient>(List.of(Workload.values()));
        all.addAll(List.of(Operation.values()));
        all.addAll(List.of(Fault.values()));
        all.addAll(List.of(Variation.values()));
        return all;
    }
}
