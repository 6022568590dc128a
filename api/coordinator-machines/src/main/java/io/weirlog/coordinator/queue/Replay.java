package io.weirlog.coordinator.queue;

import io.weirlog.common.TopicId;
import io.weirlog.common.TopicPartition;
import io.weirlog.coordinator.MemoryShares;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;

/// Collects the latest record of each key, and builds the queues when the log has ended.
///
/// Nothing is validated before that: within a compacted log, old and new values of different keys meet in any order.
final class Replay {
    private final NavigableMap<String, Stored> stored = new TreeMap<>();
    private final PendingReceipts receipts;
    private final Losses losses;

    private static final class Stored {
        private Optional<QueueMeta> meta = Optional.empty();
        private boolean hasHadPending;
        private final Map<TopicPartition, Cursor> cursors = new TreeMap<>();
        private final Map<Integer, Slot> slots = new HashMap<>();
        private final Map<Integer, Page> pages = new TreeMap<>();
        private final Map<TopicId, Growth> growths = new TreeMap<>();
    }

    Replay(PendingReceipts receipts, Losses losses) {
        this.losses = losses;
        this.receipts = receipts;
    }

    void apply(QueueRecord record) {
        switch (record) {
            case QueueRecord.QueueChanged(var name, var meta) -> change(name, queue -> queue.meta = Optional.of(meta));
            case QueueRecord.QueueRemoved(var name) -> change(name, queue -> queue.meta = Optional.empty());
            case QueueRecord.CursorChanged(var name, var partition, var cursor) ->
                change(name, queue -> queue.cursors.put(partition, cursor));
            case QueueRecord.CursorRemoved(var name, var partition) ->
                change(name, queue -> queue.cursors.remove(partition));
            case QueueRecord.SlotChanged(var name, var slot) ->
                change(name, queue -> {
                    queue.slots.put(slot.number(), slot);
                    queue.hasHadPending |= slot.state() instanceof Slot.Pending;
                });
            case QueueRecord.SlotFreed(var name, var number) -> change(name, queue -> queue.slots.remove(number));
            case QueueRecord.PageChanged(var name, var page) ->
                change(name, queue -> queue.pages.put(page.number(), page));
            case QueueRecord.PageFreed(var name, var number) -> change(name, queue -> queue.pages.remove(number));
            case QueueRecord.GrowthChanged(var name, var topic, var growth) ->
                change(name, queue -> queue.growths.put(topic, growth));
            case QueueRecord.GrowthEnded(var name, var topic) -> change(name, queue -> queue.growths.remove(topic));
            case QueueRecord.LossChanged(var name, var partition, var jobs) -> losses.remember(name, partition, jobs);
            case QueueRecord.LossForgotten(var name, var partition) -> losses.forget(name, partition);
            case QueueRecord.TransactionEnded(var producerId, var last) -> receipts.remember(producerId, last);
            case QueueRecord.EndForgotten(var producerId) -> receipts.forget(producerId);
        }
    }

    private void change(String name, Consumer<Stored> change) {
        var queue = stored.computeIfAbsent(name, _ -> new Stored());
        change.accept(queue);
        if (queue.meta.isEmpty()
                && queue.cursors.isEmpty()
                && queue.slots.isEmpty()
                && queue.pages.isEmpty()
                && queue.growths.isEmpty()) {
            stored.remove(name);
        }
    }

    /// Returns the highest metadata index that any stored queue refers to.
    long metadataIndex() {
        return stored.values().stream()
                .flatMap(queue -> queue.meta.stream())
                .mapToLong(QueueMeta::metadataIndex)
                .max()
                .orElse(0);
    }

    /// Builds the queues, and removes the records that an interrupted seek, truncation or deletion has left.
    List<WorkQueue> finish(MemoryShares shares, Rules rules, Changes changes) {
        var queues = new ArrayList<WorkQueue>();
        stored.forEach((name, records) -> {
            var queue = records.meta.map(meta -> new WorkQueue(name, meta, shares, losses, rules));
            records.cursors.forEach((partition, cursor) -> queue.ifPresentOrElse(
                    found -> found.attach(partition, cursor, changes),
                    () -> changes.put(new QueueRecord.CursorRemoved(name, partition))));
            var slots = new ArrayList<>(records.slots.values());
            slots.sort(
                    Comparator.<Slot>comparingLong(slot -> slot.span().start()).thenComparingInt(Slot::number));
            for (var slot : slots) {
                if (queue.isEmpty() || !restore(queue.get(), slot, changes)) {
                    changes.put(new QueueRecord.SlotFreed(name, slot.number()));
                }
                changes.mayEndPart();
            }
            for (var page : records.pages.values()) {
                if (queue.isEmpty() || !restore(queue.get(), page, changes)) {
                    changes.put(new QueueRecord.PageFreed(name, page.number()));
                }
                changes.mayEndPart();
            }
            records.growths.forEach((topic, growth) -> queue.ifPresentOrElse(
                    found -> found.growths().restore(topic, growth),
                    () -> changes.put(new QueueRecord.GrowthEnded(name, topic))));
            queue.filter(_ -> records.hasHadPending)
                    .ifPresent(found -> found.slots().notePending());
            queue.ifPresent(queues::add);
        });
        stored.clear();
        return queues;
    }

    private static Optional<Source> sourceOf(WorkQueue queue, Slot.Span span) {
        return queue.source(span.partition()).filter(source -> source.cursor().generation() == span.generation());
    }

    /// Returns false if the page is obsolete. An interrupted truncation may have left it with jobs beyond the cursor.
    private static boolean restore(WorkQueue queue, Page page, Changes changes) {
        var source = sourceOf(queue, page.first().span());
        if (source.isPresent()) {
            long dueMillis = page.first().attempts() > 0 || page.first().death().isPresent()
                    ? changes.nowMillis() + queue.rules().millisAfterLoad(page.first(), changes.wallMillis())
                    : 0;
            var parked = new Parked(page, source.get(), dueMillis);
            queue.pages().restore(parked);
            queue.pages().remove(parked, source.get().reach(), Long.MAX_VALUE, changes);
        }
        return source.isPresent();
    }

    /// Restores a slot, or returns false if it is obsolete.
    ///
    /// Slots overlap only in the log of a replica that was elected uncleanly while it copied compacted records.
    /// They are cut to fit, because a failed load would stop all queues of the partition for good.
    private static boolean restore(WorkQueue queue, Slot slot, Changes changes) {
        var span = slot.span();
        var found = sourceOf(queue, span);
        if (found.isEmpty()) {
            return false;
        }
        var source = found.get();
        long from = Math.max(span.start(), source.endOfOpen());
        long to = Math.min(span.end(), source.reach());
        if (from >= to) {
            return false;
        }
        // Reuse the source's partition object to save memory: each decoded record has its own copy.
        var fitted = slot.with(
                slot.number(),
                new Slot.Span(
                        source.partition(),
                        span.generation(),
                        from,
                        (int) (to - from),
                        span.epoch(),
                        span.bytesEach(),
                        span.timestampMillis(),
                        span.keyHash()));
        long dueMillis = changes.nowMillis() + queue.rules().millisAfterLoad(fitted, changes.wallMillis());
        queue.slots().restore(new OpenSlot(fitted, source, dueMillis, Recipients.UNKNOWN));
        if (to - from < span.count()) {
            changes.put(new QueueRecord.SlotChanged(queue.name(), fitted));
        }
        return true;
    }
}
