package io.weirlog.client;

import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.function.Function;
import java.util.stream.IntStream;

/// What a producer has for one topic: a lane for each partition that it has sent to, and the partition that gets
/// records which may go to any. Thread-safe.
final class TopicLanes {
    private final StickyPartition sticky;
    private final Function<PartitionRef, PartitionLane> make;
    /// By partition, null where there is none yet; longer ones take its place.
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
