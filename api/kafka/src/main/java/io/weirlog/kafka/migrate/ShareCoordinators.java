package io.weirlog.kafka.migrate;

import java.io.IOException;
import java.util.List;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.message.ReadShareGroupStateRequestData;
import org.apache.kafka.common.message.ReadShareGroupStateResponseData.PartitionResult;
import org.apache.kafka.common.requests.FindCoordinatorRequest;
import org.apache.kafka.common.requests.ReadShareGroupStateRequest;
import org.apache.kafka.common.requests.ReadShareGroupStateResponse;

/// Asks Kafka's share coordinators for the state of one group. Not thread-safe.
final class ShareCoordinators implements ShareStates.Reader {
    private final BrokerRequests requests;
    private final List<Node> brokers;
    private final String group;
    /// The index of the broker that is asked for coordinators.
    private int asked;

    ShareCoordinators(BrokerRequests requests, List<Node> brokers, String group) {
        this.requests = requests;
        this.brokers = brokers;
        this.group = group;
    }

    @Override
    public PartitionResult read(TopicIdPartition partition, int leaderEpoch) throws IOException {
        var one = new ReadShareGroupStateRequestData.PartitionData()
                .setPartition(partition.partition())
                .setLeaderEpoch(leaderEpoch);
        var wanted = new ReadShareGroupStateRequestData()
                .setGroupId(group)
                .setTopics(List.of(new ReadShareGroupStateRequestData.ReadStateData()
                        .setTopicId(partition.topicId())
                        .setPartitions(List.of(one))));
        var coordinator = coordinator(partition);
        return requests
                .send(coordinator, new ReadShareGroupStateRequest.Builder(wanted), ReadShareGroupStateResponse.class)
                .data()
                .results()
                .stream()
                .flatMap(result -> result.partitions().stream())
                .findFirst()
                .orElseThrow(() -> new IOException(coordinator + " answers without the partition"));
    }

    private Node coordinator(TopicIdPartition partition) throws IOException {
        var key = group + ":" + partition.topicId() + ":" + partition.partition();
        try {
            return requests.coordinator(brokers.get(asked), FindCoordinatorRequest.CoordinatorType.SHARE, key);
        } catch (IOException e) {
            asked = (asked + 1) % brokers.size();
            throw e;
        }
    }
}
