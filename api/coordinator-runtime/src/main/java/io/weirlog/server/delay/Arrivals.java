package io.weirlog.server.delay;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.IntStream;

/// Remembers how many records had entered a step at some of its offsets. Thread-safe.
public final class Arrivals {
    private static final int SAMPLES_MAX = 256;

    /// Each value counts the records before its key.
    private final NavigableMap<Long, Long> samples = new TreeMap<>(Map.of(0L, 0L));

    /// Notes the number of all records so far, which lie before `end`. Neither number ever falls.
    public synchronized void add(long end, long records) {
        samples.put(end, records);
        if (samples.size() > SAMPLES_MAX) {
            // The sample with the closest neighbours costs the least precision.
            var all = List.copyOf(samples.entrySet());
            IntStream.range(1, all.size() - 1)
                    .boxed()
                    .min(Comparator.comparingLong(
                            i -> all.get(i + 1).getValue() - all.get(i - 1).getValue()))
                    .ifPresent(i -> samples.remove(all.get(i).getKey()));
        }
    }

    /// Returns an upper bound of the records from an offset on. It forgets the samples of earlier offsets.
    public synchronized long recordsFrom(long offset) {
        var before = Objects.requireNonNull(samples.floorEntry(offset));
        samples.subMap(0L, false, before.getKey(), false).clear();
        return samples.lastEntry().getValue() - before.getValue();
    }
}
