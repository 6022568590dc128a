package io.weirlog.server.listener;

import java.time.Duration;
import java.util.function.LongPredicate;

/// An open port that serves clients in one protocol. It rejects or holds requests until [#serve] is called. It is bound
/// earlier because the port number must be known before the broker is in service.
public interface ClientListener {
    /// Returns the listener's bound port.
    int port();

    /// Starts accepting requests.
    void serve();

    /// Stops accepting requests, and notifies clients that the node stops within `grace`. Requests in flight continue.
    /// Returns at once.
    void drain(Duration grace);

    /// Makes waiting clients try another broker, because this one cannot reach other nodes. It is called twice a second
    /// while that lasts, and returns at once.
    ///
    /// @param stalled says whether a client whose last progress was at that `System.nanoTime` waits in vain
    default void interrupt(LongPredicate stalled) {}

    /// Waits for the requests in flight, and aborts them after `grace`. It may be called without [#drain] if the node
    /// failed to start.
    void close(Duration grace);
}
