package io.weirlog.server.transaction;

import io.weirlog.server.ServerProblems;
import io.weirlog.server.request.ClientIdentity;
import io.weirlog.server.request.ProblemException;
import io.weirlog.server.request.RequestMemory;
import io.weirlog.server.request.RequestOrigin;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;

/// Reserves request memory for the current client's request, until its appends have reserved their own. Thread-safe.
public final class HeldRequest {
    private final Optional<ClientIdentity> client =
            Optional.of(RequestOrigin.current().client());
    private final RequestMemory memory;
    private final long bytes;
    private final AtomicBoolean released = new AtomicBoolean();

    /// @throws ProblemException if there is no room
    public HeldRequest(RequestMemory memory, long bytes) {
        this.memory = memory;
        this.bytes = bytes;
        ProblemException.throwIfPresent(memory.tryAcquire(client, bytes).limit().map(ServerProblems::overloaded));
    }

    /// Releases the memory. Further calls do nothing.
    public void release() {
        if (released.compareAndSet(false, true)) {
            memory.release(client, bytes);
        }
    }
}
