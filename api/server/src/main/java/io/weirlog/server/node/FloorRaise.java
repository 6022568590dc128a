package io.weirlog.server.node;

import io.weirlog.common.Futures;
import io.weirlog.metadata.MetadataClient;
import io.weirlog.metadata.MetadataFeed;
import io.weirlog.metadata.access.ReservedTopics;
import io.weirlog.metadata.command.MetadataCommand;
import io.weirlog.metadata.command.MetadataReply;
import io.weirlog.metadata.core.ReservedNames;
import io.weirlog.metadata.image.FeatureRange;
import io.weirlog.replication.directory.StoredLogs;
import io.weirlog.server.NodeStartException;
import io.weirlog.server.Uuids;
import io.weirlog.server.config.NodeConfig;
import io.weirlog.v1.AccessServiceGrpc;
import io.weirlog.v1.ClusterServiceGrpc;
import io.weirlog.v1.QuorumServiceGrpc;
import java.io.IOException;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Raises an older cluster to [FeatureRange#FLOOR], because the rest of a broker knows no lower level (ADR 123). It
/// runs after the node's registration, which the raise needs, and before any log opens.
record FloorRaise(NodeConfig config, MetadataFeed feed, MetadataClient client) {
    /// The calls that a waiting broker serves, so that an operator can find and remove the nodes in the way.
    static final Set<String> SERVED_CALLS = Set.of(
            AccessServiceGrpc.getLoginMethod().getFullMethodName(),
            ClusterServiceGrpc.getDescribeClusterMethod().getFullMethodName(),
            ClusterServiceGrpc.getUnregisterBrokerMethod().getFullMethodName(),
            QuorumServiceGrpc.getDescribeQuorumMethod().getFullMethodName(),
            QuorumServiceGrpc.getRemoveControllerMethod().getFullMethodName());

    private static final Logger LOG = LoggerFactory.getLogger(FloorRaise.class);
    private static final long LOOK_MILLIS = 100;

    /// Returns once the cluster has reached the floor. Only an operator can remove an obstacle, so the wait has no
    /// time limit.
    ///
    /// @param stopping reaches 0 when the node stops, which ends the wait
    /// @param waits receives the reason for the wait whenever it changes
    void await(CountDownLatch stopping, Consumer<String> waits) throws NodeStartException, InterruptedException {
        var told = "";
        while (feed.image().isBelowFloor()) {
            var obstacle = attempt();
            if (obstacle.isPresent() && !obstacle.get().equals(told)) {
                told = obstacle.get();
                var reason = "waiting to raise the cluster to feature level " + FeatureRange.FLOOR + ": " + told;
                LOG.warn("{}", reason);
                waits.accept(reason);
            }
            if (feed.image().isBelowFloor() && stopping.await(LOOK_MILLIS, TimeUnit.MILLISECONDS)) {
                throw new NodeStartException("the node stops");
            }
        }
    }

    /// Raises the level if that is due and possible. Otherwise returns what prevents it, if that is known.
    Optional<String> attempt() {
        // The floor would overtake the founders, and leave a new cluster below the newest level.
        new InitialFeatureLevel(config, feed, client).agree();
        var image = feed.image();
        if (!image.isBelowFloor()) {
            return Optional.empty();
        }
        var taken = ReservedNames.taken(image.state(), FeatureRange.FLOOR);
        // The last release cannot read the command with renames, so only a cluster that needs it gets it.
        var raise = taken.isEmpty()
                ? new MetadataCommand.FinalizeFeatureLevel(Uuids.newRequestId(), FeatureRange.FLOOR)
                : new MetadataCommand.FinalizeWithRenames(Uuids.newRequestId(), FeatureRange.FLOOR);
        // The dry run keeps a long wait from filling the log with refused commands.
        var obstacle = refusal(image.dryRun(raise));
        if (obstacle.isPresent() || InitialFeatureLevel.isNew(image)) {
            return obstacle;
        }
        try {
            obstacle = refusal(client.propose(raise).join());
        } catch (CompletionException e) {
            return Optional.of(String.valueOf(Futures.cause(e).getMessage()));
        }
        if (obstacle.isEmpty()) {
            LOG.info("the cluster was raised from feature level {} to {}", image.featureLevel(), FeatureRange.FLOOR);
            taken.forEach(topic -> LOG.warn(
                    "topic {} is {} now, because its name is reserved: its clients must use the new name",
                    topic.name(),
                    feed.image().topicName(topic.id())));
        }
        return obstacle;
    }

    private static Optional<String> refusal(MetadataReply reply) {
        return reply instanceof MetadataReply.Rejected(var _, var message) ? Optional.of(message) : Optional.empty();
    }

    /// Gives the logs of renamed topics their new names. Every start does this, because the broker may have been
    /// killed after the raise, or a disk may have been away.
    void renameLogs(StoredLogs stored) throws IOException {
        var image = feed.image();
        if (ReservedTopics.ALL.stream().noneMatch(name -> ReservedNames.hasRenamed(image.state(), name))) {
            return;
        }
        for (var log : stored.all()) {
            var topic = image.topic(log.id().topicId());
            if (ReservedTopics.contains(log.topic())
                    && topic.isPresent()
                    && !topic.get().name().equals(log.topic())) {
                stored.rename(log, topic.get().name());
            }
        }
    }
}
