package io.weirlog.coordinator.queue;

import io.weirlog.coordinator.queue.message.QueueDescription;
import io.weirlog.coordinator.queue.message.QueueSettings;
import java.util.Arrays;
import java.util.Optional;

/// Divides a queue's capacity for open jobs among its priorities and partitions.
final class Fairness {
    /// The lowest priority leaves the queue's capacity divided by this number to the higher priorities.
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

    /// Returns how many of the source's parked retries may be opened, if the queue may open `room` more jobs.
    long retryRoomIn(Source source, long room) {
        long allowed = room - reserveAbove(source, room + queue.slots().records());
        return Math.max(0, Math.min(allowed, memoryRoom(source.idleRecords(), 0)));
    }

    /// Returns how many first attempts the source may open, if the queue may open `room` more jobs.
    long firstAttemptRoomIn(Source source, long room) {
        return Math.clamp(belowLimit(source), 0, retryRoomIn(source, room));
    }

    /// Returns how many unread jobs the source may open. The memory of parked jobs limits only unread jobs, because
    /// parked jobs must be able to run to free it.
    long unreadRoomIn(Source source, long room) {
        long idle = source.idleRecords() + source.pages().bytes() / QueueMemory.RECORD_BYTES;
        return Math.clamp(memoryRoom(idle, queue.memory().keptFreeRecords()), 0, firstAttemptRoomIn(source, room));
    }

    private long memoryRoom(long idleRecords, long keptFreeRecords) {
        long idle = idleRecords - QueueMemory.RECORDS_MIN;
        return idle <= 0
                ? Long.MAX_VALUE
                : queue.memory().roomRecords() - Math.max(idle / IDLE_PER_FREE, keptFreeRecords);
    }

    /// Returns the jobs that count against `openMax`. Parked retries count only if the user has lowered that limit to
    /// bound the work in progress, perhaps to one job. The default limit only protects memory.
    private long openJobs() {
        boolean isLowered = queue.settings().openMax() < QueueSettings.DEFAULT.openMax();
        return queue.slots().records() + (isLowered ? queue.pages().retries() : 0);
    }

    private long belowLimit(Source source) {
        int openMax = queue.settings().openMax();
        return openMax - reserveAbove(source, openMax) - openJobs();
    }

    private long reserveAbove(Source source, long capacity) {
        int top = priorities.length - 1;
        int rank = Math.max(0, Arrays.binarySearch(priorities, source.priority()));
        return top <= 0 ? 0 : capacity / RESERVE_PARTS * (top - rank) / top;
    }

    /// Returns the limit that currently keeps a partition from opening more jobs, if any.
    Optional<QueueDescription.Limit> limit() {
        long room = queue.room();
        boolean isAtLimit = openJobs() >= queue.settings().openMax();
        if (isAtLimit || room == 0) {
            return Optional.of(isAtLimit ? QueueDescription.Limit.OPEN_RECORDS : QueueDescription.Limit.MEMORY);
        }
        return queue.candidates().stream()
                .filter(source -> isStopped(source, room))
                .findFirst()
                .map(source ->
                        belowLimit(source) <= 0 ? QueueDescription.Limit.OPEN_RECORDS : QueueDescription.Limit.MEMORY);
    }

    private boolean isStopped(Source source, long room) {
        var ahead = source.lookahead();
        return unreadRoomIn(source, room) == 0
                || (!ahead.isEmpty()
                        && queue.memory().pageRoomBytes(source) == 0
                        && queue.pages().keys().blocks(ahead.first(source).keyHash(), source));
    }
}
