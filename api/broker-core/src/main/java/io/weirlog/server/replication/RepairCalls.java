package io.weirlog.server.replication;

import io.weirlog.common.BrokerId;
import io.weirlog.common.TopicPartition;
import io.weirlog.internal.v1.BrokerServiceGrpc;
import io.weirlog.internal.v1.ReadForRepairResponse;
import io.weirlog.log.RepairAnswer;
import io.weirlog.log.RepairRequest;
import io.weirlog.metadata.MetadataFeed;
import io.weirlog.metadata.image.Endpoint;
import io.weirlog.server.peer.NodeConnections;
import io.weirlog.server.peer.NodeIdentity;
import io.weirlog.server.request.ServiceBuilder;
import io.weirlog.server.tls.NodeTls;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/// Fetches batches for repairs from other brokers. It has connections of its own, so that batches delay no heartbeat.
public final class RepairCalls implements AutoCloseable {
    private static final long ANSWER_SECONDS_MAX = 10;
    /// A response ends with the batch that brings it to 1 MiB.
    private static final int BYTES_BEFORE_LAST_BATCH = 1 << 20;

    private final NodeIdentity identity;
    private final NodeConnections connections;
    private final int messageBytesMax;

    /// @param messageBytesMax a batch of the largest size and its envelope
    public RepairCalls(NodeIdentity identity, NodeTls tls, int messageBytesMax) {
        this.identity = identity;
        this.connections = new NodeConnections(tls, Runnable::run);
        this.messageBytesMax = messageBytesMax + BYTES_BEFORE_LAST_BATCH;
    }

    /// See [NodeConnections#follow].
    public MetadataFeed.Subscription follow(MetadataFeed feed) {
        return connections.follow(feed);
    }

    /// Always completes normally. Callbacks may run on a thread of the network.
    public CompletableFuture<RepairAnswer> fetch(
            BrokerId replica, Endpoint address, TopicPartition id, RepairRequest request) {
        var message = RepairMessages.message(id, request)
                .setCaller(identity.callerTo(replica))
                .build();
        try {
            connections.retryNow(address);
            var stub = BrokerServiceGrpc.newStub(connections.toBroker(replica, address))
                    .withDeadlineAfter(ANSWER_SECONDS_MAX, TimeUnit.SECONDS)
                    .withMaxInboundMessageSize(messageBytesMax);
            return ServiceBuilder.<ReadForRepairResponse>responseOf(answer -> stub.readForRepair(message, answer))
                    .thenApply(RepairMessages::read)
                    .exceptionally(_ -> new RepairAnswer.Unavailable());
        } catch (IllegalStateException e) {
            return CompletableFuture.completedFuture(new RepairAnswer.Unavailable()); // The node is stopping.
        }
    }

    @Override
    public void close() {
        connections.close();
    }
}
