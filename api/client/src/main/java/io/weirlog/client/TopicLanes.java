package io.weirlog.client;

import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.function.Function;
import java.util.stream.IntStream;

/// A producer's state for one topic: a lane for each partition used so far, and the sticky partition. Thread-safe.
final class TopicLanes {
    private final StickyPartition sticky;
    private final Function<PartitionRef, PartitionLane> make;
    /// The lanes by partition, with null for unused ones. The array is replaced when it must grow.
    private volatile AtomicReferenceArray<PartitionLane> lanes = new AtomicReferenceArray<>(1);

    TopicLanes(StickyPartition sticky, Function<PartitionRef, PartitionLane> make) {
        this.sticky = sticky;
        this.make = make;
    }

    StickyPartition sticky() {
        return sticky;
    }

    PartitionLane lane(PartitionRef partition) {
        var known = lanes;
        var lane = partition.partition() < known.length() ? known.get(partition.partition()) : null;
        return lane == null ? begin(partition) : lane;
    }

    private synchronized PartitionLane begin(PartitionRef partition) {
        var number = partition.partition();
        if (number >= lanes.length()) {
            var longer = new AtomicReferenceArray<PartitionLane>(Math.max(number + 1, 2 * lanes.length()));
            for (var i = 0; i < lanes.length(); i++) {
                longer.set(i, lanes.get(i));
            }
            lanes = longer;
        }
        var lane = lanes.get(number);
        if (lane == null) {
            lane = make.apply(partition);
            lanes.set(number, lane);
        }
        return lane;
    }

    List<PartitionLane> all() {
        var known = lanes;
        return IntStream.range(0, known.length())
                .mapToObj(known::get)
                .filter(Objects::nonNull)
                .toList();
    }
}
