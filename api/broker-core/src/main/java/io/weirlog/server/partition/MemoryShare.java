package io.weirlog.server.partition;

import io.weirlog.memory.WorkMemory;
import io.weirlog.server.request.ClientIdentity;
import io.weirlog.server.request.RequestMemory;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;

/// The memory of one request, given back when the last of its results is in.
public final class MemoryShare {
    private final RequestMemory memory;
    private final Optional<ClientIdentity> peer;
    private final long bytes;
    private final WorkMemory.Lease heap;
    private final AtomicInteger outstanding;

    /// @param peer the client to which the memory is charged
    public MemoryShare(RequestMemory memory, Optional<ClientIdentity> peer, long bytes, int results) {
        this(memory, peer, bytes, results, WorkMemory.Lease.UNCOUNTED);
    }

    /// @param heap is closed together with the memory
    public MemoryShare(
            RequestMemory memory, Optional<ClientIdentity> peer, long bytes, int results, WorkMemory.Lease heap) {
        this.heap = heap;
        this.memory = memory;
        this.peer = peer;
        this.bytes = bytes;
        this.outstanding = new AtomicInteger(results);
    }

    public void release() {
        if (outstanding.decrementAndGet() == 0) {
            memory.release(peer, bytes);
            heap.close();
        }
    }
}
