package io.weirlog.server.queue;

import io.weirlog.common.TopicPartition;
import io.weirlog.coordinator.queue.message.Demand;
import java.util.HashMap;
import java.util.Map;

/// Bounds the offers that are on their way to one coordinator. After a load all its partitions ask at once, and their
/// offers could fill the heap before the coordinator has charged or dropped them. Coordinator's thread only.
///
/// A demand beyond the window is made smaller, not delayed, so that a silent leader stops no other partition. The queue
/// asks again after a short offer.
final class OfferWindow {
    static final int RECORDS_MIN = 16;

    /// A record in its own batch takes about 100 bytes, so the 16 coordinators take at most a 16th of the heap.
    private static final int HEAP_BYTES_PER_RECORD = 100 * 16 * 16;

    private final Map<Asker, Integer> granted = new HashMap<>();
    private long freeRecords;

    private record Asker(String queue, TopicPartition partition) {}

    OfferWindow(long heapBytes) {
        freeRecords = heapBytes / HEAP_BYTES_PER_RECORD;
    }

    /// Returns the demand to send. One that waits for new records takes no room, because its partition is drained.
    Demand admit(Demand demand) {
        release(demand);
        if (demand.waits() || demand.recordsMax() <= RECORDS_MIN) {
            return demand;
        }
        int records = Math.clamp(freeRecords, RECORDS_MIN, demand.recordsMax());
        granted.put(new Asker(demand.queue(), demand.partition()), records);
        freeRecords -= records;
        return demand.withRecordsMax(records);
    }

    /// Frees the room of a demand that was answered or replaced.
    void release(Demand demand) {
        var records = granted.remove(new Asker(demand.queue(), demand.partition()));
        freeRecords += records == null ? 0 : records;
    }
}
