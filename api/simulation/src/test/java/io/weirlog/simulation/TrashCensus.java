package io.weirlog.simulation;

import com.google.common.collect.Range;
import com.google.common.collect.RangeSet;
import com.google.common.collect.TreeRangeSet;
import io.weirlog.common.BrokerId;
import io.weirlog.common.TopicPartition;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.metadata.core.TopicConfigs;
import io.weirlog.replication.trash.Holdings;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/// Follows the offsets that the brokers' trash can restore, for all topics. A broker that does not answer counts with
/// the offsets that it had last.
final class TrashCensus {
    private final ClusterSim cluster;
    private final Map<Integer, Held> byNode = new TreeMap<>();
    private boolean isWhole;

    /// @param logs those of deleted topics
    private record Held(
            SimLife life, Map<TopicPartition, RangeSet<Long>> offsets, Map<TopicPartition, Holdings.Replica> logs) {}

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
        gone.forEach((id, offsets) -> archived(id).ifPresent(offsets::remove));
        gone.values().removeIf(RangeSet::isEmpty);
        return gone;
    }

    /// The trash does not list the offsets that the topic serves from its archive. A new archive can gain those that
    /// another replica has deleted.
    private Optional<Range<Long>> archived(TopicPartition id) {
        return MetadataImage.of(cluster.metadata.latest())
                .topic(id.topicId())
                .filter(topic -> !TopicConfigs.effective(topic.configs()).isCompacted())
                .map(topic -> topic.archive().heads().get(id.partition()))
                .map(head -> Range.closedOpen(head.start().value(), head.end().value()));
    }

    /// Whether the last look has seen the whole trash of each broker.
    boolean isWhole() {
        return isWhole;
    }

    /// Leaves out the offsets above the high watermark of a stale replica that has missed a change of leaders. The new
    /// leader may have written other records there, so a restore must not use them.
    RangeSet<Long> offsets(TopicPartition id) {
        var lastEpochs = completeReplicas(id).stream()
                .flatMap(broker -> Stream.ofNullable(byNode.get(broker.value())))
                .flatMap(held -> Stream.ofNullable(held.logs().get(id)))
                .map(log -> log.extent().lastEpoch())
                .toList();
        var all = TreeRangeSet.<Long>create();
        for (var held : byNode.values()) {
            var log = held.logs().get(id);
            var own = held.offsets().getOrDefault(id, TreeRangeSet.create());
            if (log == null
                    || lastEpochs.isEmpty()
                    || lastEpochs.contains(log.extent().lastEpoch())) {
                all.addAll(own);
            } else {
                all.addAll(own.subRangeSet(Range.lessThan(log.highWatermark())));
            }
        }
        return all;
    }

    /// Returns the replicas that had all acknowledged records when their topic was deleted.
    private List<BrokerId> completeReplicas(TopicPartition id) {
        return MetadataImage.of(cluster.metadata.latest()).trash().deletedTopic(id.topicId()).stream()
                .map(topic -> topic.partitions().get(id.partition()))
                .flatMap(one -> Stream.concat(one.inSyncReplicas().stream(), one.eligibleLeaderReplicas().stream()))
                .toList();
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
        var logs = new TreeMap<TopicPartition, Holdings.Replica>();
        try (var _ = life.disk().faults().spared()) {
            for (var id : holdings.partitions()) {
                var own = TreeRangeSet.<Long>create();
                holdings.of(id).ifPresent(holding -> {
                    holding.ranges().forEach(range -> own.add(Range.closedOpen(range.start(), range.end())));
                    holding.replica().ifPresent(log -> logs.put(id, log));
                });
                offsets.put(id, own);
            }
        }
        return Optional.of(new Held(life, offsets, logs));
    }
}
