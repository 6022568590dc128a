package io.weirlog.server.config;

import io.weirlog.metadata.MetadataFeed;
import io.weirlog.metadata.image.SettingImage;
import io.weirlog.replication.execution.ReplicationClock;
import io.weirlog.server.clock.ClusterClock;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A node's configuration, including the values that are set at run time. Thread-safe; reading takes no lock.
public final class LiveConfig {
    private static final Logger LOG = LoggerFactory.getLogger(LiveConfig.class);

    /// Expiry goes by the wall clock, which may jump. So a node with temporary values checks it regularly.
    private static final Executor EXPIRY_CHECK =
            CompletableFuture.delayedExecutor(250, TimeUnit.MILLISECONDS, Thread::startVirtualThread);

    private final NodeConfig started;
    private final ClusterClock clock;
    private volatile State state;

    // This object's lock guards these fields, and makes watchers see the changes in order.
    private final List<Consumer<NodeConfig>> watchers = new ArrayList<>();
    private Optional<MetadataFeed> feed = Optional.empty();
    private boolean checkIsScheduled;

    private record State(ConfigLayers layers, NodeConfig config) {}

    public LiveConfig(NodeConfig started) {
        this(started, ReplicationClock.SYSTEM);
    }

    public LiveConfig(NodeConfig started, ReplicationClock machine) {
        this.started = started;
        this.clock = new ClusterClock(machine);
        this.state = new State(new ConfigLayers(started.settings(), List.of()), started);
    }

    /// Returns the node's own configuration, without any value from the metadata.
    public NodeConfig started() {
        return started;
    }

    /// Returns the clock of the whole node. It lives here because temporary values, which expire by it, are its first
    /// users.
    public ClusterClock clock() {
        return clock;
    }

    public NodeConfig current() {
        return state.config();
    }

    /// Returns the current value of a key that has a default.
    public <T> T get(ConfigKey<T> key) {
        return find(key).orElseThrow();
    }

    public <T> Optional<T> find(ConfigKey<T> key) {
        return state.layers().find(key);
    }

    /// Calls the watcher now, and after each change of any key. It must not block.
    public synchronized void watch(Consumer<NodeConfig> watcher) {
        watchers.add(watcher);
        watcher.accept(current());
    }

    /// Applies the settings in the metadata until the subscription is closed. Logs the retired keys of the node.
    public MetadataFeed.Subscription follow(MetadataFeed metadata) {
        started.settings().stream()
                .filter(one -> RetiredKeys.contains(one.key()))
                .forEach(one -> LOG.warn("{} ({})", RetiredKeys.notice(one.key()), one.origin()));
        readFrom(Optional.of(metadata));
        var subscription = metadata.subscribe(_ -> refresh());
        return () -> {
            subscription.close();
            readFrom(Optional.empty());
        };
    }

    private synchronized void readFrom(Optional<MetadataFeed> metadata) {
        feed = metadata;
    }

    /// Applies this node's newest metadata, which the feed may not have announced yet, and returns the result.
    public synchronized ConfigLayers refresh() {
        feed.ifPresent(metadata -> apply(metadata.image().state().settings()));
        return state.layers();
    }

    synchronized void apply(List<SettingImage> all) {
        var applying = ConfigLayers.applying(started.nodeId(), all, clock.millis());
        var before = state.layers();
        if (!applying.equals(before.stored())) {
            var layers = new ConfigLayers(started.settings(), applying);
            state = new State(layers, layers.config());
            watchers.forEach(this::call);
            logChanges(before, layers);
        }
        if (!checkIsScheduled && applying.stream().anyMatch(SettingImage::isTemporary)) {
            checkIsScheduled = true;
            EXPIRY_CHECK.execute(this::checkExpiry);
        }
    }

    private synchronized void checkExpiry() {
        checkIsScheduled = false;
        refresh();
    }

    private void call(Consumer<NodeConfig> watcher) {
        try {
            watcher.accept(current());
        } catch (RuntimeException e) {
            LOG.error("a part of the node could not apply the changed settings", e);
        }
    }

    private static void logChanges(ConfigLayers before, ConfigLayers after) {
        Stream.concat(before.keys().stream(), after.keys().stream()).distinct().forEach(key -> {
            var now = after.values(key).stream().findFirst();
            if (!now.equals(before.values(key).stream().findFirst())) {
                LOG.info(
                        "{} is now {}",
                        key,
                        now.map(one -> one.value() + " (" + one.origin() + ")").orElse("not set"));
            }
        });
        for (var one : after.stored()) {
            if (before.whyIgnored(one).isEmpty()) {
                after.whyIgnored(one)
                        .ifPresent(reason -> LOG.warn("the stored value of {} is ignored: {}", one.key(), reason));
            }
        }
    }
}
