package io.weirlog.server.http;

import io.weirlog.server.partition.RecordCodec;
import io.weirlog.v1.ConsumedRecord;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.LongConsumer;

/// The results of a search, bounded in number and bytes.
///
/// A search for the newest drops old records to make room, and always a partition's lowest offset. So one offset
/// for each partition says where the search continues, however the timestamps are ordered.
final class FoundRecords {
    static final int BYTES_MAX = 8 << 20;
    /// The heap that a record or a header takes beyond its content.
    private static final long OBJECT_BYTES = 256;
    /// A record is copied as bytes and as text while it is written.
    private static final int WRITTEN_COPIES = 3;

    /// Records of one partition stay in their order, also within a millisecond.
    private static final Comparator<Found> BY_TIME = Comparator.comparingLong(Found::millis)
            .thenComparingInt(Found::partition)
            .thenComparingLong(one -> one.record().getOffset());

    private final Map<Integer, NavigableMap<Long, Found>> partitions = new HashMap<>();
    /// The record with the lowest offset of each partition.
    private final NavigableSet<Found> heads = new TreeSet<>(BY_TIME);
    private final Map<Integer, Long> droppedEnds = new HashMap<>();
    private final int recordsMax;
    private final boolean newest;
    private int count;
    private long bytes;
    private long headers;
    private long largestBytes;
    private long chargedBytes;

    record Found(int partition, ShownRecord shown) {
        ConsumedRecord record() {
            return shown.record();
        }

        long millis() {
            return RecordCodec.millis(record().getTimestamp());
        }
    }

    /// @param newest whether later records take the place of earlier ones; otherwise the first ones stay
    FoundRecords(int recordsMax, boolean newest) {
        this.recordsMax = recordsMax;
        this.newest = newest;
    }

    /// Whether there is no room for another record.
    boolean isFull() {
        return !newest && (count >= recordsMax || bytes >= BYTES_MAX);
    }

    /// Returns how many more records can be added at most.
    long room() {
        return newest ? Long.MAX_VALUE : recordsMax - count;
    }

    void add(int partition, ShownRecord shown) {
        var record = shown.record();
        if (record.getOffset() < droppedEnd(partition)) {
            return;
        }
        var records = records(partition);
        if (!records.isEmpty()) {
            heads.remove(records.firstEntry().getValue());
        }
        records.put(record.getOffset(), new Found(partition, shown));
        heads.add(records.firstEntry().getValue());
        count++;
        bytes += shown.bytes();
        headers += record.getHeadersCount();
        largestBytes = Math.max(largestBytes, shown.bytes());
        while (newest && count > 1 && (count > recordsMax || bytes > BYTES_MAX)) {
            var oldest = heads.first();
            droppedEnds.put(oldest.partition, oldest.record().getOffset() + 1);
            removeFirst(records(oldest.partition));
        }
    }

    /// Forgets a partition's records before an offset, as if they had not been searched.
    void discardBefore(int partition, long offset) {
        var records = records(partition);
        while (!records.isEmpty() && records.firstKey() < offset) {
            removeFirst(records);
        }
        if (droppedEnd(partition) <= offset) {
            droppedEnds.remove(partition);
        }
    }

    private void removeFirst(NavigableMap<Long, Found> records) {
        var removed = records.pollFirstEntry().getValue();
        heads.remove(removed);
        count--;
        bytes -= removed.shown.bytes();
        headers -= removed.record().getHeadersCount();
        if (!records.isEmpty()) {
            heads.add(records.firstEntry().getValue());
        }
    }

    private NavigableMap<Long, Found> records(int partition) {
        return partitions.computeIfAbsent(partition, _ -> new TreeMap<>());
    }

    /// Returns one past the highest offset that was dropped for lack of room, or 0.
    long droppedEnd(int partition) {
        return droppedEnds.getOrDefault(partition, 0L);
    }

    /// Returns whether there is no room for records of this time or older.
    boolean excludes(long millis) {
        return (count >= recordsMax || !droppedEnds.isEmpty())
                && !heads.isEmpty()
                && millis <= heads.first().millis();
    }

    /// Takes the memory by which the results have grown beyond their largest size so far.
    void charge(LongConsumer memory) {
        long heapBytes = bytes + OBJECT_BYTES * (count + headers) + WRITTEN_COPIES * largestBytes;
        if (heapBytes > chargedBytes) {
            memory.accept(heapBytes - chargedBytes);
            chargedBytes = heapBytes;
        }
    }

    List<Found> byTime() {
        return partitions.values().stream()
                .flatMap(one -> one.values().stream())
                .sorted(BY_TIME)
                .toList();
    }
}
