package io.weirlog.server.listener;

import java.time.Duration;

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

    /// Waits for the requests in flight, and aborts them after `grace`. It may be called without [#drain] if the node
    /// failed to start.
    void close(Duration grace);
}
