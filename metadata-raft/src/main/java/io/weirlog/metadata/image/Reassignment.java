package io.weirlog.metadata.image;

import io.weirlog.common.BrokerId;
import io.weirlog.common.Invariant;
import java.util.List;
import java.util.stream.Stream;

/// A partition reassignment in progress (KIP-455). The new replicas fetch the log like any follower. Once all of
/// `target` are in sync, the other replicas are removed.
///
/// @param original the replicas before the reassignment, which a cancellation restores; preferred leader first
/// @param target the replicas after it, preferred leader first
public record Reassignment(List<BrokerId> original, List<BrokerId> target) {
    public Reassignment {
        original = List.copyOf(original);
        target = List.copyOf(target);
        Invariant.check(!original.isEmpty() && BrokerLists.distinct(original), "original replicas %s", original);
        Invariant.check(!target.isEmpty() && BrokerLists.distinct(target), "target replicas %s", target);
    }

    public List<BrokerId> adding() {
        return target.stream().filter(replica -> !original.contains(replica)).toList();
    }

    public List<BrokerId> removing() {
        return original.stream().filter(replica -> !target.contains(replica)).toList();
    }

    /// Returns the replicas during the reassignment: the original ones, then those being added.
    public List<BrokerId> all() {
        return Stream.concat(original.stream(), adding().stream()).toList();
    }
}
