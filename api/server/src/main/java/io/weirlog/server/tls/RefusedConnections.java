package io.weirlog.server.tls;

import io.micrometer.core.instrument.MeterRegistry;
import io.weirlog.tls.TlsFailure;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Counts refused connections, and logs a peer's first one and then one from time to time. Thread-safe.
final class RefusedConnections {
    private static final Logger LOG = LoggerFactory.getLogger(RefusedConnections.class);
    private static final long QUIET_NANOS = Duration.ofMinutes(1).toNanos();
    private static final int PEERS_MAX = 1024;

    private final MeterRegistry meters;
    private final Map<String, Long> told = new LinkedHashMap<>() {
        private static final long serialVersionUID = 1;

        @Override
        protected boolean removeEldestEntry(Map.Entry<String, Long> eldest) {
            return size() > PEERS_MAX;
        }
    };

    RefusedConnections(MeterRegistry meters) {
        this.meters = meters;
    }

    /// @param port which of the node's: `client`, `internal`, `raft`
    /// @param peer who, as far as that is known: an address without its port
    void tell(String port, String peer, TlsFailure failure) {
        var reason = failure.kind().name().toLowerCase(Locale.ROOT);
        meters.counter("weirlog.tls.refused.connections", "port", port, "reason", reason)
                .increment();
        if (isNews(port + ' ' + peer + ' ' + reason, System.nanoTime())) {
            LOG.warn(
                    "no connection with {} at the {} port: {}; repeats from that address are not logged for {} s",
                    peer,
                    port,
                    failure.message().replaceAll("\\p{Cntrl}", "?"),
                    Duration.ofNanos(QUIET_NANOS).toSeconds());
        }
    }

    private synchronized boolean isNews(String key, long nowNanos) {
        var last = told.get(key);
        if (last != null && nowNanos - last < QUIET_NANOS) {
            return false;
        }
        told.remove(key);
        told.put(key, nowNanos);
        return true;
    }
}
