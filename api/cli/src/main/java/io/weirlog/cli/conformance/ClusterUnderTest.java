package io.weirlog.cli.conformance;

import java.util.List;

/// The cluster against which clients are tested.
public interface ClusterUnderTest {
    /// Returns the brokers' client addresses, starting with broker 1.
    List<String> addresses();

    /// Returns whether scenarios may stop nodes.
    boolean canBeDisturbed();

    /// Kills the broker with SIGKILL.
    void kill(int broker) throws InterruptedException;

    /// Sends SIGTERM, and waits until the process has ended.
    void stop(int broker) throws InterruptedException;

    /// Starts the broker, and waits until it serves clients.
    void start(int broker) throws InterruptedException;

    /// Restarts the brokers that a scenario left stopped.
    void restore() throws InterruptedException;
}
