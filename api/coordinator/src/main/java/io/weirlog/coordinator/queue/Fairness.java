package io.weirlog.coordinator.queue;

import java.util.Arrays;
import java.util.Optional;

/// Divides a queue's room for open jobs among its priorities and partitions, from feature level 4 on.
final class Fairness {
    /// The lowest priority leaves this part of the queue's capacity to the higher ones.
    private static final int RESERVE_PARTS = 8;
    /// A partition opens no more jobs once its idle ones take three times the memory that is left.
    private static final int IDLE_PER_FREE = 3;

    private final WorkQueue queue;
    private int[] priorities = {};

    Fairness(WorkQueue queue) {
        this.queue = queue;
    }

    void configured(QueueSettings settings) {
        priorities = settings.topics().values().stream()
                .mapToInt(Integer::intValue)
                .distinct()
                .sorted()
                .toArray();
    }

    /// Returns how much of the queue's room the source may use.
    long roomIn(Source source, long room) {
        if (!queue.hasControls()) {
            return room;
        }
        long allowed = room - reserveAbove(source, room + queue.slots().records());
        long idle = source.idleRecords() - QueueMemory.RECORDS_MIN;
        return Math.max(
                0, idle <= 0 ? allowed : Math.min(allowed, queue.memory().roomRecords() - idle / IDLE_PER_FREE));
    }

    private long reserveAbove(Source source, long capacity) {
        int top = priorities.length - 1;
        int rank = Math.max(0, Arrays.binarySearch(priorities, source.priority()));
        return top <= 0 ? 0 : capacity / RESERVE_PARTS * (top - rank) / top;
    }

    /// The limit that keeps some partition from going on.
    Optional<QueueDescription.Limit> limit() {
        long room = queue.room();
        long openMax = queue.settings().openMax();
        long belowLimit = openMax - queue.slots().records();
        if (room == 0) {
            return Optional.of(belowLimit <= 0 ? QueueDescription.Limit.OPEN_RECORDS : QueueDescription.Limit.MEMORY);
        }
        return queue.candidates().stream()
                .filter(source -> queue.hasControls() && isStopped(source, room))
                .findFirst()
                .map(source -> belowLimit <= reserveAbove(source, openMax)
                        ? QueueDescription.Limit.OPEN_RECORDS
                        : QueueDescription.Limit.MEMORY);
    }

    private boolean isStopped(Source source, long room) {
        var ahead = source.lookahead();
        return roomIn(source, room) == 0
                || (!ahead.isEmpty()
                        && queue.memory().pageRoomBytes(source) == 0
                        && queue.pages().keys().blocks(ahead.first(source).keyHash(), source));
    }
}
