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
    static final MappedIndexes OF_PROCESS = new MappedIndexes(8192, Arena::ofShared);

    /// A segment whose indexes are mapped.
    public interface Owner {
        void unmapIndexes();
    }

    private final int segmentsMax;
    private final Supplier<Arena> arenas;
    private final SequencedSet<Owner> mapped = new LinkedHashSet<>();

    /// @param arenas supplies an arena for each segment's indexes; all threads that read the log must have access to it
    public MappedIndexes(int segmentsMax, Supplier<Arena> arenas) {
        this.segmentsMax = segmentsMax;
        this.arenas = arenas;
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
