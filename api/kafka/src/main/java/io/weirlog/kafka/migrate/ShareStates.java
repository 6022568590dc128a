package io.weirlog.kafka.migrate;

import java.io.IOException;
import java.util.List;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ReadShareGroupStateRequestData;
import org.apache.kafka.common.message.ReadShareGroupStateResponseData.StateBatch;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.FindCoordinatorRequest;
import org.apache.kafka.common.requests.ReadShareGroupStateRequest;
import org.apache.kafka.common.requests.ReadShareGroupStateResponse;

/// Finds the first unfinished record of a share group. The start offset that Kafka lists usually precedes the last
/// acknowledged records. Only the share coordinator's state names them, and reading it needs CLUSTER_ACTION.
final class ShareStates {
    /// The delivery states of KIP-932 after which a record is not delivered again.
    private static final byte ACKNOWLEDGED = 2;
    private static final byte ARCHIVED = 4;
    /// The coordinator would store any other epoch.
    private static final int NO_LEADER_EPOCH = -1;

    private ShareStates() {}

    /// @param broker any, which is asked for the coordinator
    static long start(BrokerRequests requests, Node broker, String group, Uuid topic, int partition)
            throws IOException {
        var coordinator = requests.coordinator(
                broker, FindCoordinatorRequest.CoordinatorType.SHARE, group + ":" + topic + ":" + partition);
        var one = new ReadShareGroupStateRequestData.PartitionData()
                .setPartition(partition)
                .setLeaderEpoch(NO_LEADER_EPOCH);
        var wanted = new ReadShareGroupStateRequestData()
                .setGroupId(group)
                .setTopics(List.of(new ReadShareGroupStateRequestData.ReadStateData()
                        .setTopicId(topic)
                        .setPartitions(List.of(one))));
        var state = requests
                .send(coordinator, new ReadShareGroupStateRequest.Builder(wanted), ReadShareGroupStateResponse.class)
                .data()
                .results()
                .stream()
                .flatMap(result -> result.partitions().stream())
                .findFirst()
                .orElseThrow(() -> new IOException(coordinator + " answers without the partition"));
        Errors.forCode(state.errorCode()).maybeThrow();
        return firstUnfinished(state.startOffset(), state.stateBatches());
    }

    /// @param batches sorted by offset
    static long firstUnfinished(long start, List<StateBatch> batches) {
        long next = start;
        for (var batch : batches) {
            if (batch.firstOffset() <= next
                    && (batch.deliveryState() == ACKNOWLEDGED || batch.deliveryState() == ARCHIVED)) {
                next = Math.max(next, batch.lastOffset() + 1);
            }
        }
        return next;
    }
}
