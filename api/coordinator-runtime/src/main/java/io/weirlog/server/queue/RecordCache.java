package io.weirlog.server.queue;

import io.weirlog.common.LeaderEpoch;
import io.weirlog.common.TopicPartition;
import io.weirlog.memory.HeapAccount;
import io.weirlog.memory.Holder;
import io.weirlog.memory.Ledger;
import io.weirlog.v1.ConsumedRecord;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/// Keeps unpacked records for a few seconds, so that the jobs of one batch share a read. It is bounded in bytes, and
/// drops the oldest chunk first. Thread-safe.
final class RecordCache {
    /// Deleted records can still be delivered for this long.
    static final long AGE_NANOS_MAX = TimeUnit.SECONDS.toNanos(2);
    /// The heap overhead of one record or header.
    private static final int OBJECT_BYTES = 200;
    /// Workers read near the cursors of a few queues. More chunks would only keep finished jobs.
    private static final int CHUNKS_PER_PARTITION_MAX = 8;

    private final Ledger heap;
    private final long bytesMax;
    private final LongSupplier nanoTime;
    private final Map<TopicPartition, Deque<Entry>> byPartition = new HashMap<>();
    private final LinkedHashMap<Long, Entry> byAge = new LinkedHashMap<>();
    private long bytes;
    private long nextNumber;

    private record Entry(long number, TopicPartition partition, RecordChunk chunk, long bytes, long sinceNanos) {}

    RecordCache(HeapAccount account, long bytesMax, LongSupplier nanoTime) {
        this.heap = account.heap();
        this.bytesMax = bytesMax;
        this.nanoTime = nanoTime;
        var _ = account.whenFull(Holder.CACHES, this::giveWay);
    }

    /// @param epoch the leader epoch of the wanted record
    synchronized Optional<RecordChunk> find(TopicPartition partition, long offset, LeaderEpoch epoch) {
        evict();
        var entries = byPartition.get(partition);
        if (entries != null) {
            for (var entry : entries.reversed()) {
                var chunk = entry.chunk();
                if (chunk.start() <= offset && offset < chunk.end() && epoch.equals(chunk.epoch())) {
                    return Optional.of(chunk);
                }
            }
        }
        return Optional.empty();
    }

    /// Returns the end of the partition's newest chunk.
    synchronized OptionalLong end(TopicPartition partition) {
        var entries = byPartition.get(partition);
        return entries == null
                ? OptionalLong.empty()
                : OptionalLong.of(entries.getLast().chunk().end());
    }

    /// Returns the size of a chunk that leaves room for the other partitions.
    synchronized long shareBytes() {
        return bytesMax / (2L * CHUNKS_PER_PARTITION_MAX * (byPartition.size() + 1));
    }

    void add(TopicPartition partition, RecordChunk chunk) {
        long size = OBJECT_BYTES;
        var kept = new ArrayList<ConsumedRecord>();
        long end = chunk.end();
        for (var record : chunk.records()) {
            long more = record.getSerializedSize() + OBJECT_BYTES * (1L + record.getHeadersCount());
            if (size + more > bytesMax / 2) {
                end = record.getOffset();
                break;
            }
            size += more;
            kept.add(record);
        }
        synchronized (this) {
            var entry = new Entry(
                    nextNumber++,
                    partition,
                    new RecordChunk(chunk.start(), end, kept, chunk.epoch()),
                    size,
                    nanoTime.getAsLong());
            var entries = byPartition.computeIfAbsent(partition, _ -> new ArrayDeque<>());
            entries.add(entry);
            byAge.put(entry.number(), entry);
            bytes += size;
            heap.charge(Holder.CACHES, size);
            if (entries.size() > CHUNKS_PER_PARTITION_MAX) {
                dropOldest(partition);
            }
            evict();
            giveWay(heap.used() - heap.room());
        }
    }

    /// Keeps the newest chunk, because its jobs would otherwise unpack their batch one by one.
    private synchronized void giveWay(long wantedBytes) {
        long targetBytes = bytes - wantedBytes;
        while (bytes > targetBytes && byAge.size() > 1) {
            dropOldest(byAge.firstEntry().getValue().partition());
        }
    }

    private void evict() {
        long now = nanoTime.getAsLong();
        while (!byAge.isEmpty()) {
            var oldest = byAge.firstEntry().getValue();
            if (bytes <= bytesMax && now - oldest.sinceNanos() < AGE_NANOS_MAX) {
                return;
            }
            dropOldest(oldest.partition());
        }
    }

    private void dropOldest(TopicPartition partition) {
        var entries = Objects.requireNonNull(byPartition.get(partition));
        var entry = entries.remove();
        byAge.remove(entry.number());
        bytes -= entry.bytes();
        heap.release(Holder.CACHES, entry.bytes());
        if (entries.isEmpty()) {
            byPartition.remove(partition);
        }
    }
}
