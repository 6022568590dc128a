package io.weirlog.kafka.admin;

import io.weirlog.kafka.api.ClusterView;
import io.weirlog.kafka.api.KafkaErrors;
import io.weirlog.kafka.api.Reply;
import io.weirlog.kafka.api.RequestContext;
import io.weirlog.metadata.image.PartitionImage;
import io.weirlog.metadata.image.TopicImage;
import io.weirlog.server.listener.ServedBroker;
import io.weirlog.server.partition.TopicLookup;
import io.weirlog.v1.AlterReassignmentsRequest;
import io.weirlog.v1.MoveResult;
import io.weirlog.v1.PartitionMove;
import io.weirlog.v1.Replicas;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData.ReassignablePartition;
import org.apache.kafka.common.message.AlterPartitionReassignmentsResponseData;
import org.apache.kafka.common.message.AlterPartitionReassignmentsResponseData.ReassignablePartitionResponse;
import org.apache.kafka.common.message.AlterPartitionReassignmentsResponseData.ReassignableTopicResponse;
import org.apache.kafka.common.message.ListPartitionReassignmentsRequestData;
import org.apache.kafka.common.message.ListPartitionReassignmentsResponseData;
import org.apache.kafka.common.message.ListPartitionReassignmentsResponseData.OngoingPartitionReassignment;
import org.apache.kafka.common.message.ListPartitionReassignmentsResponseData.OngoingTopicReassignment;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiError;

/// Moves partitions to other replicas, and lists the moves under way (KIP-455).
final class PartitionMoves {
    private final ServedBroker.Entries entries;
    private final TopicLookup topics;

    PartitionMoves(ServedBroker.Entries entries, TopicLookup topics) {
        this.entries = entries;
        this.topics = topics;
    }

    CompletableFuture<Reply> move(AlterPartitionReassignmentsRequestData request, RequestContext context) {
        var calls = AdminCalls.of(entries, context, request.timeoutMs());
        var moves = new ArrayList<PartitionMove>();
        var asked = new ArrayList<ReassignablePartitionResponse>();
        var answer = new AlterPartitionReassignmentsResponseData()
                .setAllowReplicationFactorChange(request.allowReplicationFactorChange());
        for (var topic : request.topics()) {
            var told = new ReassignableTopicResponse().setName(topic.name());
            answer.responses().add(told);
            for (var partition : topic.partitions()) {
                var response = new ReassignablePartitionResponse().setPartitionIndex(partition.partitionIndex());
                told.partitions().add(response);
                var mistake = mistake(topic.name(), partition, request.allowReplicationFactorChange());
                if (mistake.isPresent()) {
                    tell(response, mistake.get());
                } else {
                    moves.add(move(topic.name(), partition));
                    asked.add(response);
                }
            }
        }
        var outcomes = AdminCalls.inBatches(
                moves,
                batch -> calls
                        .ask(service -> service.alterReassignments(AlterReassignmentsRequest.newBuilder()
                                .addAllMoves(batch)
                                .build()))
                        .getResultsList()
                        .stream()
                        .map(PartitionMoves::error)
                        .toList(),
                error -> error);
        for (var i = 0; i < outcomes.size(); i++) {
            tell(asked.get(i), outcomes.get(i));
        }
        return Reply.now(answer);
    }

    private static void tell(ReassignablePartitionResponse response, ApiError error) {
        response.setErrorCode(error.error().code()).setErrorMessage(error.message());
    }

    /// Finds mistakes that the service does not know, or for which it would refuse the whole batch.
    private Optional<ApiError> mistake(String topic, ReassignablePartition wanted, boolean mayResize) {
        var replicas = wanted.replicas();
        if (replicas == null) {
            return Optional.empty();
        }
        if (replicas.stream().anyMatch(broker -> broker < 0)) {
            return Optional.of(new ApiError(Errors.INVALID_REPLICA_ASSIGNMENT, "no broker has a negative id"));
        }
        return topics.image()
                .topic(topic)
                .flatMap(found -> found.partition(wanted.partitionIndex()))
                .map(partition -> partition.settledReplicas().size())
                .filter(now -> !mayResize && now != replicas.size())
                .map(now -> new ApiError(
                        Errors.INVALID_REPLICATION_FACTOR,
                        "the partition has " + now + " replicas, and the request does not allow " + replicas.size()));
    }

    private static PartitionMove move(String topic, ReassignablePartition wanted) {
        var move = PartitionMove.newBuilder().setTopic(topic).setPartition(wanted.partitionIndex());
        if (wanted.replicas() != null) {
            move.setTarget(Replicas.newBuilder().addAllBrokerIds(wanted.replicas()));
        }
        return move.build();
    }

    private static ApiError error(MoveResult result) {
        if (!result.hasProblem()) {
            return ApiError.NONE;
        }
        var error = ApiError.fromThrowable(KafkaErrors.of(result.getProblem()));
        return error.is(Errors.BROKER_ID_NOT_REGISTERED)
                ? new ApiError(Errors.INVALID_REPLICA_ASSIGNMENT, error.message())
                : error;
    }

    CompletableFuture<Reply> list(ListPartitionReassignmentsRequestData request, RequestContext context) {
        var answer = new ListPartitionReassignmentsResponseData();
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
