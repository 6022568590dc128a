package io.weirlog.server.node;

import io.weirlog.metadata.image.Endpoint;
import io.weirlog.server.listener.ClientListener;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.function.LongPredicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A broker's client listeners. They start serving and are drained in opening order, and close in reverse order. They
/// share one grace period for in-flight requests.
final class ClientListeners implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ClientListeners.class);

    private final List<Open> open = new CopyOnWriteArrayList<>();
    private Duration grace = Duration.ZERO;
    /// The start of the grace period. It is not initialized to 0 because the clock may be negative, and a close without
    /// a drain must get no grace.
    private long drainedNanos = System.nanoTime();

    private record Open(String name, Endpoint endpoint, ClientListener listener) {}

    /// @param name the name of the endpoint in the broker's registration
    /// @param endpoint the address advertised to clients
    synchronized void opened(String name, Endpoint endpoint, ClientListener listener) {
        open.add(new Open(name, endpoint, listener));
    }

    /// Returns the advertised endpoints by listener name.
    synchronized Map<String, Endpoint> endpoints() {
        var endpoints = new LinkedHashMap<String, Endpoint>();
        open.forEach(one -> endpoints.put(one.name(), one.endpoint()));
        return endpoints;
    }

    synchronized void serve() {
        open.forEach(one -> one.listener().serve());
    }

    synchronized void drain(Duration newGrace) {
        grace = newGrace;
        drainedNanos = System.nanoTime();
        open.forEach(one -> attempt(one, listener -> listener.drain(newGrace)));
    }

    /// Takes no lock, because [#close] holds it for the grace period.
    void interrupt(LongPredicate stalled) {
        open.forEach(one -> one.listener().interrupt(stalled));
    }

    @Override
    public synchronized void close() {
        for (var one : open.reversed()) {
            attempt(one, listener -> listener.close(left()));
        }
        open.clear();
    }

    private Duration left() {
        var left = grace.minusNanos(System.nanoTime() - drainedNanos);
        return left.isNegative() ? Duration.ZERO : left;
    }

    /// Runs the action and only logs a failure, so that the other listeners are still stopped.
    private static void attempt(Open one, Consumer<ClientListener> action) {
        try {
            action.accept(one.listener());
        } catch (RuntimeException e) {
            LOG.error("the listener '{}' did not stop cleanly", one.name(), e);
        }
    }
}
