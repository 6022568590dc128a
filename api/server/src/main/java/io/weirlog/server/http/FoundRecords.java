package io.weirlog.server.http;

import com.google.gson.JsonArray;
import io.weirlog.server.grpc.RecordCodec;
import io.weirlog.v1.ConsumedRecord;
import java.util.Comparator;
import java.util.PriorityQueue;

/// The records that a search gives, by time: as many as are wanted, and no more bytes than a page can show.
final class FoundRecords {
    static final int BYTES_MAX = 8 << 20;

    /// Records of one partition stay in their order, also within a millisecond.
    private static final Comparator<Found> BY_TIME = Comparator.comparingLong(
                    (Found one) -> RecordCodec.millis(one.record.getTimestamp()))
            .thenComparingInt(Found::partition)
            .thenComparingLong(one -> one.record.getOffset());

    private final PriorityQueue<Found> found = new PriorityQueue<>(BY_TIME);
    private final int recordsMax;
    private final boolean newest;
    private long bytes;

    private record Found(int partition, ConsumedRecord record) {}

    /// @param newest whether later records take the place of earlier ones; otherwise the first ones stay
    FoundRecords(int recordsMax, boolean newest) {
        this.recordsMax = recordsMax;
        this.newest = newest;
    }

    /// Whether there is no room for another one.
    boolean isFull() {
        return !newest && (found.size() >= recordsMax || bytes >= BYTES_MAX);
    }

    void add(int partition, ConsumedRecord record) {
        found.add(new Found(partition, record));
        bytes += record.getSerializedSize();
        while (newest && found.size() > 1 && (found.size() > recordsMax || bytes > BYTES_MAX)) {
            bytes -= found.remove().record.getSerializedSize();
        }
    }

    JsonArray json(boolean base64) {
        var records = new JsonArray();
        found.stream().sorted(BY_TIME).forEach(one -> {
            var record = RecordsJson.record(one.record, base64);
            record.addProperty("partition", one.partition);
            records.add(record);
        });
        return records;
    }
}
