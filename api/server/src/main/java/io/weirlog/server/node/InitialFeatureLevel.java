package io.weirlog.server.node;

import io.weirlog.common.BrokerId;
import io.weirlog.metadata.MetadataClient;
import io.weirlog.metadata.MetadataFeed;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.metadata.MetadataListener;
import io.weirlog.metadata.command.MetadataCommand;
import io.weirlog.metadata.command.MetadataReply;
import io.weirlog.metadata.image.FeatureRange;
import io.weirlog.server.Uuids;
import io.weirlog.server.config.NodeConfig;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Starts a new cluster at the newest feature level that all its founders support. Every node that finds the cluster
/// new proposes that level, so it does not matter which one is first.
///
/// @param feed the metadata feed of this node, which must have registered
record InitialFeatureLevel(NodeConfig config, MetadataFeed feed, MetadataClient client) {
    private static final Logger LOG = LoggerFactory.getLogger(InitialFeatureLevel.class);
    /// The longest wait for founders that are still starting. A later one gets the level that the others agreed on.
    private static final Duration FOUNDERS_WAIT_MAX = Duration.ofSeconds(3);

    /// Returns once the level is set or the attempt is given up. In the latter case the level stays unchanged.
    void agree() {
        if (!isNew(feed.image())) {
            return;
        }
        awaitFounders();
        var image = feed.image();
        int level = image.featureLevelMax();
        if (!isNew(image) || level < FeatureRange.FLOOR) {
            return;
        }
        try {
            var reply = client.propose(new MetadataCommand.FinalizeFeatureLevel(Uuids.newRequestId(), level))
                    .join();
            if (reply instanceof MetadataReply.Rejected(var _, var message)) {
                LOG.info("the new cluster does not begin at feature level {}: {}", level, message);
            }
        } catch (CompletionException e) {
            LOG.warn("the new cluster's feature level could not be agreed on: {}", String.valueOf(e.getCause()));
        }
    }

    /// A controller also starts empty when its disk was replaced, so only the metadata show that a cluster is new.
    static boolean isNew(MetadataImage image) {
        return image.featureLevel() == FeatureRange.FIRST_LEVEL
                && image.topics().isEmpty();
    }

    private void awaitFounders() {
        var complete = new CompletableFuture<Void>();
        var founders = config.cluster().controllers().stream()
                .map(NodeConfig.Controller::id)
                .toList();
        try (var _ = feed.subscribe(new Founders(founders, complete))) {
            complete.completeOnTimeout(null, FOUNDERS_WAIT_MAX.toMillis(), TimeUnit.MILLISECONDS)
                    .join();
        }
    }

    private record Founders(List<BrokerId> expected, CompletableFuture<Void> complete) implements MetadataListener {
        @Override
        public void onSnapshot(MetadataImage image) {
            if (expected.stream().allMatch(id -> image.controller(id).isPresent())) {
                complete.complete(null);
            }
        }
    }
}
