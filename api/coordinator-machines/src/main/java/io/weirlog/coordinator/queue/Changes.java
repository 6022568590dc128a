package io.weirlog.coordinator.queue;

import io.weirlog.coordinator.Decision;
import io.weirlog.coordinator.Moment;
import io.weirlog.coordinator.RequestNumber;
import io.weirlog.coordinator.SiteView;
import io.weirlog.coordinator.queue.message.Demand;
import io.weirlog.coordinator.queue.message.QueueReply;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// Collects the effects of one step.
///
/// A part keeps only the last record of each key. So a take that settles one job and leases the next writes one slot
/// and one cursor.
final class Changes {
    private static final int PARTS_PER_TICK = 10;

    private final Moment now;
    private final int partRecordsTarget;
    private final int partitions;
    private final SiteView site;
    private final List<List<QueueRecord>> parts = new ArrayList<>();
    /// The last record of each key in the current part. The tombstone of a key serves as the map key.
    private final Map<QueueRecord, QueueRecord> part = new LinkedHashMap<>();
    /// The keys that had no value when the part began.
    private final Set<QueueRecord> created = new HashSet<>();

    private final List<Decision.Reply<QueueReply>> replies = new ArrayList<>();
    private final List<Demand> demands = new ArrayList<>();

    Changes(Moment now, int partRecordsTarget, int partitions, SiteView site) {
        this.site = site;
        this.partitions = partitions;
        this.partRecordsTarget = partRecordsTarget;
        this.now = now;
    }

    /// Returns the recent number of partitions in all queues of the machine.
    int partitions() {
        return partitions;
    }

    SiteView site() {
        return site;
    }

    long nowMillis() {
        return now.monotonicMillis();
    }

    long wallMillis() {
        return now.wallMillis();
    }

    static QueueRecord tombstone(QueueRecord record) {
        return switch (record) {
            case QueueRecord.QueueChanged(var queue, var _) -> new QueueRecord.QueueRemoved(queue);
            case QueueRecord.CursorChanged(var queue, var partition, var _) ->
                new QueueRecord.CursorRemoved(queue, partition);
            case QueueRecord.SlotChanged(var queue, var slot) -> new QueueRecord.SlotFreed(queue, slot.number());
            case QueueRecord.PageChanged(var queue, var page) -> new QueueRecord.PageFreed(queue, page.number());
            case QueueRecord.GrowthChanged(var queue, var topic, var _) -> new QueueRecord.GrowthEnded(queue, topic);
            case QueueRecord.LossChanged(var queue, var partition, var _) ->
                new QueueRecord.LossForgotten(queue, partition);
            case QueueRecord.TransactionEnded(var producerId, var _) -> new QueueRecord.EndForgotten(producerId);
            case QueueRecord.QueueRemoved _,
                    QueueRecord.CursorRemoved _,
                    QueueRecord.SlotFreed _,
                    QueueRecord.PageFreed _,
                    QueueRecord.GrowthEnded _,
                    QueueRecord.LossForgotten _,
                    QueueRecord.EndForgotten _ -> record;
        };
    }

    void put(QueueRecord record) {
        var key = tombstone(record);
        if (key.equals(record) && created.remove(key)) {
            part.remove(key);
        } else {
            part.put(key, record);
        }
    }

    /// Puts a record whose key has no value. If the same part removes it again, nothing is written.
    void create(QueueRecord record) {
        var key = tombstone(record);
        if (part.put(key, record) == null) {
            created.add(key);
        }
    }

    /// Allows a new batch to begin here. Call it only where the state can be loaded even if later records are lost.
    void mayEndPart() {
        if (part.size() >= partRecordsTarget) {
            endPart();
        }
    }

    private void endPart() {
        if (!part.isEmpty()) {
            parts.add(List.copyOf(part.values()));
            part.clear();
            created.clear();
        }
    }

    /// Whether work that can wait should be left to the next tick.
    boolean isLarge() {
        return parts.size() >= PARTS_PER_TICK;
    }

    void reply(RequestNumber number, QueueReply reply) {
        replies.add(new Decision.Reply<>(number, reply));
    }

    /// Adds a reply that needs no proof of leadership, because a later coordinator cannot contradict it.
    void replyDecided(RequestNumber number, QueueReply reply) {
        replies.add(new Decision.Reply<>(number, reply, Decision.Basis.DECIDED));
    }

    void demand(Demand demand) {
        demands.add(demand);
    }

    QueueResult result() {
        endPart();
        return new QueueResult(parts, replies, demands);
    }
}
