package io.weirlog.server.relay;

import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;

/// The requests that wait for other brokers, bounded for each kind: a Consume stream lasts as long as its client
/// wants, and many of them must leave room for appends. Thread-safe.
final class InFlight {
    private final int eachMax;
    private final Map<RelayedRpc, AtomicInteger> counts = new EnumMap<>(RelayedRpc.class);

    /// @param eachMax the limit for each kind of request
    InFlight(int eachMax) {
        this.eachMax = eachMax;
        for (var rpc : RelayedRpc.values()) {
            counts.put(rpc, new AtomicInteger());
        }
    }

    boolean tryEnter(RelayedRpc rpc) {
        var count = of(rpc);
        if (count.incrementAndGet() > eachMax) {
            count.decrementAndGet();
            return false;
        }
        return true;
    }

    void leave(RelayedRpc rpc) {
        of(rpc).decrementAndGet();
    }

    AtomicInteger of(RelayedRpc rpc) {
        return Objects.requireNonNull(counts.get(rpc));
    }
}
