package io.weirlog.server.node;

import io.weirlog.common.Futures;
import io.weirlog.metadata.MetadataClient;
import io.weirlog.metadata.MetadataFeed;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.metadata.command.MetadataCommand;
import io.weirlog.metadata.command.MetadataReply;
import io.weirlog.metadata.image.FeatureRange;
import io.weirlog.server.InternalTopics;
import io.weirlog.server.NodeStartException;
import io.weirlog.server.Uuids;
import io.weirlog.server.config.NodeConfig;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Raises an older cluster to [FeatureRange#FLOOR], because the rest of a broker knows no lower level (ADR 123). It
/// runs after the broker's registration, which the raise needs, and before any log opens.
///
/// @param stopping reaches 0 when the node stops, which ends the wait
record FloorRaise(NodeConfig config, MetadataFeed feed, MetadataClient client, CountDownLatch stopping) {
    private static final Logger LOG = LoggerFactory.getLogger(FloorRaise.class);
    private static final long LOOK_MILLIS = 100;

    boolean isDue() {
        return feed.image().featureLevel() < FeatureRange.FLOOR;
    }

    /// Returns once the cluster has reached the floor. Only an operator can remove an obstacle, so the wait has no
    /// time limit.
    ///
    /// @param waits receives the reason for the wait whenever it changes
    void await(Consumer<String> waits) throws NodeStartException, InterruptedException {
        var told = "";
        while (isDue()) {
            var obstacle = attempt(feed.image());
            if (obstacle.isPresent() && !obstacle.get().equals(told)) {
                told = obstacle.get();
                var reason = "waiting to raise the cluster to feature level " + FeatureRange.FLOOR + ": " + told;
                LOG.warn("{}", reason);
                waits.accept(reason);
            }
            if (isDue() && stopping.await(LOOK_MILLIS, TimeUnit.MILLISECONDS)) {
                throw new NodeStartException("the node stops");
            }
        }
    }

    /// Returns what prevents the raise, if that is known.
    private Optional<String> attempt(MetadataImage image) {
        var raise = new MetadataCommand.FinalizeFeatureLevel(Uuids.newRequestId(), FeatureRange.FLOOR);
        // The dry run keeps a long wait from filling the log with refused commands.
        if (image.dryRun(raise) instanceof MetadataReply.Rejected(var _, var message)) {
            return Optional.of(message);
        }
        var taken = InternalTopics.taken(image, FeatureRange.FLOOR);
        if (taken.isPresent()) {
            return Optional.of("a client's topic has the reserved name " + taken.get());
        }
        if (InitialFeatureLevel.isNew(image)) {
            // The floor would overtake the founders, and leave a new cluster below the newest level.
            new InitialFeatureLevel(config, feed, client).agree();
            return Optional.empty();
        }
        try {
            if (client.propose(raise).join() instanceof MetadataReply.Rejected(var _, var message)) {
                return Optional.of(message);
            }
            LOG.info("the cluster was raised from feature level {} to {}", image.featureLevel(), FeatureRange.FLOOR);
            return Optional.empty();
        } catch (CompletionException e) {
            return Optional.of(String.valueOf(Futures.cause(e).getMessage()));
        }
    }
}
