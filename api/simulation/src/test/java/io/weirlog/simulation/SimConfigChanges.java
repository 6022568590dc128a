package io.weirlog.simulation;

import io.weirlog.log.PartitionLog;
import io.weirlog.metadata.core.TopicConfigs;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Random;

/// Changes configs of the main topic. Every log must end with the latest sizes.
final class SimConfigChanges implements Activity {
    private final ClusterSim cluster;
    private final SimWorld world;
    private final Random random;
    private Map<String, String> first = Map.of();

    SimConfigChanges(ClusterSim cluster) {
        this.cluster = cluster;
        this.world = cluster.world;
        this.random = world.random("config changes");
    }

    @Override
    public void start() {
        first = configs();
        cluster.untilCalm(random, cluster.plan.scaled(4_000_000), () -> {
            switch (random.nextInt(6)) {
                case 0 -> cluster.alterConfig(TopicConfigs.SEGMENT_BYTES, 4096 + random.nextInt(4096));
                case 1 -> cluster.alterConfig(TopicConfigs.INDEX_INTERVAL_BYTES, 100 + random.nextInt(400));
                case 2 -> cluster.alterConfig(TopicConfigs.FLUSH_MESSAGES, 1 + random.nextInt(50));
                case 3 -> cluster.alterConfig(TopicConfigs.FLUSH_MS, 10 + random.nextInt(1_000));
                default -> swayMinimum();
            }
        });
    }

    /// A replica leaves the in-sync set while the minimum goes up and down, and some brokers hear of it late.
    private void swayMinimum() {
        var micros = cluster.plan.scaled(100_000L + random.nextInt(3_000_000));
        var node = cluster.anyNode(random);
        node.pause();
        world.after(micros, node::resume);
        for (var i = 0L; i < micros; i += 20_000 + random.nextInt(150_000)) {
            var minimum = 1 + random.nextInt(Math.min(3, cluster.plan.replicas()));
            world.after(i, () -> cluster.alterConfig(TopicConfigs.MIN_INSYNC_REPLICAS, minimum));
        }
    }

    /// The archive switches its own config.
    private Map<String, String> configs() {
        var configs = new HashMap<>(cluster.metadata
                .latest()
                .topics()
                .byId(ClusterSim.TOPIC)
                .orElseThrow()
                .configs());
        configs.remove(TopicConfigs.REMOTE_STORAGE_ENABLE);
        return configs;
    }

    @Override
    public void check() {
        if (!configs().equals(first)) {
            world.tookEffect(Operation.CONFIG_CHANGES);
        }
    }

    /// A delayed change may be committed at any time, and reaches a log only after the broker has learnt of it.
    @Override
    public Optional<String> unrest() {
        var latest = TopicConfigs.effective(configs());
        return SimReplica.ofMainTopic(cluster).stream()
                .flatMap(replica -> replica
                        .log()
                        .map(PartitionLog::config)
                        .filter(config -> config.segmentBytes() != latest.intValue(TopicConfigs.SEGMENT_BYTES)
                                || config.indexIntervalBytes() != latest.intValue(TopicConfigs.INDEX_INTERVAL_BYTES))
                        .map(config -> "configs: %s works with %s instead of %s".formatted(replica, config, configs()))
                        .stream())
                .findFirst();
    }
}
