package io.weirlog.server.settings;

import io.weirlog.metadata.MetadataClient;
import io.weirlog.metadata.MetadataFeed;
import io.weirlog.metadata.command.MetadataCommand;
import io.weirlog.metadata.command.MetadataReply;
import io.weirlog.metadata.core.SafeDefaults;
import io.weirlog.scheduler.Scheduler;
import io.weirlog.server.Uuids;
import java.time.Duration;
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

/// Stores the `cluster.defaults: safe` of this node's own configuration in the metadata, unless they have a value.
/// Only the stored value has an effect, so nodes with different files still decide alike.
public final class DefaultsProposer implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(DefaultsProposer.class);
    private static final Duration INTERVAL = Duration.ofSeconds(1);

    private final MetadataFeed feed;
    private final Supplier<CompletableFuture<Void>> caughtUp;
    private final MetadataClient client;
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor(
            Thread.ofVirtual().name("weirlog-cluster-defaults").factory());

    /// @param caughtUp completes once the feed has all acknowledged changes
    public DefaultsProposer(MetadataFeed feed, Supplier<CompletableFuture<Void>> caughtUp, MetadataClient client) {
        this.feed = feed;
        this.caughtUp = caughtUp;
        this.client = client;
        var _ = Scheduler.every(INTERVAL, timer, "cluster-defaults", this::check);
    }

    /// Proposes the setting if that is due, and blocks until the controllers answer or the attempt times out.
    public void check() {
        if (!SafeDefaults.isUndecided(feed.image().state())) {
            return;
        }
        try {
            // A node that still replays old metadata must not overrule the value that an operator has stored since.
            caughtUp.get().join();
            var state = feed.image().state();
            if (SafeDefaults.isUndecided(state)) {
                var command = new MetadataCommand.AlterSettings(
                        Uuids.newRequestId(),
                        Optional.empty(),
                        Map.of(SafeDefaults.KEY, SafeDefaults.SAFE),
                        Set.of(),
                        OptionalLong.empty(),
                        System.currentTimeMillis());
                if (client.propose(command).join() instanceof MetadataReply.Rejected(var _, var message)) {
                    LOG.warn("{} could not be stored: {}", SafeDefaults.KEY, message);
                } else {
                    DefaultNotices.of(state, command, _ -> true).forEach(one -> LOG.info("safe defaults: {}", one));
                }
            }
        } catch (CompletionException e) {
            LOG.debug("{} is not stored yet", SafeDefaults.KEY, e);
        }
    }

    @Override
    public void close() {
        timer.shutdownNow();
    }
}
