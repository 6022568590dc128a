package io.weirlog.coordinator.queue;

import io.weirlog.common.TopicId;
import io.weirlog.common.TopicPartition;
import io.weirlog.coordinator.queue.message.Totals;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/// The latest record of each key of a log, read in the plainest way.
final class StoredState {
    private final Map<Long, QueueRecord> ended = new HashMap<>();
    private final Map<QueueRecord, QueueRecord> losses = new HashMap<>();
    private final Map<String, Queue> queues = new HashMap<>();

    static final class Queue {
        Optional<QueueMeta> meta = Optional.empty();
        final Map<TopicPartition, Cursor> cursors = new LinkedHashMap<>();
        final Map<Integer, Slot> slots = new TreeMap<>();
        final Map<Integer, Page> pages = new TreeMap<>();
        final Map<TopicId, Growth> growths = new TreeMap<>();

        /// Each parked job as a slot, in the order of the keys' lines.
        List<Slot> parked() {
            var jobs = new ArrayList<Slot>();
            var sorted = new ArrayList<>(pages.values());
            sorted.sort(Comparator.comparingLong(Page::sequence));
            for (var page : sorted) {
                for (var rest = page.offsets(); rest.count() > 0; rest = rest.without(0, rest.first() + 1)) {
                    jobs.add(page.with(rest).first());
                }
            }
            return jobs;
        }

        long parkedRetries() {
            return pages.values().stream()
                    .filter(page ->
                            page.first().attempts() > 0 && page.first().death().isEmpty())
                    .mapToLong(page -> page.offsets().count())
                    .sum();
        }

        long recordsInSlots() {
            return slots.values().stream()
                    .mapToLong(slot -> slot.span().count())
                    .sum();
        }

        /// The slots, and then the parked jobs.
        List<Slot> unfinished() {
            var all = new ArrayList<>(slots.values());
            all.addAll(parked());
            return all;
        }

        boolean isVoid(Slot slot) {
            var cursor = cursors.get(slot.span().partition());
            return meta.isEmpty()
                    || cursor == null
                    || cursor.generation() != slot.span().generation()
                    || (slot.span().start() >= cursor.position().offset()
                            && !cursor.marks().singles().contains(slot.span().start()));
        }

        Totals totals() {
            var totals = meta.map(QueueMeta::formerTotals).orElse(Totals.ZERO);
            for (var cursor : cursors.values()) {
                totals = totals.plus(cursor.totals());
            }
            return totals;
        }

        /// The offsets before a cursor that are neither open nor counted. A single kick lowers it by one, and otherwise
        /// only a seek or a truncation may change it.
        long unaccounted(TopicPartition partition, Cursor cursor) {
            var totals = cursor.totals();
            long rest = cursor.position().offset() - totals.done() - totals.dead() - totals.gone() - totals.skipped();
            for (var slot : unfinished()) {
                rest -= slot.span().generation() == cursor.generation()
                                && slot.span().partition().equals(partition)
                                && !isVoid(slot)
                        ? slot.span().count()
                        : 0;
            }
            return rest;
        }
    }

    Queue queue(String name) {
        return queues.computeIfAbsent(name, _ -> new Queue());
    }

    Set<QueueRecord> records() {
        var records = new HashSet<>(ended.values());
        records.addAll(losses.values());
        queues.forEach((name, queue) -> {
            queue.meta.ifPresent(meta -> records.add(new QueueRecord.QueueChanged(name, meta)));
            queue.cursors.forEach((id, cursor) -> records.add(new QueueRecord.CursorChanged(name, id, cursor)));
            queue.slots.values().forEach(slot -> records.add(new QueueRecord.SlotChanged(name, slot)));
            queue.pages.values().forEach(page -> records.add(new QueueRecord.PageChanged(name, page)));
            queue.growths.forEach((id, growth) -> records.add(new QueueRecord.GrowthChanged(name, id, growth)));
        });
        return records;
    }

    void apply(QueueRecord record) {
        switch (record) {
            case QueueRecord.QueueChanged(var name, var meta) -> queue(name).meta = Optional.of(meta);
            case QueueRecord.QueueRemoved(var name) -> queue(name).meta = Optional.empty();
            case QueueRecord.CursorChanged(var name, var partition, var cursor) ->
                queue(name).cursors.put(partition, cursor);
            case QueueRecord.CursorRemoved(var name, var partition) ->
                queue(name).cursors.remove(partition);
            case QueueRecord.SlotChanged(var name, var slot) ->
                queue(name).slots.put(slot.number(), slot);
            case QueueRecord.SlotFreed(var name, var number) ->
                queue(name).slots.remove(number);
            case QueueRecord.PageChanged(var name, var page) ->
                queue(name).pages.put(page.number(), page);
            case QueueRecord.PageFreed(var name, var number) ->
                queue(name).pages.remove(number);
            case QueueRecord.GrowthChanged(var name, var topic, var growth) ->
                queue(name).growths.put(topic, growth);
            case QueueRecord.GrowthEnded(var name, var topic) ->
                queue(name).growths.remove(topic);
            case QueueRecord.LossChanged _ -> losses.put(Changes.tombstone(record), record);
            case QueueRecord.LossForgotten _ -> losses.remove(record);
            case QueueRecord.TransactionEnded(var producerId, var _) -> ended.put(producerId, record);
            case QueueRecord.EndForgotten(var producerId) -> ended.remove(producerId);
        }
    }
}
