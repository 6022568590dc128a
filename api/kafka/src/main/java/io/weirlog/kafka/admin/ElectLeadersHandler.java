package io.weirlog.kafka.admin;

import io.weirlog.kafka.api.BrokerHandler;
import io.weirlog.kafka.api.Reply;
import io.weirlog.kafka.api.RequestContext;
import io.weirlog.metadata.access.Operation;
import io.weirlog.metadata.image.PartitionImage;
import io.weirlog.server.listener.ServedBroker;
import io.weirlog.v1.ElectLeadersRequest;
import io.weirlog.v1.ElectionKind;
import io.weirlog.v1.ElectionOutcome;
import io.weirlog.v1.PartitionRef;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.message.ElectLeadersRequestData;
import org.apache.kafka.common.message.ElectLeadersResponseData;
import org.apache.kafka.common.message.ElectLeadersResponseData.PartitionResult;
import org.apache.kafka.common.message.ElectLeadersResponseData.ReplicaElectionResult;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiError;
import org.apache.kafka.common.requests.ElectLeadersResponse;

/// Runs preferred or unclean leader elections.
public final class ElectLeadersHandler extends BrokerHandler<ElectLeadersRequestData, ElectLeadersResponseData> {
    public ElectLeadersHandler(ServedBroker broker) {
        super(broker, ApiKeys.ELECT_LEADERS, 0, 2, (data, _) -> new ElectLeadersResponse(data));
        requires(Operation.ALTER);
    }

    @Override
    protected CompletableFuture<Reply> handle(ElectLeadersRequestData request, RequestContext context) {
        var calls = AdminCalls.of(broker, context, request.timeoutMs());
        var isPreferred = request.electionType() == ElectionType.PREFERRED.value;
        if (!isPreferred && request.electionType() != ElectionType.UNCLEAN.value) {
            throw Errors.INVALID_REQUEST.exception("the type of election " + request.electionType() + " is unknown");
        }
        var isAll = request.topicPartitions() == null;
        var wanted = isAll ? inNeed(isPreferred) : named(request);
        var outcomes = AdminCalls.inBatches(
                wanted,
                batch -> calls
                        .ask(service -> service.electLeaders(ElectLeadersRequest.newBuilder()
                                .setKind(
                                        isPreferred
                                                ? ElectionKind.ELECTION_KIND_PREFERRED
                                                : ElectionKind.ELECTION_KIND_UNCLEAN)
                                .addAllPartitions(batch)
                                .build()))
                        .getOutcomesList()
                        .stream()
                        .map(outcome -> new ApiError(error(outcome, isPreferred)))
                        .toList(),
                error -> error);
        Map<String, ReplicaElectionResult> results = new LinkedHashMap<>();
        for (var i = 0; i < wanted.size(); i++) {
            var partition = wanted.get(i);
            var error = outcomes.get(i);
            // A request for all partitions is answered with those where an election was needed.
            if (!isAll || !error.is(Errors.ELECTION_NOT_NEEDED)) {
                results.computeIfAbsent(partition.getTopic(), topic -> new ReplicaElectionResult().setTopic(topic))
                        .partitionResult()
                        .add(new PartitionResult()
                                .setPartitionId(partition.getPartition())
                                .setErrorCode(error.error().code())
                                .setErrorMessage(error.isSuccess() ? null : error.message()));
            }
        }
        return Reply.now(new ElectLeadersResponseData().setReplicaElectionResults(List.copyOf(results.values())));
    }

    private static List<PartitionRef> named(ElectLeadersRequestData request) {
        return request.topicPartitions().stream()
                .flatMap(topic -> topic.partitions().stream().map(partition -> partition(topic.topic(), partition)))
                .toList();
    }

    private static PartitionRef partition(String topic, int partition) {
        return PartitionRef.newBuilder().setTopic(topic).setPartition(partition).build();
    }

    /// The partitions that an election can change: not led by the preferred leader, or without any.
    private List<PartitionRef> inNeed(boolean isPreferred) {
        var found = new ArrayList<PartitionRef>();
        for (var topic : topics.image().topics()) {
            topic.partitions().stream()
                    .filter(partition -> isPreferred
                            ? isLedByAnother(partition)
                            : partition.leader().isEmpty())
                    .forEach(partition -> found.add(partition(topic.name(), partition.partition())));
        }
        return found;
    }

    private static boolean isLedByAnother(PartitionImage partition) {
        return !partition.leader().equals(Optional.of(partition.replicas().getFirst()));
    }

    private static Errors error(ElectionOutcome outcome, boolean isPreferred) {
        return switch (outcome) {
            case ELECTION_OUTCOME_ELECTED -> Errors.NONE;
            case ELECTION_OUTCOME_LEADS_ALREADY -> Errors.ELECTION_NOT_NEEDED;
            case ELECTION_OUTCOME_UNKNOWN_PARTITION -> Errors.UNKNOWN_TOPIC_OR_PARTITION;
            case ELECTION_OUTCOME_NOT_AVAILABLE ->
                isPreferred ? Errors.PREFERRED_LEADER_NOT_AVAILABLE : Errors.ELIGIBLE_LEADERS_NOT_AVAILABLE;
            case ELECTION_OUTCOME_UNSPECIFIED, UNRECOGNIZED -> Errors.UNKNOWN_SERVER_ERROR;
        };
    }
}
