package io.weirlog.kafka.admin;

import io.weirlog.kafka.api.BrokerHandler;
import io.weirlog.kafka.api.KafkaErrors;
import io.weirlog.kafka.api.Reply;
import io.weirlog.kafka.api.RequestContext;
import io.weirlog.metadata.access.Operation;
import io.weirlog.metadata.access.ResourceType;
import io.weirlog.server.listener.ServedBroker;
import io.weirlog.v1.CreatePartitionsRequest;
import io.weirlog.v1.Replicas;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.errors.InvalidPartitionsException;
import org.apache.kafka.common.message.CreatePartitionsRequestData;
import org.apache.kafka.common.message.CreatePartitionsRequestData.CreatePartitionsTopic;
import org.apache.kafka.common.message.CreatePartitionsResponseData;
import org.apache.kafka.common.message.CreatePartitionsResponseData.CreatePartitionsTopicResult;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.CreatePartitionsResponse;

/// Adds partitions to topics.
public final class CreatePartitionsHandler
        extends BrokerHandler<CreatePartitionsRequestData, CreatePartitionsResponseData> {
    public CreatePartitionsHandler(ServedBroker broker) {
        super(broker, ApiKeys.CREATE_PARTITIONS, 0, 3, (data, _) -> new CreatePartitionsResponse(data));
        requiresForEach(
                Operation.ALTER,
                ResourceType.TOPIC,
                CreatePartitionsRequestData::topics,
                CreatePartitionsTopic::name,
                CreatePartitionsResponseData::results,
                CreatePartitionsHandler::failed);
    }

    private static CreatePartitionsTopicResult failed(CreatePartitionsTopic topic, short error) {
        return new CreatePartitionsTopicResult().setName(topic.name()).setErrorCode(error);
    }

    @Override
    protected CompletableFuture<Reply> handle(CreatePartitionsRequestData request, RequestContext context) {
        var calls = AdminCalls.of(broker, context, request.timeoutMs());
        return Reply.now(new CreatePartitionsResponseData()
                .setResults(AdminCalls.each(
                        request.topics(),
                        CreatePartitionsTopic::name,
                        topic -> addPartitions(calls, topic, request.validateOnly()),
                        (topic, error) -> failed(topic, error.error().code()).setErrorMessage(error.message()))));
    }

    private CreatePartitionsTopicResult addPartitions(
            AdminCalls calls, CreatePartitionsTopic topic, boolean validateOnly) {
        var request = CreatePartitionsRequest.newBuilder()
                .setName(topic.name())
                .setPartitions(topic.count())
                .addAllReplicas(replicas(topic))
                .setValidateOnly(validateOnly)
                .build();
        try {
            calls.ask(service -> service.createPartitions(request));
        } catch (InvalidPartitionsException e) {
            topics.newest().join();
            throw topics.image()
                    .topic(topic.name())
                    .map(found -> found.partitions().size())
                    .filter(count -> count >= topic.count())
                    .map(count -> KafkaErrors.noIncrease(topic.name(), count, topic.count(), e))
                    .orElse(e);
        }
        return new CreatePartitionsTopicResult().setName(topic.name());
    }

    private static List<Replicas> replicas(CreatePartitionsTopic topic) {
        return Optional.ofNullable(topic.assignments()).stream()
                .flatMap(List::stream)
                .map(assignment -> Replicas.newBuilder()
                        .addAllBrokerIds(assignment.brokerIds())
                        .build())
                .toList();
    }
}
