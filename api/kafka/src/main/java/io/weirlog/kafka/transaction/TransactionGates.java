package io.weirlog.kafka.transaction;

import static io.weirlog.metadata.access.Operation.DESCRIBE;
import static io.weirlog.metadata.access.Operation.IDEMPOTENT_WRITE;
import static io.weirlog.metadata.access.Operation.READ;
import static io.weirlog.metadata.access.Operation.WRITE;
import static io.weirlog.metadata.access.ResourceType.GROUP;
import static io.weirlog.metadata.access.ResourceType.TOPIC;
import static io.weirlog.metadata.access.ResourceType.TRANSACTIONAL_ID;

import io.weirlog.kafka.api.Gate;
import io.weirlog.kafka.api.ItemGate;
import io.weirlog.kafka.api.Reply;
import io.weirlog.kafka.auth.RequestAuthorizer;
import java.util.HashSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.apache.kafka.common.message.AddOffsetsToTxnRequestData;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData;
import org.apache.kafka.common.message.AddPartitionsToTxnResponseData;
import org.apache.kafka.common.message.AddPartitionsToTxnResponseData.AddPartitionsToTxnPartitionResult;
import org.apache.kafka.common.message.AddPartitionsToTxnResponseData.AddPartitionsToTxnTopicResult;
import org.apache.kafka.common.message.DescribeTransactionsRequestData;
import org.apache.kafka.common.message.DescribeTransactionsResponseData;
import org.apache.kafka.common.message.EndTxnRequestData;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.FindCoordinatorResponseData;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.ListTransactionsRequestData;
import org.apache.kafka.common.message.ListTransactionsResponseData;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData;
import org.apache.kafka.common.message.TxnOffsetCommitResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.FindCoordinatorRequest.CoordinatorType;

/// The gates of APIs about producers and their transactions.
public final class TransactionGates {
    /// From this version on several coordinators may be asked for at once.
    private static final int BATCHES_SINCE = 4;

    private static final int NOBODY = -1;

    private TransactionGates() {}

    public static CompletableFuture<Reply> findCoordinator(
            FindCoordinatorRequestData request,
            RequestAuthorizer asker,
            Function<FindCoordinatorRequestData, CompletableFuture<Reply>> serve) {
        var type = request.keyType() == CoordinatorType.TRANSACTION.id() ? TRANSACTIONAL_ID : GROUP;
        if (asker.version() < BATCHES_SINCE) {
            asker.demand(DESCRIBE, type, request.key());
            return serve.apply(request);
        }
        var each = new ItemGate<
                FindCoordinatorRequestData,
                String,
                FindCoordinatorResponseData,
                FindCoordinatorResponseData.Coordinator>(
                FindCoordinatorRequestData::duplicate,
                FindCoordinatorRequestData::coordinatorKeys,
                (key, who) -> who.refusal(DESCRIBE, type, key),
                FindCoordinatorResponseData.class,
                (key, error) -> new FindCoordinatorResponseData.Coordinator()
                        .setKey(key)
                        .setNodeId(NOBODY)
                        .setPort(NOBODY)
                        .setErrorCode(error),
                (answer, refused) -> answer.setCoordinators(ItemGate.joined(answer.coordinators(), refused)));
        // The first lookup makes the topic that keeps what is coordinated: not for those who may see none of it.
        return each.pass(
                request,
                asker,
                some -> some.coordinatorKeys().isEmpty()
                        ? Reply.now(new FindCoordinatorResponseData())
                        : serve.apply(some));
    }

    public static CompletableFuture<Reply> initProducer(
            InitProducerIdRequestData request,
            RequestAuthorizer asker,
            Function<InitProducerIdRequestData, CompletableFuture<Reply>> serve) {
        if (request.transactionalId() != null) {
            asker.demand(WRITE, TRANSACTIONAL_ID, request.transactionalId());
        } else if (!asker.writesSomewhere()) {
            asker.demand(IDEMPOTENT_WRITE);
        }
        return serve.apply(request);
    }

    public static CompletableFuture<Reply> addPartitions(
            AddPartitionsToTxnRequestData request,
            RequestAuthorizer asker,
            Function<AddPartitionsToTxnRequestData, CompletableFuture<Reply>> serve) {
        asker.demand(WRITE, TRANSACTIONAL_ID, request.v3AndBelowTransactionalId());
        var refused = new HashSet<String>();
        for (var topic : request.v3AndBelowTopics()) {
            if (!asker.may(WRITE, TOPIC, topic.name())) {
                refused.add(topic.name());
            }
        }
        if (refused.isEmpty()) {
            return serve.apply(request);
        }
        // All partitions are added, or none.
        var answer = new AddPartitionsToTxnResponseData();
        for (var topic : request.v3AndBelowTopics()) {
            var error =
                    refused.contains(topic.name()) ? Errors.TOPIC_AUTHORIZATION_FAILED : Errors.OPERATION_NOT_ATTEMPTED;
            var told = new AddPartitionsToTxnTopicResult().setName(topic.name());
            topic.partitions()
                    .forEach(partition -> told.resultsByPartition()
                            .add(new AddPartitionsToTxnPartitionResult()
                                    .setPartitionIndex(partition)
                                    .setPartitionErrorCode(error.code())));
            answer.resultsByTopicV3AndBelow().add(told);
        }
        return Reply.now(answer);
    }

    public static CompletableFuture<Reply> addOffsets(
            AddOffsetsToTxnRequestData request,
            RequestAuthorizer asker,
            Function<AddOffsetsToTxnRequestData, CompletableFuture<Reply>> serve) {
        asker.demand(WRITE, TRANSACTIONAL_ID, request.transactionalId());
        asker.demand(READ, GROUP, request.groupId());
        return serve.apply(request);
    }

    public static CompletableFuture<Reply> end(
            EndTxnRequestData request,
            RequestAuthorizer asker,
            Function<EndTxnRequestData, CompletableFuture<Reply>> serve) {
        asker.demand(WRITE, TRANSACTIONAL_ID, request.transactionalId());
        return serve.apply(request);
    }

    public static Gate<TxnOffsetCommitRequestData> commitOffsets() {
        var each = new ItemGate<>(
                TxnOffsetCommitRequestData::duplicate,
                TxnOffsetCommitRequestData::topics,
                (topic, asker) -> asker.refusal(READ, TOPIC, topic.name()),
                TxnOffsetCommitResponseData.class,
                (topic, error) -> new TxnOffsetCommitResponseData.TxnOffsetCommitResponseTopic()
                        .setName(topic.name())
                        .setPartitions(topic.partitions().stream()
                                .map(partition -> new TxnOffsetCommitResponseData.TxnOffsetCommitResponsePartition()
                                        .setPartitionIndex(partition.partitionIndex())
                                        .setErrorCode(error))
                                .toList()),
                (answer, refused) -> answer.setTopics(ItemGate.joined(answer.topics(), refused)));
        return (request, asker, serve) -> {
            asker.demand(WRITE, TRANSACTIONAL_ID, request.transactionalId());
            asker.demand(READ, GROUP, request.groupId());
            // The coordinator would judge a request about nothing, and its answer take the place of the refusals.
            return each.pass(
                    request,
                    asker,
                    some -> some.topics().isEmpty() ? Reply.now(new TxnOffsetCommitResponseData()) : serve.apply(some));
        };
    }

    public static Gate<DescribeTransactionsRequestData> describe() {
        var each = new ItemGate<>(
                DescribeTransactionsRequestData::duplicate,
                DescribeTransactionsRequestData::transactionalIds,
                (id, asker) -> asker.refusal(DESCRIBE, TRANSACTIONAL_ID, id),
                DescribeTransactionsResponseData.class,
                (id, error) -> new DescribeTransactionsResponseData.TransactionState()
                        .setTransactionalId(id)
                        .setErrorCode(error),
                (answer, refused) -> answer.setTransactionStates(ItemGate.joined(answer.transactionStates(), refused)));
        return (request, asker, serve) -> each.pass(request, asker, serve)
                .thenApply(reply -> reply.changed(
                        DescribeTransactionsResponseData.class,
                        answer -> answer.transactionStates()
                                .forEach(
                                        state -> state.topics().removeIf(topic -> !asker.sees(TOPIC, topic.topic())))));
    }

    public static Gate<ListTransactionsRequestData> list() {
        return (request, asker, serve) -> serve.apply(request)
                .thenApply(reply -> reply.changed(
                        ListTransactionsResponseData.class,
                        answer -> answer.transactionStates()
                                .removeIf(state -> !asker.sees(TRANSACTIONAL_ID, state.transactionalId()))));
    }
}
