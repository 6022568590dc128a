package io.weirlog.server.grpc.produce;

import io.weirlog.common.BrokerId;
import io.weirlog.server.partition.CheckedBatch;
import io.weirlog.server.partition.TopicLookup;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.ObjLongConsumer;

/// The appends in flight on one [ProduceLink], in arrival order. Guarded by the link's monitor.
final class InFlightAppends {
    /// The leader enforces the deadline itself. It counts as unresponsive this long after the deadline.
    private static final long DEADLINE_GRACE_NANOS = TimeUnit.MILLISECONDS.toNanos(200);
    /// How long to wait for a silent broker after it was replaced as the leader.
    private static final long REPLACED_NANOS_MAX = TimeUnit.SECONDS.toNanos(1);
    /// An append that has waited this long does not wait for that again, because its link is probably broken.
    private static final long WAITED_NANOS_MAX = TimeUnit.SECONDS.toNanos(2);

    private final TopicLookup topics;
    private final BrokerId leader;
    private final Map<Long, Entry> byCorrelationId = new LinkedHashMap<>();
    private long lastCorrelationId;

    static final class Entry {
        final CheckedBatch batch;
        final Consumer<LeaderAnswer> answers;
        private final long addedNanos;
        private boolean replaced;
        private long replacedNanos;

        Entry(CheckedBatch batch, Consumer<LeaderAnswer> answers, long addedNanos) {
            this.addedNanos = addedNanos;
            this.batch = batch;
            this.answers = answers;
        }
    }

    InFlightAppends(TopicLookup topics, BrokerId leader) {
        this.topics = topics;
        this.leader = leader;
    }

    boolean isEmpty() {
        return byCorrelationId.isEmpty();
    }

    /// @return the append's correlation id
    long add(Entry entry) {
        byCorrelationId.put(++lastCorrelationId, entry);
        return lastCorrelationId;
    }

    void forEach(ObjLongConsumer<Entry> action) {
        byCorrelationId.forEach((correlationId, entry) -> action.accept(entry, correlationId));
    }

    /// Removes and returns an answered append; empty if it was already abandoned.
    Optional<Entry> take(long correlationId) {
        return Optional.ofNullable(byCorrelationId.remove(correlationId));
    }

    List<Entry> takeAll() {
        var all = List.copyOf(byCorrelationId.values());
        byCorrelationId.clear();
        return all;
    }

    /// Removes and returns the appends that the leader has not answered in time.
    ///
    /// @param heardNanos when the leader's last message arrived
    List<Entry> takeOverdue(long nowNanos, long heardNanos) {
        List<Entry> overdue = new ArrayList<>();
        byCorrelationId.values().removeIf(entry -> {
            var over = isOverdue(entry, nowNanos, heardNanos);
            if (over) {
                overdue.add(entry);
            }
            return over;
        });
        return overdue;
    }

    private boolean isOverdue(Entry entry, long nowNanos, long heardNanos) {
        var append = entry.batch.append();
        if (nowNanos - append.deadlineNanos() > DEADLINE_GRACE_NANOS) {
            return true;
        }
        var replaced = topics.leader(append.id())
                .filter(current -> current.getBrokerId() != leader.value())
                .isPresent();
        if (replaced && !entry.replaced) {
            entry.replacedNanos = nowNanos;
        }
        entry.replaced = replaced;
        // A replaced leader that can be reached always has the time until the next look to answer.
        var graceNanos = nowNanos - entry.addedNanos > WAITED_NANOS_MAX ? 0 : REPLACED_NANOS_MAX;
        return replaced && nowNanos - entry.replacedNanos > graceNanos && nowNanos - heardNanos > REPLACED_NANOS_MAX;
    }
}
