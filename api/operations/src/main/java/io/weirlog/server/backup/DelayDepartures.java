package io.weirlog.server.backup;

import com.google.protobuf.ByteString;
import io.weirlog.common.TopicPartition;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.metadata.image.TopicImage;
import io.weirlog.server.Uuids;
import io.weirlog.server.partition.RestoredTopics;
import io.weirlog.storage.v1.CheckpointDelays;
import io.weirlog.storage.v1.CheckpointDepartures;
import io.weirlog.storage.v1.CheckpointEnd;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/// Keeps the parcels that have left their step in the copy, until their delivery is archived. It makes no calls.
///
/// The parcels that left between two checkpoints form a *period*. Those that were delivered lie before the ends that
/// their partitions had at the second checkpoint. A restore leaves a parcel out only if it reaches that end.
public final class DelayDepartures {
    /// Beyond this number the two oldest periods become one, which lets a restore repeat more deliveries.
    private static final int PERIODS_MAX = 32;

    private DelayDepartures() {}

    /// Returns the topic that gets the parcels with this address.
    public static Optional<TopicImage> target(MetadataImage image, ByteString topicId, String name) {
        var id = PartitionEnds.partition(topicId, 0).topicId();
        return image.topic(id).or(() -> RestoredTopics.successor(image, id, name));
    }

    /// Adds the period since the copy's last one, and drops the parcels of the periods that are archived.
    ///
    /// @param lagging the ends of the partitions that are ahead of their heads, collected after the scan
    static CheckpointDelays settle(CheckpointDelays copy, List<CheckpointEnd> lagging, MetadataImage image) {
        var periods = periods(copy, lagging, image);
        while (!periods.isEmpty() && periods.getFirst().getAwaitedCount() == 0) {
            periods.removeFirst();
        }
        var next = copy.toBuilder().clearDepartures().addAllDepartures(periods);
        for (int number = 0; number < next.getStepsCount(); number++) {
            var step = copy.getSteps(number);
            long floor =
                    periods.isEmpty() ? step.getCursor() : periods.getFirst().getFrom(number);
            var kept = next.getStepsBuilder(number)
                    .setPeriodEnd(step.getCursor())
                    .clearTruncated()
                    .clearChunks()
                    .clearTail()
                    .clearTopics();
            step.getChunksList().stream().filter(one -> one.getEnd() > floor).forEach(kept::addChunks);
            step.getTailList().stream().filter(one -> one.getOffset() >= floor).forEach(kept::addTail);
            step.getTopicsList().stream().filter(one -> one.getEnd() > floor).forEach(kept::addTopics);
        }
        return next.build();
    }

    private static List<CheckpointDepartures> periods(
            CheckpointDelays copy, List<CheckpointEnd> lagging, MetadataImage image) {
        var current = PartitionEnds.byPartition(lagging);
        var periods = new ArrayList<CheckpointDepartures>();
        for (var period : copy.getDeparturesList()) {
            var next = period.toBuilder().clearAwaited();
            // The current end replaces one that was unknown, or that an unclean election has truncated.
            period.getAwaitedList().stream()
                    .map(end -> end.toBuilder()
                            .setOffset(
                                    Math.min(end.getOffset(), current.getOrDefault(PartitionEnds.partition(end), 0L)))
                            .build())
                    .filter(end -> !SettledPositions.isArchived(end, image))
                    .forEach(next::addAwaited);
            for (int step = 0; step < copy.getStepsCount(); step++) {
                if (copy.getSteps(step).getTruncated()) {
                    next.setFrom(step, 0);
                }
            }
            periods.add(next.build());
        }
        if (copy.getStepsList().stream().anyMatch(step -> step.getCursor() > step.getPeriodEnd())) {
            var targets = copy.getStepsList().stream()
                    .flatMap(step -> step.getTopicsList().stream())
                    .flatMap(topic -> target(image, topic.getTopicId(), topic.getName()).stream())
                    .map(topic -> Uuids.bytes(topic.id()))
                    .collect(Collectors.toSet());
            var period = CheckpointDepartures.newBuilder();
            copy.getStepsList().forEach(step -> period.addFrom(step.getPeriodEnd()));
            lagging.stream().filter(end -> targets.contains(end.getTopicId())).forEach(period::addAwaited);
            periods.add(period.build());
        }
        if (periods.size() > PERIODS_MAX) {
            var oldest = periods.removeFirst();
            periods.set(
                    0,
                    periods.getFirst().toBuilder()
                            .clearFrom()
                            .addAllFrom(oldest.getFromList())
                            .build());
        }
        return periods;
    }

    /// Returns a test of whether a restore lacks the records of a parcel, unless it delays them again.
    public static Need need(CheckpointDelays copy) {
        var awaited = copy.getDeparturesList().stream()
                .map(period -> PartitionEnds.byPartition(period.getAwaitedList()))
                .toList();
        return (step, offset, partition, restoredEnd) -> {
            if (offset >= copy.getSteps(step).getCursor()) {
                return true;
            }
            for (int period = awaited.size() - 1; period >= 0; period--) {
                if (copy.getDepartures(period).getFrom(step) <= offset) {
                    return restoredEnd < awaited.get(period).getOrDefault(partition, 0L);
                }
            }
            return false;
        };
    }

    @FunctionalInterface
    public interface Need {
        /// @param partition the parcel's destination in the backup, which is restored up to `restoredEnd`
        boolean test(int step, long offset, TopicPartition partition, long restoredEnd);
    }
}
