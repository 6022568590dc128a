package io.weirlog.kafka.admin;

import io.weirlog.kafka.api.BrokerHandler;
import io.weirlog.kafka.api.ClusterView;
import io.weirlog.kafka.api.Reply;
import io.weirlog.kafka.api.RequestContext;
import io.weirlog.metadata.access.Operation;
import io.weirlog.metadata.image.PartitionImage;
import io.weirlog.metadata.image.TopicImage;
import io.weirlog.server.listener.ServedBroker;
import java.util.Collection;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.message.ListPartitionReassignmentsRequestData;
import org.apache.kafka.common.message.ListPartitionReassignmentsResponseData;
import org.apache.kafka.common.message.ListPartitionReassignmentsResponseData.OngoingPartitionReassignment;
import org.apache.kafka.common.message.ListPartitionReassignmentsResponseData.OngoingTopicReassignment;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.ListPartitionReassignmentsResponse;

/// Lists the moves of partitions that are in progress (KIP-455).
public final class ListPartitionReassignmentsHandler
        extends BrokerHandler<ListPartitionReassignmentsRequestData, ListPartitionReassignmentsResponseData> {
    public ListPartitionReassignmentsHandler(ServedBroker broker) {
        super(
                broker,
                ApiKeys.LIST_PARTITION_REASSIGNMENTS,
                0,
                0,
                (data, _) -> new ListPartitionReassignmentsResponse(data));
        requires(Operation.DESCRIBE);
    }

    @Override
    protected CompletableFuture<Reply> handle(ListPartitionReassignmentsRequestData request, RequestContext context) {
        var answer = new ListPartitionReassignmentsResponseData().setErrorMessage(null);
        var image = topics.image();
        if (request.topics() == null) {
            image.topics().forEach(topic -> list(topic, topic.partitions(), answer));
        } else {
            for (var wanted : request.topics()) {
                image.topic(wanted.name())
                        .ifPresent(topic -> list(
                                topic,
                                wanted.partitionIndexes().stream()
                                        .flatMap(partition -> topic.partition(partition).stream())
                                        .toList(),
                                answer));
            }
        }
        return Reply.now(answer);
    }

    private static void list(
            TopicImage topic, Collection<PartitionImage> partitions, ListPartitionReassignmentsResponseData answer) {
        var moving = partitions.stream()
                .filter(partition -> partition.reassignment().isPresent())
                .map(partition -> new OngoingPartitionReassignment()
                        .setPartitionIndex(partition.partition())
                        .setReplicas(ClusterView.ids(partition.replicas()))
                        .setAddingReplicas(ClusterView.ids(partition.addingReplicas()))
                        .setRemovingReplicas(ClusterView.ids(partition.removingReplicas())))
                .toList();
        if (!moving.isEmpty()) {
            answer.topics()
                    .add(new OngoingTopicReassignment().setName(topic.name()).setPartitions(moving));
        }
    }
}
