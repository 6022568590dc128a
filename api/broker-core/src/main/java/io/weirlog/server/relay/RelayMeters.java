package io.weirlog.server.relay;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import io.weirlog.server.MeterSet;
import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;

/// The metrics of forwarded requests.
final class RelayMeters implements AutoCloseable {
    private final MeterSet meters;
    private final Map<RelayedRpc, Counter> requests = new EnumMap<>(RelayedRpc.class);
    private final Map<RelayedRpc, Counter> bytes = new EnumMap<>(RelayedRpc.class);

    RelayMeters(MeterRegistry registry, InFlight inFlight) {
        this.meters = new MeterSet(registry);
        for (var rpc : RelayedRpc.values()) {
            requests.put(rpc, counter("weirlog.relay.requests", "Requests forwarded to other brokers", rpc));
            bytes.put(rpc, counter("weirlog.relay.bytes", "Bytes of record batches forwarded, both ways", rpc));
            meters.gauge(
                    "weirlog.relay.in.flight",
                    "Requests that wait for other brokers on behalf of clients",
                    inFlight.of(rpc)::get,
                    "rpc",
                    rpc.tag());
        }
    }

    private Counter counter(String name, String description, RelayedRpc rpc) {
        return meters.counter(name, description, "rpc", rpc.tag());
    }

    void request(RelayedRpc rpc) {
        Objects.requireNonNull(requests.get(rpc)).increment();
    }

    void bytes(RelayedRpc rpc, long count) {
        Objects.requireNonNull(bytes.get(rpc)).increment((double) count);
    }

    @Override
    public void close() {
        meters.close();
    }
}
