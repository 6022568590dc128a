package io.weirlog.kafka.share;

import io.weirlog.common.TopicPartition;
import io.weirlog.kafka.api.ClusterView;
import io.weirlog.kafka.api.PartitionLookup;
import io.weirlog.kafka.api.RequestContext;
import io.weirlog.kafka.auth.RequestAuthorizer;
import io.weirlog.metadata.access.Operation;
import io.weirlog.metadata.access.ResourceType;
import java.util.HashMap;
import java.util.Map;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
/// Checks that the partitions of one request exist, and that its client may read them. Each topic is authorized once.

final class PartitionAccess {
    private final PartitionLookup partitions;
    private final RequestAuthorizer authorizer;
    private final Map<Uuid, Errors> byTopic = new HashMap<>();

    PartitionAccess(PartitionLookup partitions, RequestContext context) {
        this.partitions = partitions;
        this.authorizer = context.authorizer();
    }

    Errors error(SharePartition partition) {
        var topic = partitions.topic(partition.topic(), "").found();
        if (topic.isEmpty()) {
            return Errors.UNKNOWN_TOPIC_ID;
        }
        var denial = byTopic.computeIfAbsent(
                partition.topic(),
                _ -> authorizer.errorFor(
                        Operation.READ, ResourceType.TOPIC, topic.get().name()));
        return denial == Errors.NONE
                        && topic.get().partition(partition.number()).isEmpty()
                ? Errors.UNKNOWN_TOPIC_OR_PARTITION
                : denial;
    }

    /// @param partition a partition for which `error` returned `NONE`
    static TopicPartition id(SharePartition partition) {
        return new TopicPartition(ClusterView.id(partition.topic()), partition.number());
    }
}
