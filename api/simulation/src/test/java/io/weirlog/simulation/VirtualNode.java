package io.weirlog.simulation;

import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.weirlog.client.WeirlogClient;
import io.weirlog.common.BrokerId;
import io.weirlog.internal.v1.Caller;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.metadata.command.MetadataCommand;
import io.weirlog.metadata.command.MetadataReply;
import io.weirlog.server.ListenerNames;
import io.weirlog.server.fixture.NodeCalls;
import io.weirlog.server.node.BrokerPort;
import io.weirlog.server.peer.NodeIdentity;
import io.weirlog.server.request.ClientIdentity;
import io.weirlog.server.request.RequestOrigin;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// One life of a node of a [VirtualCluster], with the generated stubs and the Java client connected to it.
public final class VirtualNode extends NodeCalls {
    final SimLife life;
    private final SimNode node;
    private @Nullable WeirlogClient client;

    VirtualNode(SimNode node, SimLife life, Runnable afterCreation) {
        super(new VirtualChannel(life.cluster, () -> SimChannel.clientPort(node), List.of()));
        this.node = node;
        this.life = life;
        this.afterCreation = afterCreation;
    }

    @Override
    public String clientAddress() {
        return node.clientEndpoint().toString();
    }

    /// The Java client. It is built at the first call, and closed when the node stops.
    @Override
    public WeirlogClient client() {
        if (client == null) {
            client = WeirlogClient.connect(clientAddress());
        }
        return client;
    }

    @Override
    public String metrics() {
        return inside(_ -> life.control().orElseThrow().meters.scrape());
    }

    /// Returns [#channel] for a client with that IP address. Otherwise a simulated client has none.
    public Channel channelFrom(String ip) {
        var address = new InetSocketAddress(InetAddress.ofLiteral(ip), 50_000);
        var identity = ClientIdentity.at(ListenerNames.CLIENT, Optional.of(address));
        return ClientInterceptors.intercept(channel, RequestOrigin.onBehalfOf(identity));
    }

    /// Returns a channel to the port for other nodes.
    public Channel internalChannel() {
        return SimChannel.toInternalPort(life.cluster, node);
    }

    /// Returns the identity with which broker 2 calls this node's [#internalChannel].
    public Caller peerCaller() {
        return new NodeIdentity(life.identity().clusterId(), new BrokerId(2)).callerTo(life.id());
    }

    /// Returns the metadata as this node has them.
    public MetadataImage image() {
        return life.control().orElseThrow().feed().image();
    }

    public MetadataReply propose(MetadataCommand command) {
        return inside(_ -> life.control().orElseThrow().client().propose(command))
                .join();
    }

    /// Calls the broker's services in a thread of the node, and waits for the result.
    public <T> T inside(Function<BrokerPort, T> call) {
        return CompletableFuture.supplyAsync(() -> call.apply(life.broker()), life::spawn)
                .join();
    }

    void disconnect() {
        if (client != null) {
            client.close();
        }
        channel.shutdownNow();
    }
}
