package io.weirlog.server.tls;

import io.micrometer.core.instrument.MeterRegistry;
import io.weirlog.common.SafeText;
import io.weirlog.tls.TlsFailure;
import java.time.Duration;
import java.util.Locale;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Counts refused connections, and logs a peer's first one and then one from time to time. Thread-safe.
final class RefusedConnections {
    private static final Logger LOG = LoggerFactory.getLogger(RefusedConnections.class);
    private static final Duration QUIET = Duration.ofMinutes(1);

    private final MeterRegistry meters;
    private final RecentPeers logged = new RecentPeers(QUIET);

    RefusedConnections(MeterRegistry meters) {
        this.meters = meters;
    }

    /// @param port the port's name, such as `client`, `kafka`, `internal` or `raft`
    /// @param peer identifies the peer, usually by its address without the port
    void tell(String port, String peer, TlsFailure failure) {
        var reason = failure.kind().name().toLowerCase(Locale.ROOT);
        meters.counter("weirlog.tls.refused.connections", "port", port, "reason", reason)
                .increment();
        log(port, peer, reason, failure.message());
    }

    /// Logs a client of another protocol. It is not counted, because TLS has not failed.
    void wrongPort(String port, String peer, String advice) {
        log(port, peer, "protocol", advice);
    }

    private void log(String port, String peer, String reason, String message) {
        if (logged.isNew(port + ' ' + peer + ' ' + reason, System.nanoTime())) {
            LOG.warn(
                    "no connection with {} at the {} port: {}; repeats from that address are not logged for {} s",
                    peer,
                    port,
                    SafeText.of(message),
                    QUIET.toSeconds());
        }
    }
}
