package io.weirlog.simulation;

import io.weirlog.common.BrokerEpoch;
import io.weirlog.metadata.command.ArchiveRequest;
import io.weirlog.metadata.command.MetadataCommand;
import io.weirlog.metadata.command.MetadataReply;
import io.weirlog.metadata.core.TopicConfigs;
import io.weirlog.metadata.image.Endpoint;
import io.weirlog.metadata.image.FeatureRange;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;

/// Writes the metadata that a run begins with: brokers, the feature level and topics.
final class SimSetUp {
    private final ClusterSim cluster;
    private final SimPlan plan;
    private final SimMetadata metadata;

    SimSetUp(ClusterSim cluster) {
        this.cluster = cluster;
        this.plan = cluster.plan;
        this.metadata = cluster.metadata;
    }

    void setUp() {
        registerBrokers();
        if (plan.archive().isPresent()) {
            metadata.setUp(new MetadataCommand.AlterArchive(
                    metadata.newRequest(), new ArchiveRequest.Claim(SimArchive.PREFIX)));
        }
        createTopics();
    }

    void registerBrokers() {
        registerBrokers(
                cluster.nodes(), plan.has(Operation.RISING_LEVEL) ? FeatureRange.FLOOR : FeatureRange.SUPPORTED.max());
    }

    void registerBrokers(List<SimNode> nodes, int level) {
        for (var node : nodes) {
            var register = new MetadataCommand.RegisterBroker(
                    metadata.newRequest(),
                    node.id(),
                    new UUID(node.number(), 0),
                    node.rack(),
                    Map.of("client", new Endpoint("n" + node.number(), 7171)),
                    false,
                    Optional.empty(),
                    node.directories(),
                    FeatureRange.SUPPORTED,
                    Optional.of(node.bootId()),
                    Map.of(),
                    OptionalLong.empty());
            if (metadata.setUp(register) instanceof MetadataReply.BrokerRegistered(BrokerEpoch epoch, var index)) {
                node.knownAs(epoch);
            }
        }
        metadata.setUp(new MetadataCommand.FinalizeFeatureLevel(metadata.newRequest(), level));
        ClusterOracle.check(
                metadata.latest().featureLevel() == level,
                "the cluster stays at feature level %s",
                metadata.latest().featureLevel());
    }

    private void createTopics() {
        var configs = new HashMap<>(plan.storageConfigs(plan.inSyncMin()));
        configs.put(TopicConfigs.UNCLEAN_LEADER_ELECTION_ENABLE, Boolean.toString(plan.unclean()));
        configs.put(TopicConfigs.SEGMENT_BYTES, "4096");
        // A full index of the smaller size closes a segment after about a kilobyte, so short runs have several.
        configs.put(TopicConfigs.SEGMENT_INDEX_BYTES, plan.isLong() ? "400" : "64");
        configs.put(TopicConfigs.INDEX_INTERVAL_BYTES, "200");
        configs.put(TopicConfigs.FILE_DELETE_DELAY_MS, "0");
        // The times of records are their numbers. With a limit of centuries retention reads them and deletes nothing.
        configs.put(TopicConfigs.RETENTION_MS, "9000000000000");
        cluster.activities().forEach(activity -> activity.configure(configs));
        metadata.setUp(new MetadataCommand.CreateTopic(
                metadata.newRequest(),
                ClusterSim.TOPIC_NAME,
                ClusterSim.TOPIC,
                plan.partitions(),
                plan.replicas(),
                configs));
        cluster.activities().forEach(Activity::setUp);
        cluster.nodes().forEach(this::createDirectories);
    }

    /// A broker takes a directory that is missing at its start for a lost log. The earlier life that these metadata
    /// imply has spread them over its folders by turns.
    void createDirectories(SimNode node) {
        var folders = node.folders();
        var created = 0;
        try {
            for (var topic : metadata.latest().topics().byNames()) {
                for (var partition : topic.partitions()) {
                    if (partition.replicas().contains(node.id())) {
                        var folder = folders.get(created++ % folders.size());
                        node.disk().createDirectories(folder.resolve(topic.name() + "-" + partition.partition()));
                        node.disk().syncDirectory(folder);
                    }
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
