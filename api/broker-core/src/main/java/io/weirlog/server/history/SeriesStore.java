package io.weirlog.server.history;

import com.google.protobuf.ByteString;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.SequencedMap;
import java.util.function.BiConsumer;
import java.util.function.Predicate;

/// Time series in ring buffers, within a budget of bytes. Time counts in slots. Not thread-safe.
///
/// A full store replaces the series that has been zero or unwritten for longest, and otherwise refuses the new one.
/// Replacing active series would leave none with a whole hour.
final class SeriesStore {
    static final int SLOTS = 240;
    static final int IDLE_SLOTS_MIN = 20;

    /// The heap size of a map entry, a key, a topic id and their headers.
    private static final int OVERHEAD_BYTES = 256;

    private final int width;
    private final long bytesMax;
    /// The series, sorted by `activeSlot`.
    private final SequencedMap<SeriesKey, Series> series = new LinkedHashMap<>();

    private long bytes;
    private long overflowEndSlot = Long.MIN_VALUE;

    /// @param name the name of a group or queue, otherwise empty
    /// @param topicId empty for a series that belongs to no topic
    record SeriesKey(String name, ByteString topicId) {}

    private final class Series {
        /// NaN as the first value of a slot means that it was not measured.
        private final float[] ring = new float[SLOTS * width];
        private long lastSlot;
        /// The slot in which the series was created, or of the last value other than zero.
        private long activeSlot;

        Series(long slot) {
            Arrays.fill(ring, Float.NaN);
            lastSlot = slot;
            activeSlot = slot;
        }

        /// Clears the slots in between, also if the clock was set back.
        void put(long slot, float[] values) {
            long from = Math.min(lastSlot, slot);
            for (long i = Math.min(SLOTS, Math.abs(slot - lastSlot)); i > 0; i--) {
                ring[index(from + i)] = Float.NaN;
            }
            System.arraycopy(values, 0, ring, index(slot), width);
            lastSlot = slot;
        }

        void read(long nowSlot, BiConsumer<Long, float[]> reader) {
            for (long slot = Math.max(nowSlot, lastSlot) - SLOTS + 1; slot <= Math.min(nowSlot, lastSlot); slot++) {
                if (!Float.isNaN(ring[index(slot)])) {
                    reader.accept(slot, Arrays.copyOfRange(ring, index(slot), index(slot) + width));
                }
            }
        }

        private int index(long slot) {
            return Math.floorMod(slot, SLOTS) * width;
        }
    }

    /// @param width the number of values in a slot
    SeriesStore(int width, long bytesMax) {
        this.width = width;
        this.bytesMax = bytesMax;
    }

    void put(SeriesKey key, long slot, float... values) {
        var active = !Arrays.equals(values, new float[width]);
        var known = series.get(key);
        if (known == null) {
            if (active) {
                makeRoom(size(key), slot);
            }
            if (bytes + size(key) > bytesMax) {
                overflowEndSlot = slot + SLOTS;
                return;
            }
            known = new Series(slot);
            series.put(key, known);
            bytes += size(key);
        } else if (active) {
            known.activeSlot = slot;
            series.putLast(key, known);
        }
        known.put(slot, values);
    }

    private void makeRoom(long needed, long slot) {
        while (bytes + needed > bytesMax
                && !series.isEmpty()
                && Math.abs(slot - series.firstEntry().getValue().activeSlot) >= IDLE_SLOTS_MIN) {
            bytes -= size(series.pollFirstEntry().getKey());
            overflowEndSlot = slot + SLOTS;
        }
    }

    /// Frees the series without a measurement in the last [#SLOTS].
    void expire(long nowSlot) {
        if (series.values().removeIf(one -> Math.abs(nowSlot - one.lastSlot) >= SLOTS)) {
            bytes = series.keySet().stream().mapToLong(this::size).sum();
        }
    }

    /// Passes each measurement of the chosen series to the reader, with its slot.
    void read(Predicate<SeriesKey> chosen, long nowSlot, BiConsumer<Long, float[]> reader) {
        series.forEach((key, one) -> {
            if (chosen.test(key)) {
                one.read(nowSlot, reader);
            }
        });
    }

    /// Returns whether a series was refused or replaced in the last [#SLOTS].
    boolean hasOverflowed(long nowSlot) {
        // The clock may have been set back since.
        return nowSlot < overflowEndSlot && overflowEndSlot - nowSlot < 2 * SLOTS;
    }

    long bytes() {
        return bytes;
    }

    private long size(SeriesKey key) {
        return OVERHEAD_BYTES + (long) Character.BYTES * key.name().length() + (long) Float.BYTES * SLOTS * width;
    }
}
