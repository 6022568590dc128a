package io.weirlog.simulation;

import io.weirlog.memory.HeapAccount;
import io.weirlog.memory.Holder;

/// Takes a part of a node's account, as other state would. It stays across restarts.
public final class Ballast {
    /// Not `NODE`, which would shrink the registered room and make replicas leave the node.
    private static final Holder HOLDER = Holder.GROUPS;

    private HeapAccount account = HeapAccount.unlimited();
    private long bytes;
    private long files;

    void moveTo(HeapAccount next) {
        account = next;
        next.heap().charge(HOLDER, bytes);
        next.files().charge(HOLDER, files);
    }

    /// Returns the account of the node's latest life.
    public HeapAccount account() {
        return account;
    }

    /// Fills the heap until this many 128ths of its room, plus `moreBytes`, are free. Negative numbers overdraw it.
    public void leaveHeap(int steps, long moreBytes) {
        var heap = account.heap();
        long added = heap.room() - heap.used() + heap.used(Holder.CACHES) - heap.room() / 128 * steps - moreBytes;
        heap.charge(HOLDER, added);
        bytes += added;
    }

    public void leaveFiles(long free) {
        long added = account.files().free() - free;
        account.files().charge(HOLDER, added);
        files += added;
    }

    public void drop() {
        account.heap().release(HOLDER, bytes);
        account.files().release(HOLDER, files);
        bytes = 0;
        files = 0;
    }
}
