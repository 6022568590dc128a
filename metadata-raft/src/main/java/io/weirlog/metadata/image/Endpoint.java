package io.weirlog.metadata.image;

/// A node's host and port. Host names are preferred to addresses, because they survive a move of the node.
///
/// The constructor does not validate the values. The metadata state machine rejects invalid endpoints.
public record Endpoint(String host, int port) {
    @Override
    public String toString() {
        return host.indexOf(':') < 0 ? host + ":" + port : "[" + host + "]:" + port;
    }
}
