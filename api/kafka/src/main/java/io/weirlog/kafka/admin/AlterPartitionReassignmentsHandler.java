package io.weirlog.kafka.admin;

import io.weirlog.kafka.api.BrokerHandler;
import io.weirlog.kafka.api.KafkaErrors;
import io.weirlog.kafka.api.Reply;
import io.weirlog.kafka.api.RequestContext;
import io.weirlog.metadata.access.Operation;
import io.weirlog.server.listener.ServedBroker;
import io.weirlog.v1.AlterReassignmentsRequest;
import io.weirlog.v1.MoveResult;
import io.weirlog.v1.PartitionMove;
import io.weirlog.v1.Replicas;
import java.util.ArrayList;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData.ReassignablePartition;
import org.apache.kafka.common.message.AlterPartitionReassignmentsResponseData;
import org.apache.kafka.common.message.AlterPartitionReassignmentsResponseData.ReassignablePartitionResponse;
import org.apache.kafka.common.message.AlterPartitionReassignmentsResponseData.ReassignableTopicResponse;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AlterPartitionReassignmentsResponse;
import org.apache.kafka.common.requests.ApiError;

/// Moves partitions to other replicas, or cancels such moves (KIP-455).
public final class AlterPartitionReassignmentsHandler
        extends BrokerHandler<AlterPartitionReassignmentsRequestData, AlterPartitionReassignmentsResponseData> {
    public AlterPartitionReassignmentsHandler(ServedBroker broker) {
        super(
                broker,
                ApiKeys.ALTER_PARTITION_REASSIGNMENTS,
                0,
                1,
                (data, _) -> new AlterPartitionReassignmentsResponse(data));
        requires(Operation.ALTER);
    }

    @Override
    protected CompletableFuture<Reply> handle(AlterPartitionReassignmentsRequestData request, RequestContext context) {
        var calls = AdminCalls.of(broker, context, request.timeoutMs());
        var moves = new ArrayList<PartitionMove>();
        var asked = new ArrayList<ReassignablePartitionResponse>();
        var answer = new AlterPartitionReassignmentsResponseData()
                .setErrorMessage(null)
                .setAllowReplicationFactorChange(request.allowReplicationFactorChange());
        for (var topic : request.topics()) {
            var entry = new ReassignableTopicResponse().setName(topic.name());
            answer.responses().add(entry);
            for (var partition : topic.partitions()) {
                var response = new ReassignablePartitionResponse()
                        .setPartitionIndex(partition.partitionIndex())
                        .setErrorMessage(null);
                entry.partitions().add(response);
                var mistake = mistake(topic.name(), partition, request.allowReplicationFactorChange());
                if (mistake.isPresent()) {
                    setError(response, mistake.get());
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
                        .map(AlterPartitionReassignmentsHandler::error)
                        .toList(),
                error -> error);
        for (var i = 0; i < outcomes.size(); i++) {
            setError(asked.get(i), outcomes.get(i));
        }
        return Reply.now(answer);
    }

    private static void setError(ReassignablePartitionResponse response, ApiError error) {
        response.setErrorCode(error.error().code()).setErrorMessage(error.message());
    }

    /// Finds errors that the service does not check, or for which it would refuse the whole batch.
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
}
