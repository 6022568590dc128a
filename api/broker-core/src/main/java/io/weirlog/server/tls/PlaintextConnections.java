package io.weirlog.server.tls;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import io.weirlog.server.MeterSet;
import io.weirlog.server.config.TlsMode;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Counts and logs the connections that `tls.mode: on` would refuse, while a transitional mode accepts them.
/// Thread-safe.
final class PlaintextConnections implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(PlaintextConnections.class);
    private static final Duration QUIET = Duration.ofMinutes(10);

    private final TlsMode mode;
    private final MeterSet meters;
    private final Map<String, Counts> listeners = new ConcurrentHashMap<>();
    private final RecentPeers logged = new RecentPeers(QUIET);

    private record Counts(AtomicInteger open, Counter accepted) {}

    PlaintextConnections(TlsMode mode, MeterRegistry registry) {
        this.mode = mode;
        this.meters = new MeterSet(registry);
    }

    /// Creates the listener's metrics, so that they show zero before the first connection.
    void register(String listener) {
        var _ = counts(listener);
    }

    private Counts counts(String listener) {
        return listeners.computeIfAbsent(listener, name -> {
            var open = new AtomicInteger();
            meters.gauge(
                    "weirlog.tls.plaintext.connections.open",
                    "Open connections without TLS",
                    open::get,
                    "listener",
                    name);
            return new Counts(
                    open,
                    meters.counter(
                            "weirlog.tls.plaintext.connections.accepted",
                            "Connections that were accepted without TLS",
                            "listener",
                            name));
        });
    }

    /// Returns the action to run when the connection ends.
    Runnable enter(String listener, String host) {
        var counts = counts(listener);
        counts.accepted().increment();
        counts.open().incrementAndGet();
        if (logged.isNew(listener + ' ' + host, System.nanoTime())) {
            LOG.info(
                    "{} connected to the {} port in plain text, which tls.mode {} accepts and on refuses; repeats from"
                            + " that address are not logged for {} min",
                    host,
                    listener,
                    mode.value(),
                    QUIET.toMinutes());
        }
        return counts.open()::decrementAndGet;
    }

    /// Returns the number of open connections of each listener that has any.
    Map<String, Integer> open() {
        var open = new TreeMap<String, Integer>();
        listeners.forEach((listener, counts) -> open.put(listener, counts.open().get()));
        open.values().removeIf(count -> count == 0);
        return open;
    }

    @Override
    public void close() {
        meters.close();
    }
}
