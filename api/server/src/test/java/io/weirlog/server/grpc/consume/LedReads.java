package io.weirlog.server.grpc.consume;

import io.weirlog.memory.HeapAccount;
import io.weirlog.server.fixture.LedPartition;
import io.weirlog.server.partition.PartitionReads;
import java.util.Optional;

/// What the services read a [LedPartition] with.
public final class LedReads {
    private LedReads() {}

    public static PartitionReader reader(LedPartition led) {
        return new PartitionReader(
                HeapAccount.unlimited(), led.topics, new PartitionReads(led.partitions), Runnable::run, 1 << 20);
    }

    static OffsetReader offsets(LedPartition led) {
        return new OffsetReader(led.topics, new PartitionReads(led.partitions));
    }

    static Subscriptions subscriptions(LedPartition led) {
        var lookups = new OffsetLookups(led.topics, offsets(led), Optional.empty(), Runnable::run);
        return new Subscriptions(led.topics, led.partitions, new StartPositions(offsets(led), lookups));
    }
}
