package io.weirlog.kafka.group;

import io.weirlog.common.TopicPartition;
import io.weirlog.coordinator.group.GroupId;
import io.weirlog.kafka.api.BrokerHandler;
import io.weirlog.kafka.api.Reply;
import io.weirlog.kafka.api.RequestContext;
import io.weirlog.metadata.access.Operation;
import io.weirlog.metadata.access.ResourceType;
import io.weirlog.metadata.image.PartitionImage;
import io.weirlog.server.coordinator.CoordinatorTopic;
import io.weirlog.server.group.OffsetsTopic;
import io.weirlog.server.listener.ServedBroker;
import io.weirlog.server.transaction.TransactionsTopic;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.FindCoordinatorResponseData;
import org.apache.kafka.common.message.FindCoordinatorResponseData.Coordinator;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.FindCoordinatorRequest.CoordinatorType;
import org.apache.kafka.common.requests.FindCoordinatorResponse;

/// Names the broker that coordinates a group or a transactional id: the leader of the partition that stores it.
public final class FindCoordinatorHandler
        extends BrokerHandler<FindCoordinatorRequestData, FindCoordinatorResponseData> {
    /// From this version on a request may contain several keys.
    private static final int BATCHES_SINCE = 4;
    private static final int NO_BROKER = -1;
    private static final int TOPIC_SECONDS_MAX = 10;
    private static final String TOPIC_LATE = "the internal topic that stores it was not created in time";

    public FindCoordinatorHandler(ServedBroker broker) {
        super(broker, ApiKeys.FIND_COORDINATOR, 0, 6, (data, _) -> new FindCoordinatorResponse(data));
        declares(Operation.DESCRIBE, ResourceType.GROUP);
        declares(Operation.DESCRIBE, ResourceType.TRANSACTIONAL_ID);
    }

    @Override
    protected CompletableFuture<Reply> authorize(FindCoordinatorRequestData request, RequestContext context) {
        var type = request.keyType() == CoordinatorType.TRANSACTION.id()
                ? ResourceType.TRANSACTIONAL_ID
                : ResourceType.GROUP;
        if (context.version() < BATCHES_SINCE) {
            context.authorizer().require(Operation.DESCRIBE, type, request.key());
            return handle(request, context);
        }
        // The first lookup creates the internal topic. A client that may describe none of its keys must not cause that.
        return filterItems(
                request,
                context,
                FindCoordinatorRequestData::coordinatorKeys,
                key -> context.authorizer().errorFor(Operation.DESCRIBE, type, key),
                FindCoordinatorResponseData::coordinators,
                FindCoordinatorHandler::failed,
                allowed -> allowed.coordinatorKeys().isEmpty()
                        ? Reply.now(new FindCoordinatorResponseData())
                        : handle(allowed, context));
    }

    private static Coordinator failed(String key, short error) {
        return new Coordinator()
                .setKey(key)
                .setNodeId(NO_BROKER)
                .setPort(NO_BROKER)
                .setErrorCode(error);
    }

    @Override
    protected CompletableFuture<Reply> handle(FindCoordinatorRequestData request, RequestContext context) {
        return obstacle(request.keyType())
                .thenApply(obstacle -> Reply.of(answer(request, context.version(), obstacle)));
    }

    /// Creates the internal topic for groups or transactions on the first lookup. Returns the reason if that fails.
    private CompletableFuture<Optional<String>> obstacle(byte type) {
        var image = topics.image();
        if (type == CoordinatorType.GROUP.id() && OffsetsTopic.in(image).isEmpty()) {
            return obstacle(broker.entries().groups().makeTopic());
        }
        if (type == CoordinatorType.TRANSACTION.id()
                && TransactionsTopic.in(image).isEmpty()) {
            return obstacle(broker.entries().transactions().makeTopic());
        }
        return CompletableFuture.completedFuture(Optional.empty());
    }

    private static CompletableFuture<Optional<String>> obstacle(CompletableFuture<Optional<String>> creation) {
        return creation.exceptionally(failure ->
                        Optional.of("the internal topic that stores it cannot be created: " + failure.getMessage()))
                .completeOnTimeout(Optional.of(TOPIC_LATE), TOPIC_SECONDS_MAX, TimeUnit.SECONDS);
    }

    private FindCoordinatorResponseData answer(
            FindCoordinatorRequestData request, short version, Optional<String> obstacle) {
        if (version >= BATCHES_SINCE) {
            var answer = new FindCoordinatorResponseData();
            for (var key : request.coordinatorKeys()) {
                answer.coordinators().add(find(key, request.keyType(), obstacle));
            }
            return answer;
        }
        var found = find(request.key(), request.keyType(), obstacle);
        return new FindCoordinatorResponseData()
                .setNodeId(found.nodeId())
                .setHost(found.host())
                .setPort(found.port())
                .setErrorCode(found.errorCode())
                .setErrorMessage(found.errorMessage());
    }

    private Coordinator find(String key, byte type, Optional<String> obstacle) {
        try {
            return coordinator(key, partition(key, type), obstacle.orElse("it has no coordinator at the moment"));
        } catch (ApiException e) {
            return failed(key, Errors.forException(e).code()).setErrorMessage(e.getMessage());
        }
    }

    /// Returns the internal partition that stores the key; empty if its topic does not exist yet.
    private Optional<TopicPartition> partition(String key, byte type) {
        if (type == CoordinatorType.GROUP.id()) {
            return OffsetsTopic.in(topics.image()).map(topic -> OffsetsTopic.partitionOf(new GroupId(key), topic));
        }
        if (type == CoordinatorType.TRANSACTION.id()) {
            return TransactionsTopic.in(topics.image()).map(topic -> CoordinatorTopic.partitionOf(key, topic));
        }
        throw Errors.INVALID_REQUEST.exception(
                "clients can look up only the coordinators of groups and transactional ids, not of key type " + type);
    }

    /// @param unavailable the error message if there is no coordinator
    private Coordinator coordinator(String key, Optional<TopicPartition> partition, String unavailable) {
        var leader = partition
                .flatMap(topics.image()::partition)
                .flatMap(PartitionImage::leader)
                .orElseThrow(() -> Errors.COORDINATOR_NOT_AVAILABLE.exception(unavailable));
        var endpoint = cluster.endpoint(leader)
                .orElseThrow(() -> Errors.COORDINATOR_NOT_AVAILABLE.exception(
                        "broker " + leader + " coordinates it, and has no port for Kafka's clients"));
        return new Coordinator()
                .setKey(key)
                .setNodeId(leader.value())
                .setHost(endpoint.host())
                .setPort(endpoint.port());
    }
}
