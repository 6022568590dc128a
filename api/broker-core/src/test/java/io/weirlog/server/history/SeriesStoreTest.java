package io.weirlog.server.history;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.weirlog.server.history.SeriesStore.SeriesKey;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class SeriesStoreTest {
    private static final int BYTES_MAX = 10_000;

    private final SeriesStore store = new SeriesStore(1, BYTES_MAX);

    private static SeriesKey key(String name) {
        return new SeriesKey(name, ByteString.EMPTY);
    }

    private Map<Long, Float> read(String name, long nowSlot) {
        var read = new TreeMap<Long, Float>();
        store.read(key(name)::equals, nowSlot, (slot, values) -> read.put(slot, values[0]));
        return read;
    }

    @Test
    void aSeriesEqualsASortedMapWhileTheClockJumps() {
        var random = new Random(1);
        var model = new TreeMap<Long, Float>();
        long slot = 1_000_000;
        for (int i = 0; i < 2_000; i++) {
            slot += random.nextInt(100) == 0 ? random.nextInt(-300, 300) : random.nextInt(4);
            store.put(key("a"), slot, (float) i);
            model.tailMap(slot).clear();
            model.headMap(slot - SeriesStore.SLOTS, true).clear();
            model.put(slot, (float) i);
            long later = slot + random.nextInt(300);
            assertEquals(model.tailMap(later - SeriesStore.SLOTS, false), read("a", later), "step " + i);
        }
    }

    @Test
    void aFloodOfNamesStaysInTheBudgetAndSparesActiveSeries() {
        for (int slot = 0; slot < 1_000; slot++) {
            store.put(key("steady"), slot, 1);
            store.put(key("x".repeat(slot)), slot, 1);
            assertTrue(store.bytes() <= BYTES_MAX);
        }
        assertEquals(SeriesStore.SLOTS, read("steady", 999).size());
        assertTrue(store.hasOverflowed(999));
        assertFalse(store.hasOverflowed(0), "after the clock was set back");
        store.expire(999 + SeriesStore.SLOTS);
        assertEquals(0, store.bytes());
        assertFalse(store.hasOverflowed(999 + SeriesStore.SLOTS));
    }

    @Test
    void anIdleSeriesMakesRoomForAnActiveOne() {
        long last = SeriesStore.IDLE_SLOTS_MIN;
        for (long slot = 0; slot <= last; slot++) {
            for (int i = 0; i < 20; i++) {
                store.put(key("idle-" + i), slot, 0);
            }
            store.put(key("behind"), slot, 7);
        }
        assertEquals(Map.of(last, 7f), read("behind", last));
    }
}
