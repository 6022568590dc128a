package io.weirlog.server.http;

import io.weirlog.server.partition.RecordCodec;
import io.weirlog.v1.ConsumedRecord;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.LongConsumer;

/// The results of a search, bounded in number and bytes.
///
/// The partitions are merged by time: a search for the newest drops old records to make room, and a search forwards
/// drops new ones. A dropped record is always its partition's farthest from where the search began. So one offset for
/// each partition says where the search continues, however the timestamps are ordered.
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

    /// The records of each partition, the farthest first.
    private final Map<Integer, NavigableMap<Long, Found>> partitions = new HashMap<>();
    /// The farthest record of each partition, in the order in which they would be dropped.
    private final NavigableSet<Found> heads;

    private final Map<Integer, Dropped> dropped = new HashMap<>();
    private final int recordsMax;
    private final boolean newest;
    private int count;
    private long bytes;
    private long headers;
    private long largestBytes;
    private long chargedBytes;

    /// The nearest record of a partition for which there was no room.
    record Dropped(long offset, long rank) {}

    /// @param rank how many records of the partition the same [RecordSearch] has looked at before this one
    record Found(int partition, ShownRecord shown, long rank) {
        ConsumedRecord record() {
            return shown.record();
        }

        long millis() {
            return RecordCodec.millis(record().getTimestamp());
        }
    }

    /// @param newest whether the newest records stay; otherwise the oldest do
    FoundRecords(int recordsMax, boolean newest) {
        this.recordsMax = recordsMax;
        this.newest = newest;
        this.heads = new TreeSet<>(newest ? BY_TIME : BY_TIME.reversed());
    }

    /// Whether another record can only take the place of one.
    boolean isFull() {
        return count >= recordsMax || !dropped.isEmpty();
    }

    /// Returns how many records of a partition a search needs at most, if all of them match.
    long room() {
        return newest ? Long.MAX_VALUE : recordsMax;
    }

    void add(Found found) {
        var record = found.record();
        var last = dropped.get(found.partition);
        if (last != null && (newest ? record.getOffset() < last.offset : record.getOffset() > last.offset)) {
            return;
        }
        var records = records(found.partition);
        if (!records.isEmpty()) {
            heads.remove(records.firstEntry().getValue());
        }
        records.put(record.getOffset(), found);
        heads.add(records.firstEntry().getValue());
        count++;
        bytes += found.shown.bytes();
        headers += record.getHeadersCount();
        largestBytes = Math.max(largestBytes, found.shown.bytes());
        while (count > 1 && (count > recordsMax || bytes > BYTES_MAX)) {
            var farthest = heads.first();
            dropped.put(farthest.partition, new Dropped(farthest.record().getOffset(), farthest.rank));
            removeFirst(records(farthest.partition));
        }
    }

    /// Forgets a partition's records before an offset, as if the search for the newest had not reached them.
    void discardBefore(int partition, long offset) {
        var records = records(partition);
        while (!records.isEmpty() && records.firstKey() < offset) {
            removeFirst(records);
        }
        dropped.computeIfPresent(partition, (_, one) -> one.offset < offset ? null : one);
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
        return partitions.computeIfAbsent(
                partition, _ -> newest ? new TreeMap<>() : new TreeMap<>(Comparator.reverseOrder()));
    }

    Optional<Dropped> dropped(int partition) {
        return Optional.ofNullable(dropped.get(partition));
    }

    /// Returns whether there is no room for a partition's records from one of this time on.
    boolean excludes(int partition, long millis) {
        if (!isFull() || heads.isEmpty()) {
            return dropped.containsKey(partition);
        }
        long farthestMillis = heads.first().millis();
        return dropped.containsKey(partition) || (newest ? millis <= farthestMillis : millis >= farthestMillis);
    }

    boolean keepsNewest() {
        return newest;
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
