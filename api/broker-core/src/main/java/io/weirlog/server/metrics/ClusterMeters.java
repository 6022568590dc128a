package io.weirlog.server.metrics;

import io.micrometer.core.instrument.MeterRegistry;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.metadata.core.TopicConfigs;
import io.weirlog.metadata.image.BrokerImage;
import io.weirlog.metadata.image.RebalanceImage;
import io.weirlog.metadata.image.SiteImage;
import io.weirlog.server.MeterSet;
import io.weirlog.wire.MirrorMark;
import java.util.function.Supplier;
import java.util.function.ToDoubleFunction;
import java.util.function.ToLongFunction;

/// Cluster-wide metrics from this node's metadata image. All nodes report the same values apart from metadata lag, so
/// aggregate them with the maximum.
public final class ClusterMeters implements AutoCloseable {
    private final MeterSet meters;
    private final Supplier<MetadataImage> image;

    /// All partitions are counted once for each image, however many meters ask.
    private Counts newest = Counts.of(MetadataImage.EMPTY);

    private record Counts(
            MetadataImage image, long brokers, long fenced, long partitions, long offline, long underReplicated) {
        static Counts of(MetadataImage image) {
            long offline = 0;
            long underReplicated = 0;
            for (var topic : image.topics()) {
                for (var partition : topic.partitions()) {
                    if (partition.leader().isEmpty()) {
                        offline++;
                    }
                    // A replica that a reassignment is still adding does not count as missing.
                    if (!partition.inSyncReplicas().containsAll(partition.settledReplicas())) {
                        underReplicated++;
                    }
                }
            }
            long fenced = image.brokers().stream().filter(BrokerImage::fenced).count();
            return new Counts(image, image.brokers().size(), fenced, image.partitionCount(), offline, underReplicated);
        }
    }

    public ClusterMeters(MeterRegistry registry, Supplier<MetadataImage> image) {
        this.meters = new MeterSet(registry);
        this.image = image;
        gauge("weirlog.cluster.brokers", "Brokers that are registered", Counts::brokers);
        gauge("weirlog.cluster.brokers.fenced", "Brokers that are fenced", Counts::fenced);
        gauge("weirlog.cluster.partitions", "Partitions of all topics", Counts::partitions);
        gauge("weirlog.cluster.partitions.offline", "Partitions without a leader", Counts::offline);
        gauge(
                "weirlog.cluster.partitions.under.replicated",
                "Partitions with a replica that is not in sync",
                Counts::underReplicated);
        gauge(
                "weirlog.cluster.recovery.open",
                "1 while a recovery of the metadata is open",
                _ -> image.get().isRecovering() ? 1 : 0);
        meters.gauge(
                "weirlog.cluster.standby",
                "1 if the cluster is demoted or a standby",
                () -> isStandby(image.get()) ? 1 : 0);
        meters.gauge(
                "weirlog.cluster.term",
                "The term of the cluster's pair of sites",
                () -> image.get().site().term());
        meters.gauge(
                "weirlog.cluster.feature.level",
                "The cluster's feature level",
                () -> image.get().featureLevel());
        meters.gauge(
                "weirlog.cluster.feature.level.max",
                "The highest feature level that all nodes support",
                () -> image.get().featureLevelMax());
        rebalance("weirlog.rebalance.active", "1 while a rebalance is running or paused", _ -> 1);
        rebalance(
                "weirlog.rebalance.left.moves",
                "Moves that the rebalance has not finished",
                progress -> progress.left().moves());
        rebalance(
                "weirlog.rebalance.left.bytes",
                "Bytes of the moves that the rebalance has not finished",
                progress -> progress.left().bytes());
        rebalance(
                "weirlog.rebalance.slowed",
                "1 while the rebalance is slowed down for the clients' sake",
                progress -> progress.slowedBytesPerSecond().isPresent() ? 1 : 0);
    }

    /// Until the metadata have a role, the marks tell it. A promotion may leave orphaned copies closed, but it marks
    /// the topics that it opens.
    public static boolean isStandby(MetadataImage image) {
        if (image.site().version() > 0) {
            return image.site().isClosed() || image.site().role() == SiteImage.Role.REHEARSING;
        }
        boolean hasClosedTopic = false;
        for (var topic : image.topics()) {
            var mark = TopicConfigs.mirrorMark(topic.configs());
            if (mark.isPresent() && mark.get().state() == MirrorMark.State.PROMOTED) {
                return false;
            }
            hasClosedTopic |=
                    mark.isPresent() && TopicConfigs.effective(topic.configs()).booleanValue(TopicConfigs.IMPORTING);
        }
        return hasClosedTopic;
    }

    private void rebalance(String name, String description, ToLongFunction<RebalanceImage.Progress> value) {
        meters.gauge(
                name,
                description,
                () -> image.get()
                        .state()
                        .rebalance()
                        .filter(RebalanceImage::isActive)
                        .map(active -> value.applyAsLong(active.progress()))
                        .orElse(0L));
    }

    private void gauge(String name, String description, ToDoubleFunction<Counts> value) {
        meters.gauge(name, description, () -> value.applyAsDouble(counts()));
    }

    private synchronized Counts counts() {
        var now = image.get();
        if (!newest.image().equals(now)) {
            newest = Counts.of(now);
        }
        return newest;
    }

    @Override
    public void close() {
        meters.close();
    }
}
