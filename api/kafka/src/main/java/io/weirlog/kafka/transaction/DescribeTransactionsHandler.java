package io.weirlog.kafka.transaction;

import io.weirlog.coordinator.transaction.TransactionReply;
import io.weirlog.coordinator.transaction.TransactionRequest;
import io.weirlog.coordinator.transaction.TransactionalId;
import io.weirlog.kafka.api.Reply;
import io.weirlog.kafka.api.RequestContext;
import io.weirlog.kafka.auth.RequestAuthorizer;
import io.weirlog.kafka.transaction.TransactionErrors.KnownErrors;
import io.weirlog.metadata.access.Operation;
import io.weirlog.metadata.access.ResourceType;
import io.weirlog.server.listener.ServedBroker;
import java.util.ArrayList;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.message.DescribeTransactionsRequestData;
import org.apache.kafka.common.message.DescribeTransactionsResponseData;
import org.apache.kafka.common.message.DescribeTransactionsResponseData.TopicData;
import org.apache.kafka.common.message.DescribeTransactionsResponseData.TransactionState;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.DescribeTransactionsResponse;

/// Describes transactional ids that this broker coordinates.
public final class DescribeTransactionsHandler
        extends TransactionHandler<DescribeTransactionsRequestData, DescribeTransactionsResponseData> {
    private static final KnownErrors KNOWN_ERRORS = new KnownErrors(true, true);
    private static final long NONE = -1;

    public DescribeTransactionsHandler(ServedBroker broker) {
        super(broker, ApiKeys.DESCRIBE_TRANSACTIONS, 0, 0, (data, _) -> new DescribeTransactionsResponse(data));
        requiresForEach(
                Operation.DESCRIBE,
                ResourceType.TRANSACTIONAL_ID,
                DescribeTransactionsRequestData::transactionalIds,
                id -> id,
                DescribeTransactionsResponseData::transactionStates,
                DescribeTransactionsHandler::failed);
        declares(Operation.DESCRIBE, ResourceType.TOPIC);
    }

    @Override
    public void filterResponse(
            DescribeTransactionsResponseData response,
            DescribeTransactionsRequestData request,
            RequestAuthorizer authorizer) {
        for (var state : response.transactionStates()) {
            state.topics().removeIf(topic -> !authorizer.sees(ResourceType.TOPIC, topic.topic()));
        }
    }

    @Override
    protected CompletableFuture<Reply> handle(DescribeTransactionsRequestData request, RequestContext context) {
        var described = request.transactionalIds().stream()
                .distinct()
                .map(this::describe)
                .toList();
        return Reply.whenAll(described, new DescribeTransactionsResponseData()::setTransactionStates);
    }

    private CompletableFuture<TransactionState> describe(String id) {
        return ask(id, new TransactionRequest.Describe(new TransactionalId(id)), KNOWN_ERRORS)
                .handle((reply, failure) -> failure == null
                        ? state(id, (TransactionReply.Described) reply)
                        : failed(id, error(failure).code()));
    }

    private static TransactionState failed(String id, short error) {
        return new TransactionState().setTransactionalId(id).setErrorCode(error);
    }

    private static Errors error(Throwable failure) {
        var error = TransactionErrors.of(failure);
        return error == Errors.INVALID_PRODUCER_ID_MAPPING ? Errors.TRANSACTIONAL_ID_NOT_FOUND : error;
    }

    private TransactionState state(String id, TransactionReply.Described described) {
        var summary = described.summary();
        var state = new TransactionState()
                .setTransactionalId(id)
                .setTransactionState(TransactionStates.name(summary.state()))
                .setTransactionTimeoutMs(described.state().timeoutMillis())
                .setTransactionStartTimeMs(summary.beganMillis().orElse(NONE))
                .setProducerId(summary.producer().id())
                .setProducerEpoch(summary.producer().epoch());
        for (var partition : described.state().phase().partitions()) {
            topics.image().topic(partition.topicId()).ifPresent(topic -> {
                var known = state.topics().find(topic.name());
                if (known == null) {
                    known = new TopicData().setTopic(topic.name()).setPartitions(new ArrayList<>());
                    state.topics().add(known);
                }
                known.partitions().add(partition.partition());
            });
        }
        return state;
    }
}
