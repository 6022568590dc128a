package io.weirlog.server.grpc.admin;

import io.weirlog.common.TopicPartition;
import io.weirlog.metadata.core.SafeDefaults;
import io.weirlog.metadata.core.TopicConfigs;
import io.weirlog.metadata.image.PartitionImage;
import io.weirlog.metadata.image.TopicImage;
import io.weirlog.replication.ReplicaManager;
import io.weirlog.replication.partition.PartitionView;
import io.weirlog.server.Uuids;
import io.weirlog.server.partition.TopicLookup;
import io.weirlog.server.security.CallRights;
import io.weirlog.v1.ConfigEntry;
import io.weirlog.v1.Partition;
import io.weirlog.v1.Topic;
import io.weirlog.v1.TopicSummary;

/// Describes topics: the metadata, and beside them what this broker's own replicas know.
final class TopicDescriptions {
    private final TopicLookup topics;
    private final ReplicaManager partitions;

    TopicDescriptions(TopicLookup topics, ReplicaManager partitions) {
        this.topics = topics;
        this.partitions = partitions;
    }

    Topic describe(TopicImage topic, CallRights rights) {
        return describe(topic, rights, 0, Integer.MAX_VALUE);
    }

    /// @param rights decide whether the configs are left out
    /// @param skip partitions to leave out before the first
    /// @param max partitions to describe
    Topic describe(TopicImage topic, CallRights rights, int skip, int max) {
        var description = Topic.newBuilder()
                .setName(topic.name())
                .setTopicId(Uuids.bytes(topic.id()))
                .setPartitionCount(topic.partitions().size())
                .setOffsetGaps(TopicConfigs.gaps(topic.configs()).text());
        topic.partitions().stream()
                .skip(skip)
                .limit(max)
                .forEach(partition -> description.addPartitions(describe(topic, partition)));
        if (!rights.seesTopicConfigs(topic.name())) {
            return description.build();
        }
        var configs =
                SafeDefaults.shown(topics.image().state(), topic.name(), topic.configs(), topic.replicationFactor());
        var effective = TopicConfigs.effective(configs);
        description.setMayBeHeld(effective.mayBeHeld());
        for (var config : effective.entries()) {
            description.addConfigs(ConfigEntry.newBuilder()
                    .setKey(config.key().name())
                    .setValue(config.value())
                    .setOverridden(config.explicit()));
        }
        if (configs.containsKey(TopicConfigs.ONCE_COMPACTED)) {
            // It does not count as overridden, because tools copy such configs, and nobody can set this one.
            description.addConfigsBuilder().setKey(TopicConfigs.ONCE_COMPACTED).setValue("true");
        }
        return description.build();
    }

    private Partition describe(TopicImage topic, PartitionImage partition) {
        var description = Partition.newBuilder()
                .setPartition(partition.partition())
                .setLeaderEpoch(partition.leaderEpoch().value())
                .setPartitionEpoch(partition.partitionEpoch());
        topics.leader(partition).ifPresent(description::setLeader);
        partition.replicas().forEach(replica -> description.addReplicas(replica.value()));
        partition.inSyncReplicas().forEach(replica -> description.addInSyncReplicas(replica.value()));
        description
                .addAllAddingReplicas(Brokers.numbers(partition.addingReplicas()))
                .addAllRemovingReplicas(Brokers.numbers(partition.removingReplicas()));
        var view = partitions.view(new TopicPartition(topic.id(), partition.partition()));
        if (view.isPresent() && view.get() instanceof PartitionView.Leading leading) {
            description
                    .setLogStartOffset(leading.start().value())
                    .setHighWatermark(leading.highWatermark().value())
                    .setLogEndOffset(leading.log().logEndOffset().value())
                    .setSizeBytes(leading.log().sizeBytes());
        }
        return description.build();
    }

    static TopicSummary summarize(TopicImage topic) {
        return TopicSummary.newBuilder()
                .setName(topic.name())
                .setTopicId(Uuids.bytes(topic.id()))
                .setPartitions(topic.partitions().size())
                .setReplicationFactor(topic.partitions().get(0).replicas().size())
                .build();
    }
}
