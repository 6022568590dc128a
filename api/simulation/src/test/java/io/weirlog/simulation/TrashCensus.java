package io.weirlog.simulation;

import com.google.common.collect.Range;
import com.google.common.collect.RangeSet;
import com.google.common.collect.TreeRangeSet;
import io.weirlog.common.TopicPartition;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/// Follows the offsets that the brokers' trash can restore, for all topics. A broker that does not answer counts with
/// the offsets that it had last.
final class TrashCensus {
    private final ClusterSim cluster;
    private final Map<Integer, Held> byNode = new TreeMap<>();
    private boolean isWhole;

    private record Held(SimLife life, Map<TopicPartition, RangeSet<Long>> offsets) {}

    TrashCensus(ClusterSim cluster) {
        this.cluster = cluster;
    }

    /// Counts again, and returns the offsets that have left the last trash that had them. The losses of a restart are
    /// left out, because nothing replicates the trash.
    Map<TopicPartition, RangeSet<Long>> look() {
        var now = new TreeMap<Integer, Held>();
        cluster.nodes()
                .forEach(node -> node.life().flatMap(TrashCensus::held).ifPresent(held -> {
                    now.put(node.number(), held);
                    byNode.merge(
                            node.number(), held, (last, next) -> last.life().equals(next.life()) ? last : next);
                }));
        isWhole = now.size() == cluster.nodes().size();
        var gone = union();
        byNode.putAll(now);
        union().forEach((id, left) ->
                gone.getOrDefault(id, TreeRangeSet.create()).removeAll(left));
        gone.values().removeIf(RangeSet::isEmpty);
        return gone;
    }

    /// Whether the last look has seen the whole trash of each broker.
    boolean isWhole() {
        return isWhole;
    }

    RangeSet<Long> offsets(TopicPartition id) {
        return union().getOrDefault(id, TreeRangeSet.create());
    }

    private Map<TopicPartition, RangeSet<Long>> union() {
        var all = new TreeMap<TopicPartition, RangeSet<Long>>();
        byNode.values()
                .forEach(held -> held.offsets()
                        .forEach((id, offsets) -> all.computeIfAbsent(id, _ -> TreeRangeSet.create())
                                .addAll(offsets)));
        return all;
    }

    private static Optional<Held> held(SimLife life) {
        if (!life.isOpen() || life.partitions().trashKeeper().mayHoldMore(_ -> true)) {
            return Optional.empty();
        }
        var holdings = life.partitions().trashKeeper().holdings();
        var offsets = new TreeMap<TopicPartition, RangeSet<Long>>();
        try (var _ = life.disk().faults().spared()) {
            for (var id : holdings.partitions()) {
                var own = TreeRangeSet.<Long>create();
                holdings.of(id).stream()
                        .flatMap(holding -> holding.ranges().stream())
                        .forEach(range -> own.add(Range.closedOpen(range.start(), range.end())));
                offsets.put(id, own);
            }
        }
        return Optional.of(new Held(life, offsets));
    }
}
