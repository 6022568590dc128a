package io.weirlog.server.status;

import io.weirlog.common.TopicPartition;
import io.weirlog.metadata.controller.LogEnd;
import io.weirlog.metadata.image.BrokerImage;
import io.weirlog.server.ListenerNames;
import io.weirlog.server.peer.NodeConnections;
import io.weirlog.server.peer.NodeIdentity;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Queries individual brokers for their log end offsets, including brokers that are still starting.
///
/// @param executor runs blocking calls
public record LogReports(NodeIdentity identity, NodeConnections connections, Executor executor) {
    private static final Logger LOG = LoggerFactory.getLogger(LogReports.class);

    /// Completes without any log if the broker does not answer in time.
    public CompletableFuture<Map<TopicPartition, LogEnd>> of(
            BrokerImage broker, List<TopicPartition> partitions, Duration waitMax) {
        var address = broker.endpoints().get(ListenerNames.INTERNAL);
        if (address == null) {
            return CompletableFuture.completedFuture(Map.of());
        }
        return CompletableFuture.supplyAsync(
                        () -> BrokerReports.describe(
                                        identity,
                                        connections.brokerService(broker.id(), address, waitMax),
                                        broker.id(),
                                        partitions)
                                .logs(),
                        executor)
                .exceptionally(failure -> {
                    LOG.debug("broker {} did not report its logs", broker.id(), failure);
                    return Map.of();
                });
    }
}
