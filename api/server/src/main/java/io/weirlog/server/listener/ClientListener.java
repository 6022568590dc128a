package io.weirlog.server.listener;

import java.time.Duration;

/// An open port at which a broker serves clients in one protocol. Until [#serve] it turns requests away, or keeps them
/// waiting: its port has to be known before the broker is in service.
public interface ClientListener {
    /// The port that it is bound to.
    int port();

    /// Lets requests in.
    void serve();

    /// Takes nothing new, and tells clients that the node stops within `grace`. Requests under way go on. Returns at
    /// once.
    void drain(Duration grace);

    /// Returns when the requests under way have ended, and ends them after `grace`. It may come without [#drain], for a
    /// node that did not start.
    void close(Duration grace);
}
