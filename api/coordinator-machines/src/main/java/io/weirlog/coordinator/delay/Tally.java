package io.weirlog.coordinator.delay;

import io.weirlog.common.TopicId;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// Counts the records in one step by topic and generation. Its size depends only on the number of topics.
public final class Tally {
    /// The approximate overhead of a parcel in its own batch, excluding its records and its topic's name.
    private static final int ENVELOPE_BYTES = 128;

    private final Map<Key, Count> counts = new LinkedHashMap<>();

    private record Key(TopicId topicId, int generation) {}

    /// @param overdueRecords those of `records` that were due while their partition could not take them
    /// @param bytes the size in one replica
    public record Count(TopicId topicId, String topic, int generation, long records, long overdueRecords, long bytes) {}

    Tally() {}

    static long storedBytes(DelayedBatch parcel) {
        return (long) ENVELOPE_BYTES
                + parcel.address().topic().length()
                + parcel.content().records().size();
    }

    void add(DelayedBatch parcel) {
        change(parcel, 1);
    }

    void remove(DelayedBatch parcel) {
        change(parcel, -1);
    }

    private void change(DelayedBatch parcel, long sign) {
        var id = parcel.address().partition().topicId();
        var topic = parcel.address().topic();
        long records = sign * parcel.content().count();
        var key = new Key(id, parcel.address().generation());
        var old = counts.getOrDefault(key, new Count(id, topic, key.generation(), 0, 0, 0));
        if (old.records() + records == 0) {
            counts.remove(key);
            return;
        }
        long overdue = old.overdueRecords() + (parcel.postponements() > 0 ? records : 0);
        counts.put(
                key,
                new Count(
                        id,
                        topic,
                        key.generation(),
                        old.records() + records,
                        overdue,
                        old.bytes() + sign * storedBytes(parcel)));
    }

    List<Count> counts() {
        return List.copyOf(counts.values());
    }
}
