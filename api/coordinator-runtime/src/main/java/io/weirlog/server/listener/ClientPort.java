package io.weirlog.server.listener;

import java.io.IOException;
import java.net.InetSocketAddress;

/// Opens a port for clients in a protocol that this module does not know. A program finds those that are on its class
/// path, and gives them to `Node.start(io.weirlog.server.config.NodeConfig, java.util.List)`.
public interface ClientPort {
    /// The name of the port's endpoint in the registrations of brokers, and the first part of its configuration keys:
    /// `kafka` for `kafka.port`.
    String name();

    /// Binds the port. Called only if it is configured, and before the broker is registered.
    ///
    /// @param address the address to bind; port 0 selects any free port
    ClientListener open(InetSocketAddress address, ServedBroker broker) throws IOException;

    /// Thrown if a listener's settings or files cannot be used.
    final class SetupException extends IOException {
        private static final long serialVersionUID = 1;

        public SetupException(String message) {
            super(message);
        }

        public SetupException(String subject, Exception cause) {
            super(subject + ": " + cause.getMessage(), cause);
        }
    }
}
