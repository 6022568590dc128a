package io.weirlog.mirror.core;

import io.weirlog.mirror.site.Extent;
import io.weirlog.mirror.site.TopicView;
import io.weirlog.storage.v1.MirroredPartition;
import io.weirlog.storage.v1.MirroredTopicOrBuilder;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// Opens and closes the lanes of one topic's partitions.
final class TopicLanes {
    private final FollowedTopic.Context context;
    private final List<FollowedPartition> partitions = new ArrayList<>();

    TopicLanes(List<MirroredPartition> stored, FollowedTopic.Context context) {
        this.context = context;
        stored.forEach(one -> partitions.add(new FollowedPartition(one)));
    }

    int count() {
        return partitions.size();
    }

    FollowedPartition partition(int number) {
        return partitions.get(number);
    }

    Stream<FollowedPartition> partitions() {
        return partitions.stream();
    }

    /// Replaces the partitions with closed ones that count as checked up to these ends.
    void resetTo(List<Long> ends) {
        partitions.clear();
        ends.forEach(end -> partitions.add(new FollowedPartition(
                MirroredPartition.newBuilder().setCheckedOffset(end).build())));
    }

    void grow(int count) {
        while (partitions.size() < count) {
            partitions.add(new FollowedPartition(MirroredPartition.getDefaultInstance()));
        }
    }

    /// Closes the lanes whose clusters may have lost records.
    ///
    /// @param entry names the two topics that the lanes were opened for
    void closeDoubtful(TopicView original, MirroredTopicOrBuilder entry, TopicRules rules, List<Effect> effects) {
        var name = original.name();
        var target = rules.target().topic(name).filter(one -> one.id().equals(entry.getTopicId()));
        boolean isSame = original.id().equals(entry.getSourceTopicId()) && target.isPresent();
        for (int number = 0; number < partitions.size(); number++) {
            var partition = partitions.get(number);
            if (!isSame
                    || number
                            >= Math.min(
                                    original.partitions(), target.orElseThrow().partitions())
                    || partition.isInDoubt(
                            original,
                            target.orElseThrow(),
                            rules.source().extent(name),
                            rules.target().extent(name))) {
                partition.close(context.survey(), effects);
            }
        }
    }

    void open(TopicView original, TopicView target, Optional<Extent> originalExtent, Time now, List<Effect> effects) {
        grow(target.partitions());
        for (int number = 0; number < target.partitions(); number++) {
            var partition = partitions.get(number);
            if (partition.mayOpen(context.survey(), now)) {
                partition.open(new Lane(context.newLaneId(), number, original, target), effects);
            } else if (originalExtent.isPresent()
                    && partition.hasReached(originalExtent.get().ends().get(number))) {
                partition.works();
            }
        }
    }

    void close(List<Effect> effects) {
        partitions.forEach(partition -> partition.close(context.survey(), effects));
    }

    /// Lets the lanes fill the gaps that these stored entries count, and returns whether others wait for a write.
    boolean fillGaps(List<MirroredPartition> counted, List<Effect> effects) {
        boolean isAwaited = false;
        for (int number = 0; number < partitions.size(); number++) {
            long end = number < counted.size() ? counted.get(number).getCountedOffset() : 0;
            isAwaited |= partitions.get(number).fill(end, effects);
        }
        return isAwaited;
    }

    /// Returns the lane's partition, unless the lane was closed.
    Optional<FollowedPartition> of(Lane lane) {
        return lane.partition() < partitions.size()
                ? Optional.of(partitions.get(lane.partition())).filter(partition -> partition.has(lane))
                : Optional.empty();
    }
}
