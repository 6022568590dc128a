package io.weirlog.kafka;

import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.function.IntUnaryOperator;

/// The connections over which the clients of a [Script] reach one cluster.
final class Connections implements AutoCloseable {
    private static final int POOL_SIZE = 3;

    /// Libraries differ in how they map clients to the connections of a node.
    enum Layout {
        /// All clients use one connection.
        SHARED,
        /// Each client has its own.
        SEPARATE,
        /// Each request takes the next connection of a pool.
        POOLED
    }

    private record Key(int node, String name) {}

    private final Layout layout;
    private final IntUnaryOperator ports;
    private final Map<Key, Wire> open = new HashMap<>();
    private int requests;

    /// @param ports of the nodes, by id
    Connections(Layout layout, IntUnaryOperator ports) {
        this.layout = layout;
        this.ports = ports;
    }

    /// Returns the connection for the client's next request.
    Wire next(int node, String client) throws IOException {
        var name = switch (layout) {
            case SHARED -> "shared";
            case SEPARATE -> "client " + client;
            case POOLED -> "pool " + requests++ % POOL_SIZE;
        };
        return wire(new Key(node, name));
    }

    /// Returns a connection outside the layout, for a request that must not queue behind a waiting one.
    Wire spare(int node) throws IOException {
        return wire(new Key(node, "spare"));
    }

    private Wire wire(Key key) throws IOException {
        var wire = open.get(key);
        if (wire == null) {
            wire = new Wire(ports.applyAsInt(key.node()));
            open.put(key, wire);
        }
        return wire;
    }

    /// Closes all connections. The next request opens another.
    @Override
    public void close() throws IOException {
        for (var wire : open.values()) {
            wire.reset();
        }
        open.clear();
    }
}
