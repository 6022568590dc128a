package io.weirlog.server.restore;

/// A set of parcel ids with open addressing. It takes at most 24 bytes for an id, a third of a `HashSet`'s size.
public final class ParcelIds {
    /// Zero marks a free slot. The ids are hashes, so their low bits choose the slot.
    private long[] slots = new long[16];

    private int size;
    private boolean hasZero;

    /// Returns whether the id is new.
    public boolean add(long id) {
        if (contains(id)) {
            return false;
        }
        if (id == 0) {
            hasZero = true;
            return true;
        }
        if (++size > slots.length / 4 * 3) {
            var old = slots;
            slots = new long[2 * old.length];
            for (long known : old) {
                slots[slot(known)] = known;
            }
        }
        slots[slot(id)] = id;
        return true;
    }

    public boolean contains(long id) {
        return id == 0 ? hasZero : slots[slot(id)] == id;
    }

    private int slot(long id) {
        int slot = (int) id & (slots.length - 1);
        while (slots[slot] != 0 && slots[slot] != id) {
            slot = (slot + 1) & (slots.length - 1);
        }
        return slot;
    }
}
