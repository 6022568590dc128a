package io.weirlog.metadata.controller;

import io.weirlog.common.BrokerId;
import io.weirlog.common.TopicPartition;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.metadata.command.ElectionKind;
import io.weirlog.metadata.command.MetadataCommand.ElectLeaders;
import io.weirlog.metadata.command.RequestId;
import io.weirlog.metadata.core.MetadataLimits;
import io.weirlog.metadata.image.PartitionImage;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/// The active controller's decisions about leaders whose disks are full (ADR 68).
///
/// A full leader hands over if `min.insync.replicas` other in-sync replicas have ample space, on disks that
/// [LateReplicas] trusts. The in-sync set does not change then. But the former leader leaves it once its disk cannot
/// follow any more, so the others must meet the minimum alone.
///
/// A disk is scarce before it is full, so disks that fill alike do not pass the leadership around.
public final class FullLeaders {
    /// The constants ascend by free space.
    private enum Space {
        FULL,
        SCARCE,
        AMPLE
    }

    /// The successors of one broker, with the partition epochs at which they were chosen.
    public record Handover(Map<TopicPartition, BrokerId> successors, Map<TopicPartition, Long> partitionEpochs) {
        public ElectLeaders command(RequestId id) {
            return new ElectLeaders(
                    id, ElectionKind.PREFERRED, List.copyOf(successors.keySet()), successors, partitionEpochs);
        }
    }

    private final LateReplicas late;
    private final Map<BrokerId, Map<TopicPartition, Space>> reports = new HashMap<>();
    private final Set<BrokerId> proposing = new HashSet<>();

    /// @param late must hear the same heartbeats
    public FullLeaders(LateReplicas late) {
        this.late = late;
    }

    /// Processes a broker's heartbeat. Returns the handovers of at most one command, and no more until
    /// [#proposalEnded].
    public Optional<Handover> heard(MetadataImage image, long nowMillis, BrokerId broker, List<DiskShortage> disks) {
        if (disks.isEmpty()) {
            reports.remove(broker);
            return Optional.empty();
        }
        var report = new HashMap<TopicPartition, Space>();
        disks.forEach(disk ->
                disk.partitions().forEach(id -> report.put(id, disk.isFull() ? Space.FULL : Space.SCARCE)));
        reports.put(broker, report);
        var handover = new Handover(new TreeMap<>(), new HashMap<>());
        for (var disk : disks) {
            for (var id : disk.isFull() ? disk.partitions() : List.<TopicPartition>of()) {
                image.partition(id)
                        .filter(partition -> partition.leader().equals(Optional.of(broker)))
                        .filter(_ -> handover.successors().size() < MetadataLimits.ELECTIONS_PER_COMMAND_MAX)
                        .ifPresent(partition -> successor(image, nowMillis, id, partition)
                                .ifPresent(successor -> {
                                    handover.successors().put(id, successor);
                                    handover.partitionEpochs().put(id, partition.partitionEpoch());
                                }));
            }
        }
        return handover.successors().isEmpty() || !proposing.add(broker) ? Optional.empty() : Optional.of(handover);
    }

    private Optional<BrokerId> successor(
            MetadataImage image, long nowMillis, TopicPartition id, PartitionImage partition) {
        var fit = partition.inSyncReplicas().stream()
                .filter(replica -> space(replica, id) == Space.AMPLE && late.isTrusted(image, nowMillis, replica, id))
                .toList();
        return fit.size() >= image.minInSync(image.topic(id.topicId()).orElseThrow(), partition)
                ? fit.stream().findFirst()
                : Optional.empty();
    }

    private Space space(BrokerId broker, TopicPartition id) {
        return reports.getOrDefault(broker, Map.of()).getOrDefault(id, Space.AMPLE);
    }

    /// Whether the preferred replica is shorter of space than the leader, so that its election would not last.
    public boolean isPreferredShort(MetadataImage image, TopicPartition id) {
        return image.partition(id)
                .flatMap(partition -> partition
                        .leader()
                        .filter(leader ->
                                space(partition.replicas().getFirst(), id).compareTo(space(leader, id)) < 0))
                .isPresent();
    }

    /// Records that the proposal for this broker has succeeded or failed.
    public void proposalEnded(BrokerId broker) {
        proposing.remove(broker);
    }

    /// Discards all reports when this node ceases to be the active controller.
    public void deactivate() {
        reports.clear();
        proposing.clear();
    }
}
