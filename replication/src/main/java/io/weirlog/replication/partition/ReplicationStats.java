package io.weirlog.replication.partition;

import io.weirlog.replication.core.PartitionMetadata;
import java.time.Duration;
import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;

/// What the replication of all partitions of a broker has done since its start. Thread-safe.
public final class ReplicationStats {
    private final LongAdder isrShrinks = new LongAdder();
    private final LongAdder isrExpands = new LongAdder();
    private final LongAdder repairedSegments = new LongAdder();
    private final LongAdder repairBytes = new LongAdder();
    private final LongAdder followerReadBytes = new LongAdder();
    private final Map<BadInput, Refused> refused = new EnumMap<>(BadInput.class);
    private final LongSupplier nanoTime;
    private volatile LongConsumer watermarkNanos = nanos -> {};

    private static final class Refused {
        final LongAdder count = new LongAdder();
        /// Of the last one; means nothing before the first.
        volatile long atNanos;
    }

    public ReplicationStats(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
        for (var kind : BadInput.values()) {
            refused.put(kind, new Refused());
        }
    }

    /// What was refused of other brokers' messages.
    public long refused(BadInput kind) {
        return of(kind).count.sum();
    }

    /// Whether the last one was refused so short a time ago.
    public boolean refusedWithin(BadInput kind, Duration time) {
        return refused(kind) > 0 && nanoTime.getAsLong() - of(kind).atNanos <= time.toNanos();
    }

    public void refuse(BadInput kind) {
        var one = of(kind);
        one.atNanos = nanoTime.getAsLong();
        one.count.increment();
    }

    private Refused of(BadInput kind) {
        return Objects.requireNonNull(refused.get(kind));
    }

    /// In-sync sets that lost a replica, of partitions led here.
    public long isrShrinks() {
        return isrShrinks.sum();
    }

    /// In-sync sets that got a replica, of partitions led here.
    public long isrExpands() {
        return isrExpands.sum();
    }

    /// Segments that repairs have replaced.
    public long repairedSegments() {
        return repairedSegments.sum();
    }

    void segmentRepaired() {
        repairedSegments.increment();
    }

    /// What repairs have fetched from other replicas.
    public long repairBytes() {
        return repairBytes.sum();
    }

    void fetchedForRepair(long bytes) {
        repairBytes.add(bytes);
    }

    /// What consumers have read of partitions that others lead.
    public long followerReadBytes() {
        return followerReadBytes.sum();
    }

    public void readFromFollower(long bytes) {
        followerReadBytes.add(bytes);
    }

    /// Tells `listener` of each write how long it took from then until the high watermark had passed it. Called by the
    /// owners of partitions: it must not block.
    public void onWatermarkNanos(LongConsumer listener) {
        watermarkNanos = listener;
    }

    /// A replica that is moved away is not one that was lost.
    void inSyncChanged(PartitionMetadata before, PartitionMetadata after) {
        if (before.inSync().stream()
                .anyMatch(replica ->
                        after.replicas().contains(replica) && !after.inSync().contains(replica))) {
            isrShrinks.increment();
        }
        if (!before.inSync().containsAll(after.inSync())) {
            isrExpands.increment();
        }
    }

    void watermarkPassed(long nanos) {
        watermarkNanos.accept(nanos);
    }
}
