package io.weirlog.server.node;

import io.weirlog.common.BrokerId;
import io.weirlog.metadata.MetadataClient;
import io.weirlog.metadata.MetadataFeed;
import io.weirlog.metadata.image.Endpoint;
import io.weirlog.server.ListenerNames;
import io.weirlog.server.config.LiveConfig;
import io.weirlog.server.controller.Controllers;
import io.weirlog.server.grpc.admin.QuorumApi;
import io.weirlog.server.peer.NodeConnections;
import io.weirlog.server.settings.LocalSettings;
import io.weirlog.server.tls.NodeTls;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.ToLongFunction;

/// A broker's access to the metadata and to other nodes. [NodeMetadata] provides it, and the simulator has a model.
public interface BrokerMetadata {
    MetadataFeed feed();

    /// Proposes the node's own commands, and waits for a controller until their deadline.
    MetadataClient client();

    /// Proposes the commands of clients. It fails at once if no controller has been active for a while.
    MetadataClient requests();

    /// Completes once this node's metadata include every change that was acknowledged before the call.
    CompletableFuture<Void> caughtUp();

    LiveConfig liveConfig();

    /// Returns this node's view of the settings.
    LocalSettings settings();

    /// Lets the checks of settings count more bytes as free, by the entry of `data.dirs`.
    default void countAsFree(ToLongFunction<Path> bytes) {}

    /// Returns the administration of the controllers, for clients.
    QuorumApi quorumService();

    Controllers controllers();

    /// Reports that most other brokers cannot call this node. It does not block.
    default void unreachable() {}

    NodeConnections connections();

    NodeTls tls();

    /// Returns where other nodes reach that broker.
    default Optional<Endpoint> internalAddress(BrokerId id) {
        return feed().image().broker(id).map(found -> found.endpoints().get(ListenerNames.INTERNAL));
    }
}
