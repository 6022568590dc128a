package io.weirlog.replication.partition;

import io.weirlog.common.SafeText;
import io.weirlog.log.storage.SystemLimitException;
import io.weirlog.replication.core.PartitionMetadata;
import java.time.Duration;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The replication counters of all partitions of a broker, since its start. Thread-safe.
public final class ReplicationStats {
    private static final Logger LOG = LoggerFactory.getLogger(ReplicationStats.class);
    private static final long LOG_PAUSE_NANOS = Duration.ofSeconds(10).toNanos();
    /// How long a sender must repeat a refused message before it counts. Metadata changes reach all brokers far sooner.
    private static final long LASTING_NANOS = Duration.ofSeconds(30).toNanos();
    private static final int DISPUTES_MAX = 1024;

    /// Keyed by description, least recently seen first. Guarded by this object.
    private final LinkedHashMap<String, Dispute> disputes = new LinkedHashMap<>();

    private final LongAdder isrShrinks = new LongAdder();
    private final LongAdder isrExpands = new LongAdder();
    private final LongAdder repairedSegments = new LongAdder();
    private final LongAdder repairBytes = new LongAdder();
    private final LongAdder followerReadBytes = new LongAdder();
    private final Map<BadInput, Refused> refused = new EnumMap<>(BadInput.class);
    private final LongSupplier nanoTime;
    private final AtomicLong limitWarningDueNanos;
    private volatile LongConsumer watermarkNanos = nanos -> {};

    private record Dispute(long firstNanos, long lastNanos) {
        boolean isOverAt(long nowNanos) {
            return nowNanos - lastNanos > LASTING_NANOS / 3;
        }
    }

    private static final class Refused {
        final LongAdder count = new LongAdder();
        /// The time of the last refusal; undefined before the first.
        volatile long atNanos;

        long loggedNanos;
    }

    public ReplicationStats(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
        this.limitWarningDueNanos = new AtomicLong(nanoTime.getAsLong());
        for (var kind : BadInput.values()) {
            refused.put(kind, new Refused());
        }
    }

    /// Returns the number of refused messages of this kind from other brokers.
    public long refused(BadInput kind) {
        return of(kind).count.sum();
    }

    /// Returns whether a message of this kind was refused within the last `time`.
    public boolean refusedWithin(BadInput kind, Duration time) {
        return refused(kind) > 0 && nanoTime.getAsLong() - of(kind).atNanos <= time.toNanos();
    }

    /// Counts an invalid message, which raises an alert, and logs it.
    ///
    /// @param what names the message and its sender
    public synchronized void refuse(BadInput kind, String what) {
        var one = of(kind);
        one.atNanos = nanoTime.getAsLong();
        if (one.count.sum() == 0 || one.atNanos - one.loggedNanos >= LOG_PAUSE_NANOS) {
            one.loggedNanos = one.atNanos;
            LOG.warn("refused {}", SafeText.of(what));
        }
        one.count.increment();
    }

    /// As [#refuse], for a message that is valid by older or newer metadata. Every move, restart and new broker may
    /// cause some, so it counts only once its sender has kept repeating it.
    public synchronized void refuseIfLasting(BadInput kind, String what) {
        long now = nanoTime.getAsLong();
        var known = disputes.remove(what);
        long first = known == null || known.isOverAt(now) ? now : known.firstNanos();
        disputes.put(what, new Dispute(first, now));
        if (disputes.size() > DISPUTES_MAX) {
            // Prefer to keep the ongoing disputes. If they evicted each other, none would last long enough to count.
            var quietest = disputes.firstEntry();
            disputes.remove(quietest.getValue().isOverAt(now) ? quietest.getKey() : what);
        }
        if (now - first >= LASTING_NANOS) {
            refuse(kind, what);
        }
    }

    /// Logs that a partition must repeat a step. All partitions meet such a limit together, so few are named.
    public void warnOf(String partition, SystemLimitException limit) {
        long now = nanoTime.getAsLong();
        long due = limitWarningDueNanos.get();
        if (now - due >= 0 && limitWarningDueNanos.compareAndSet(due, now + LOG_PAUSE_NANOS)) {
            LOG.warn("{} tries again a little later, as other partitions may: {}", partition, limit.getMessage());
        }
    }

    private Refused of(BadInput kind) {
        return Objects.requireNonNull(refused.get(kind));
    }

    /// Returns how often the in-sync set of a partition led here has lost a replica.
    public long isrShrinks() {
        return isrShrinks.sum();
    }

    /// Returns how often the in-sync set of a partition led here has gained a replica.
    public long isrExpands() {
        return isrExpands.sum();
    }

    public long repairedSegments() {
        return repairedSegments.sum();
    }

    void segmentRepaired() {
        repairedSegments.increment();
    }

    /// Returns the bytes that repairs have fetched from other replicas or the archive.
    public long repairBytes() {
        return repairBytes.sum();
    }

    void fetchedForRepair(long bytes) {
        repairBytes.add(bytes);
    }

    /// Returns the bytes that consumers have read from follower replicas on this broker.
    public long followerReadBytes() {
        return followerReadBytes.sum();
    }

    public void readFromFollower(long bytes) {
        followerReadBytes.add(bytes);
    }

    /// Sets the listener for the time from each write until the high watermark passes it. It runs on the partitions'
    /// owner threads and must not block.
    public void onWatermarkNanos(LongConsumer listener) {
        watermarkNanos = listener;
    }

    /// Counts shrinks and expansions. A replica that a reassignment removes does not count as a shrink.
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
