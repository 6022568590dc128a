package io.weirlog.server.settings;

import io.weirlog.metadata.MetadataClient;
import io.weirlog.metadata.MetadataFeed;
import io.weirlog.metadata.command.MetadataCommand;
import io.weirlog.metadata.command.MetadataReply;
import io.weirlog.metadata.core.TrashRules;
import io.weirlog.scheduler.Scheduler;
import io.weirlog.server.Uuids;
import io.weirlog.server.config.ConfigLayers;
import io.weirlog.server.config.LiveConfig;
import io.weirlog.server.config.TopicKeys;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Stores this node's own `trash.keep.ms` in the metadata, unless they have a value.
/// Only the stored value has an effect, so nodes with different files still decide alike.
public final class DefaultsProposer implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(DefaultsProposer.class);
    private static final Duration INTERVAL = Duration.ofSeconds(1);

    private final Map<String, String> own;
    private final InstantSource clock;
    private final MetadataFeed feed;
    private final Supplier<CompletableFuture<Void>> caughtUp;
    private final MetadataClient client;
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor(
            Thread.ofVirtual().name("weirlog-cluster-defaults").factory());

    /// Returns empty if the node's configuration lacks the key.
    ///
    /// @param caughtUp completes once the feed has all acknowledged changes
    public static Optional<DefaultsProposer> start(
            LiveConfig config, MetadataFeed feed, Supplier<CompletableFuture<Void>> caughtUp, MetadataClient client) {
        return ConfigLayers.ofNode(config.started(), List.of(), 0)
                .find(TopicKeys.TRASH_KEEP_MS)
                .map(millis -> new DefaultsProposer(
                        Map.of(TrashRules.KEEP_KEY, millis.toString()), feed, caughtUp, client, config.clock()));
    }

    private DefaultsProposer(
            Map<String, String> own,
            MetadataFeed feed,
            Supplier<CompletableFuture<Void>> caughtUp,
            MetadataClient client,
            InstantSource clock) {
        this.clock = clock;
        this.own = own;
        this.feed = feed;
        this.caughtUp = caughtUp;
        this.client = client;
        var _ = Scheduler.every(INTERVAL, timer, "cluster-defaults", this::check);
    }

    /// Proposes the value if it is due, and blocks until the controllers answer or the attempt times out.
    public void check() {
        if (!isDue()) {
            return;
        }
        try {
            // A node that still replays old metadata must not overrule the value that an operator has stored since.
            caughtUp.get().join();
            if (isDue()) {
                var command = new MetadataCommand.AlterSettings(
                        Uuids.newRequestId(), Optional.empty(), own, Set.of(), OptionalLong.empty(), clock.millis());
                if (client.propose(command).join() instanceof MetadataReply.Rejected(var _, var message)) {
                    LOG.warn("{} could not be stored: {}", own.keySet(), message);
                }
            }
        } catch (CompletionException e) {
            LOG.debug("{} is not stored yet", own.keySet(), e);
        }
    }

    private boolean isDue() {
        return TrashRules.isUndecided(feed.image().state());
    }

    @Override
    public void close() {
        timer.shutdownNow();
    }
}
