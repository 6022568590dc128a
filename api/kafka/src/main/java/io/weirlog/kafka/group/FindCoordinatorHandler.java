package io.weirlog.kafka.group;

import io.weirlog.common.TopicPartition;
import io.weirlog.coordinator.group.GroupId;
import io.weirlog.kafka.api.ClusterView;
import io.weirlog.kafka.api.Reply;
import io.weirlog.kafka.api.RequestContext;
import io.weirlog.kafka.transaction.TransactionCalls;
import io.weirlog.metadata.core.Feature;
import io.weirlog.metadata.image.PartitionImage;
import io.weirlog.server.group.LocalGroups;
import io.weirlog.server.group.OffsetsTopic;
import io.weirlog.server.partition.TopicLookup;
import io.weirlog.server.transaction.LocalTransactions;
import io.weirlog.server.transaction.TransactionsTopic;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.FindCoordinatorResponseData;
import org.apache.kafka.common.message.FindCoordinatorResponseData.Coordinator;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.FindCoordinatorRequest.CoordinatorType;

/// Tells clients which broker coordinates a group or a transactional id: the leader of the partition that keeps it.
public final class FindCoordinatorHandler {
    /// From this version on several may be asked for at once.
    private static final int BATCHES_SINCE = 4;

    private static final int NOBODY = -1;
    private static final int TOPIC_SECONDS_MAX = 10;
    private static final String TOPIC_LATE = "the topic that keeps it was not made in time";

    private final TopicLookup topics;
    private final ClusterView cluster;
    private final LocalGroups groups;
    private final LocalTransactions transactions;

    public FindCoordinatorHandler(
            TopicLookup topics, ClusterView cluster, LocalGroups groups, LocalTransactions transactions) {
        this.topics = topics;
        this.cluster = cluster;
        this.groups = groups;
        this.transactions = transactions;
    }

    public CompletableFuture<Reply> find(FindCoordinatorRequestData request, RequestContext context) {
        return obstacle(request.keyType())
                .thenApply(obstacle -> Reply.of(answer(request, context.version(), obstacle)));
    }

    /// Why there are no coordinators yet. The topic that keeps the groups is created with the first lookup, and so is
    /// the one for transactions.
    private CompletableFuture<Optional<String>> obstacle(byte type) {
        var image = topics.image();
        if (type == CoordinatorType.GROUP.id() && OffsetsTopic.in(image).isEmpty()) {
            return obstacle(groups.makeTopic());
        }
        if (type == CoordinatorType.TRANSACTION.id()
                && Feature.TRANSACTIONS.isIn(image.featureLevel())
                && TransactionsTopic.in(image).isEmpty()) {
            return obstacle(transactions.makeTopic());
        }
        return CompletableFuture.completedFuture(Optional.empty());
    }

    private static CompletableFuture<Optional<String>> obstacle(CompletableFuture<Optional<String>> creation) {
        return creation.exceptionally(
                        failure -> Optional.of("the topic that keeps it cannot be made: " + failure.getMessage()))
                .completeOnTimeout(Optional.of(TOPIC_LATE), TOPIC_SECONDS_MAX, TimeUnit.SECONDS);
    }

    private FindCoordinatorResponseData answer(
            FindCoordinatorRequestData request, short version, Optional<String> obstacle) {
        if (version >= BATCHES_SINCE) {
            return new FindCoordinatorResponseData()
                    .setCoordinators(request.coordinatorKeys().stream()
                            .map(key -> find(key, request.keyType(), obstacle))
                            .toList());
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
            return new Coordinator()
                    .setKey(key)
                    .setNodeId(NOBODY)
                    .setPort(NOBODY)
                    .setErrorCode(Errors.forException(e).code())
                    .setErrorMessage(e.getMessage());
        }
    }

    /// Where it is kept; empty if there is no topic for it yet.
    private Optional<TopicPartition> partition(String key, byte type) {
        if (type == CoordinatorType.GROUP.id()) {
            return OffsetsTopic.in(topics.image()).map(topic -> OffsetsTopic.partitionOf(new GroupId(key), topic));
        }
        if (type == CoordinatorType.TRANSACTION.id()) {
            TransactionCalls.requireSupport(topics);
            return TransactionsTopic.in(topics.image()).map(topic -> TransactionsTopic.partitionOf(key, topic));
        }
        throw Errors.INVALID_REQUEST.exception(
                "only consumer groups and transactional ids have coordinators: there are no share groups");
    }

    /// @param nobody the error message if there is no coordinator
    private Coordinator coordinator(String key, Optional<TopicPartition> partition, String nobody) {
        var leader = partition
                .flatMap(topics.image()::partition)
                .flatMap(PartitionImage::leader)
                .orElseThrow(() -> Errors.COORDINATOR_NOT_AVAILABLE.exception(nobody));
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
