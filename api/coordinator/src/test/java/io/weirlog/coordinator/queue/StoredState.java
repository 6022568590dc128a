package io.weirlog.coordinator.queue;

import io.weirlog.common.TopicPartition;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/// The latest record of each key of a log, read in the plainest way.
final class StoredState {
    private final Map<Long, QueueRecord> ended = new HashMap<>();
    private final Map<String, Queue> queues = new HashMap<>();

    static final class Queue {
        Optional<QueueMeta> meta = Optional.empty();
        final Map<TopicPartition, Cursor> cursors = new LinkedHashMap<>();
        final Map<Integer, Slot> slots = new TreeMap<>();

        boolean hasControls() {
            return meta.filter(QueueMeta::controls).isPresent();
        }

        boolean isVoid(Slot slot) {
            var cursor = cursors.get(slot.span().partition());
            return meta.isEmpty()
                    || cursor == null
                    || cursor.generation() != slot.span().generation()
                    || slot.span().start() >= cursor.position().offset();
        }

        Totals totals() {
            var totals = meta.map(QueueMeta::formerTotals).orElse(Totals.ZERO);
            for (var cursor : cursors.values()) {
                totals = totals.plus(cursor.totals());
            }
            return totals;
        }

        /// The offsets before a cursor that are neither open nor counted. Only a seek or a truncation may change this.
        long unaccounted(TopicPartition partition, Cursor cursor) {
            var totals = cursor.totals();
            long rest = cursor.position().offset() - totals.done() - totals.dead() - totals.gone() - totals.skipped();
            for (var slot : slots.values()) {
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
        queues.forEach((name, queue) -> {
            queue.meta.ifPresent(meta -> records.add(new QueueRecord.QueueChanged(name, meta)));
            queue.cursors.forEach((id, cursor) -> records.add(new QueueRecord.CursorChanged(name, id, cursor)));
            queue.slots.values().forEach(slot -> records.add(new QueueRecord.SlotChanged(name, slot)));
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
            case QueueRecord.TransactionEnded(var producerId, var _) -> ended.put(producerId, record);
            case QueueRecord.EndForgotten(var producerId) -> ended.remove(producerId);
        }
    }
}
