package io.weirlog.server.node;

import io.weirlog.common.BrokerEpoch;
import io.weirlog.metadata.MetadataClient;
import io.weirlog.metadata.MetadataUnavailableException;
import io.weirlog.metadata.command.MetadataCommand;
import io.weirlog.metadata.command.MetadataReply;
import io.weirlog.metadata.command.RejectReason;
import io.weirlog.metadata.image.Endpoint;
import io.weirlog.metadata.image.FeatureRange;
import io.weirlog.server.NodeStartException;
import io.weirlog.server.Uuids;
import io.weirlog.server.config.NodeConfig;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Registers one incarnation of a broker with the cluster.
///
/// @param metadataIndex the index of this node's newest metadata
/// @param incarnation identifies this run of the broker
/// @param listeners where the broker is reached, by the names of its listeners
/// @param directories the ids of its data directories that can be used
/// @param generations the generations of those directories at startup, by directory id
/// @param pageCache see [io.weirlog.replication.ReplicaDisks#pageCacheId]; empty if the machine has no boot id
/// @param stopping reaches 0 when the node stops, which ends the retries
record BrokerRegistration(
        NodeConfig config,
        MetadataClient client,
        LongSupplier metadataIndex,
        UUID incarnation,
        Map<String, Endpoint> listeners,
        List<UUID> directories,
        Map<UUID, Long> generations,
        Optional<UUID> pageCache,
        CountDownLatch stopping) {
    private static final Logger LOG = LoggerFactory.getLogger(BrokerRegistration.class);
    private static final long RETRY_MILLIS = 100;

    /// Registers the broker. A live process with the same id is not displaced; one that has just died is fenced within
    /// a session timeout. A node whose metadata lack its previous registration retries until they include it.
    ///
    /// @param cleanlyStopped the epoch of the previous incarnation, if that stopped cleanly
    MetadataReply.BrokerRegistered register(Optional<BrokerEpoch> cleanlyStopped)
            throws NodeStartException, InterruptedException {
        // Answers are counted instead of time, because nobody fences the former process while no controller is active.
        long occupiedAnswersMax = (2L * config.cluster().liveness().sessionTimeoutMillis() + 2_000) / RETRY_MILLIS;
        var logged = "";
        for (long answers = 0; ; answers++) {
            boolean mayYetBeFenced = answers < occupiedAnswersMax;
            switch (propose(cleanlyStopped)) {
                case MetadataReply.BrokerRegistered registered -> {
                    return registered;
                }
                case MetadataReply.Rejected(var reason, var message)
                when reason == RejectReason.STALE_BROKER_EPOCH
                        || (reason == RejectReason.BROKER_IN_SERVICE && mayYetBeFenced) -> {
                    if (!message.equals(logged)) {
                        LOG.info("waiting to register: {}", message);
                        logged = message;
                    }
                }
                case MetadataReply.Rejected(var reason, var message) ->
                    throw new NodeStartException("the cluster refuses this broker: " + message
                            + (reason == RejectReason.BROKER_IN_SERVICE
                                    ? ". Stop that process, or give this node its own node.id"
                                    : ""));
                case MetadataReply other -> throw new IllegalStateException("an answer to a registration: " + other);
            }
            if (stopping.await(RETRY_MILLIS, TimeUnit.MILLISECONDS)) {
                throw new NodeStartException("the node stops");
            }
        }
    }

    private MetadataReply propose(Optional<BrokerEpoch> cleanlyStopped) throws NodeStartException {
        while (true) {
            var command = new MetadataCommand.RegisterBroker(
                    Uuids.newRequestId(),
                    config.nodeId(),
                    incarnation,
                    config.cluster().rack(),
                    listeners,
                    true,
                    cleanlyStopped,
                    directories,
                    FeatureRange.SUPPORTED,
                    pageCache,
                    generations,
                    OptionalLong.of(metadataIndex.getAsLong()));
            try {
                return client.propose(command).join();
            } catch (CompletionException e) {
                if (!(e.getCause() instanceof MetadataUnavailableException unavailable)
                        || !config.joinsOthers()
                        || stopping.getCount() == 0) {
                    throw new NodeStartException("the broker could not register: " + e.getCause(), e);
                }
                LOG.warn("waiting to register: {}", unavailable.getMessage());
            }
        }
    }
}
