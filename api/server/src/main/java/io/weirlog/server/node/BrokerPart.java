package io.weirlog.server.node;

import io.grpc.ServerServiceDefinition;
import io.weirlog.metadata.MetadataListener;
import java.util.List;

/// A group of a broker's services. It opens no socket, so a node and the simulator run the same parts.
interface BrokerPart {
    default List<ServerServiceDefinition> forClients() {
        return List.of();
    }

    /// Returns the services for requests that other brokers forward. They forward nothing again.
    default List<ServerServiceDefinition> relayed() {
        return List.of();
    }

    /// Returns the services that other nodes call on their own behalf.
    default List<ServerServiceDefinition> forNodes() {
        return List.of();
    }

    /// Returns the listeners in the order in which they get each change.
    default List<MetadataListener> metadataListeners() {
        return List.of();
    }
}
