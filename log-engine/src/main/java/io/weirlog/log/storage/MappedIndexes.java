package io.weirlog.log.storage;

import java.lang.foreign.Arena;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;
import java.util.function.Supplier;

/// Limits how many closed segments have their indexes mapped. A process may usually have 65,530 mappings
/// (`vm.max_map_count`), and appends need some of them. The oldest mapping is released first.
public final class MappedIndexes {
    private static final int SEGMENTS_MAX = 8192;
    /// Mapped indexes take about 2 KiB of heap, which the node's account omits. So they get a 32nd of it.
    private static final int HEAP_BYTES_PER_SEGMENT = 64 << 10;

    static final MappedIndexes OF_PROCESS = new MappedIndexes(SEGMENTS_MAX, Arena::ofShared);

    /// A segment whose indexes are mapped.
    public interface Owner {
        void unmapIndexes();
    }

    private volatile int segmentsMax;
    private final Supplier<Arena> arenas;
    private final SequencedSet<Owner> mapped = new LinkedHashSet<>();

    /// @param arenas supplies an arena for each segment's indexes; all threads that read the log must have access to it
    public MappedIndexes(int segmentsMax, Supplier<Arena> arenas) {
        this.segmentsMax = segmentsMax;
        this.arenas = arenas;
    }

    /// Lowers the limit of this process if its heap is small.
    public static void limitForHeap(long heapBytes) {
        OF_PROCESS.segmentsMax = (int) Math.min(heapBytes / HEAP_BYTES_PER_SEGMENT, SEGMENTS_MAX);
    }

    public Arena newArena() {
        return arenas.get();
    }

    /// Registers a segment and unmaps the surplus. The caller must hold no segment's lock, because this takes others.
    public void mapped(Owner segment) {
        add(segment).forEach(Owner::unmapIndexes);
    }

    private synchronized List<Owner> add(Owner segment) {
        mapped.add(segment);
        List<Owner> surplus = new ArrayList<>();
        while (mapped.size() > segmentsMax) {
            surplus.add(mapped.removeFirst());
        }
        return surplus;
    }

    public synchronized void closed(Owner segment) {
        mapped.remove(segment);
    }
}
