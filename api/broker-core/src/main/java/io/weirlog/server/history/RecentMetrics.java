package io.weirlog.server.history;

import com.google.protobuf.ByteString;
import com.google.protobuf.util.Timestamps;
import io.weirlog.common.TopicId;
import io.weirlog.internal.v1.GroupLagRound;
import io.weirlog.internal.v1.ReadHistoryRequest;
import io.weirlog.internal.v1.ReadHistoryResponse;
import io.weirlog.replication.TopicTraffic.Totals;
import io.weirlog.scheduler.Scheduler;
import io.weirlog.server.ProtoTimes;
import io.weirlog.server.Uuids;
import io.weirlog.server.history.SeriesStore.SeriesKey;
import java.time.Duration;
import java.time.InstantSource;
import java.util.HashSet;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import java.util.function.Supplier;

/// One broker's last hour: its traffic, and the groups and queues that it coordinated. Thread-safe.
///
/// Nothing here is kept by partition, and a topic without traffic has no series. Each kind of series has a budget of
/// its own, so that many groups do not displace the topics.
///
/// The budgets add up to 8 MiB, which holds about 1,400 busy topics, 1,900 pairs of a group and a topic, and 330
/// queues.
public final class RecentMetrics {
    static final long SLOT_MILLIS = 15_000;

    private static final long MIB = 1 << 20;
    private static final SeriesKey TOTAL = new SeriesKey("", ByteString.EMPTY);

    private final InstantSource clock;
    private final SeriesStore total = new SeriesStore(2, MIB);
    private final SeriesStore topics = new SeriesStore(2, 3 * MIB);
    private final SeriesStore groups = new SeriesStore(2, 4 * MIB);
    private final SeriesStore queues = new SeriesStore(3, MIB);

    private Map<TopicId, Totals> sampled = Map.of();
    private long sampledMillis;
    private volatile GroupLagRound groupLags = GroupLagRound.getDefaultInstance();

    public RecentMetrics(InstantSource clock) {
        this.clock = clock;
        this.sampledMillis = clock.millis();
    }

    /// Samples the traffic counters until the result is closed.
    public AutoCloseable sample(Supplier<Map<TopicId, Totals>> counters, ScheduledExecutorService timers) {
        var task =
                Scheduler.every(Duration.ofMillis(SLOT_MILLIS), timers, "history", () -> recordTraffic(counters.get()));
        return () -> task.cancel(false);
    }

    /// Writes the mean rates into each time slot since the last sample: an empty slot would show as a dip in the total.
    synchronized void recordTraffic(Map<TopicId, Totals> counters) {
        long nowMillis = clock.millis();
        long nowSlot = nowMillis / SLOT_MILLIS;
        long firstSlot = Math.clamp(sampledMillis / SLOT_MILLIS + 1, nowSlot - SeriesStore.SLOTS + 1, nowSlot);
        float seconds = Math.max(SLOT_MILLIS, nowMillis - sampledMillis) / 1e3f;
        for (long slot = firstSlot; slot <= nowSlot; slot++) {
            var sum = new float[2];
            for (var topic : counters.entrySet()) {
                var before = sampled.getOrDefault(topic.getKey(), Totals.NONE);
                // Counters fall when partitions leave this broker.
                float written = Math.max(0, topic.getValue().bytesWritten() - before.bytesWritten()) / seconds;
                float read = Math.max(0, topic.getValue().bytesRead() - before.bytesRead()) / seconds;
                if (written + read > 0) {
                    topics.put(new SeriesKey("", Uuids.bytes(topic.getKey())), slot, written, read);
                    sum[0] += written;
                    sum[1] += read;
                }
            }
            total.put(TOTAL, slot, sum);
        }
        sampled = counters;
        sampledMillis = nowMillis;
        topics.expire(nowSlot);
        groups.expire(nowSlot);
        queues.expire(nowSlot);
    }

    /// @param complete whether the round has covered all groups of this broker
    public synchronized void recordGroups(LagRows rows, boolean complete) {
        long slot = nowSlot();
        rows.forEach((topicId, row) -> groups.put(
                new SeriesKey(row.getGroupId(), topicId),
                slot,
                (float) row.getLagRecords(),
                ProtoTimes.millis(row.getLagAge()) / 1e3f));
        groupLags = rows.message(complete);
    }

    public synchronized void recordQueue(String name, long ready, long leased, double oldestSeconds) {
        queues.put(
                new SeriesKey(name, ByteString.EMPTY), nowSlot(), (float) ready, (float) leased, (float) oldestSeconds);
    }

    /// Returns the latest measurement of group lags. Before the first one, the result is marked incomplete.
    public GroupLagRound groupLags() {
        return groupLags;
    }

    public ReadHistoryResponse read(ReadHistoryRequest request) {
        var points = new TreeMap<Long, float[]>();
        var overflowed = read(
                request,
                (slot, values) -> points.merge(slot, values, (one, other) -> {
                    // The age of a group's lag is that of its oldest topic. All other values add up.
                    one[0] += other[0];
                    one[1] = request.hasGroupId() ? Math.max(one[1], other[1]) : one[1] + other[1];
                    return one;
                }));
        var response = ReadHistoryResponse.newBuilder().setOverflowed(overflowed);
        points.forEach((slot, values) -> {
            var point = response.addPointsBuilder().setTime(Timestamps.fromMillis(slot * SLOT_MILLIS));
            for (float value : values) {
                point.addValues(value);
            }
        });
        return response.build();
    }

    /// @return whether series may be missing
    private synchronized boolean read(ReadHistoryRequest request, BiConsumer<Long, float[]> reader) {
        var ids = new HashSet<>(request.getTopicIdsList());
        Predicate<SeriesKey> visible = key -> request.getAllTopics() || ids.contains(key.topicId());
        long slot = nowSlot();
        return switch (request.getSubjectCase()) {
            case GROUP_ID -> {
                groups.read(visible.and(key -> key.name().equals(request.getGroupId())), slot, reader);
                yield groups.hasOverflowed(slot);
            }
            case QUEUE -> {
                queues.read(key -> key.name().equals(request.getQueue()), slot, reader);
                yield queues.hasOverflowed(slot);
            }
            case SUBJECT_NOT_SET -> {
                // Not every broker has sampled the current slot yet.
                if (request.getAllTopics()) {
                    total.read(_ -> true, slot - 1, reader);
                    yield false;
                }
                total.read(_ -> true, slot - 1, (measured, _) -> reader.accept(measured, new float[2]));
                topics.read(visible, slot - 1, reader);
                yield topics.hasOverflowed(slot);
            }
        };
    }

    private long nowSlot() {
        return clock.millis() / SLOT_MILLIS;
    }
}
