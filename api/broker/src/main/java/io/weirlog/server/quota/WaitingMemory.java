package io.weirlog.server.quota;

import io.weirlog.server.request.ClientIdentity;
import io.weirlog.server.request.MemoryBudget;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Bounds the memory of requests that wait for a quota, apart from the memory of all other requests. A user gets at
/// most three quarters of what the others leave. Thread-safe.
final class WaitingMemory {
    private static final int HELD_PER_FREE_BYTE_MAX = 3;

    private final Map<List<String>, Long> held = new HashMap<>();
    private long freeBytes;

    WaitingMemory(long bytesMax) {
        this.freeBytes = bytesMax;
    }

    /// The memory of one waiting request.
    final class Place implements MemoryBudget {
        private final List<String> owner;
        private long bytes;
        private boolean closed;

        /// Clients without a login differ only by their ids.
        Place(ClientIdentity client) {
            boolean isUser = client.principal() instanceof ClientIdentity.Principal.User;
            this.owner = List.of(client.principalName(), isUser ? "" : client.clientId());
        }

        @Override
        public boolean add(long more) {
            synchronized (WaitingMemory.this) {
                if (closed) {
                    return true;
                }
                long owned = held.getOrDefault(owner, 0L) + more;
                if (more > 0 && owned > HELD_PER_FREE_BYTE_MAX * (freeBytes - more)) {
                    return false;
                }
                if (owned == 0) {
                    held.remove(owner);
                } else {
                    held.put(owner, owned);
                }
                bytes += more;
                freeBytes -= more;
                return true;
            }
        }

        void close() {
            synchronized (WaitingMemory.this) {
                var _ = add(-bytes);
                closed = true;
            }
        }
    }
}
