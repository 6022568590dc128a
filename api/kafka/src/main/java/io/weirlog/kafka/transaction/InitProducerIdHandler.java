package io.weirlog.kafka.transaction;

import io.weirlog.coordinator.transaction.Producer;
import io.weirlog.coordinator.transaction.TransactionReply;
import io.weirlog.coordinator.transaction.TransactionRequest;
import io.weirlog.coordinator.transaction.TransactionalId;
import io.weirlog.kafka.api.Reply;
import io.weirlog.kafka.api.RequestContext;
import io.weirlog.kafka.transaction.TransactionErrors.KnownErrors;
import io.weirlog.metadata.access.Operation;
import io.weirlog.metadata.access.ResourceType;
import io.weirlog.server.listener.ServedBroker;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.InitProducerIdResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.InitProducerIdResponse;

/// Gives a producer its id and epoch. A producer that is only idempotent gets a new id each time, since it counts its
/// own epochs. A transactional one gets both from its coordinator.
public final class InitProducerIdHandler
        extends TransactionHandler<InitProducerIdRequestData, InitProducerIdResponseData> {
    public InitProducerIdHandler(ServedBroker broker) {
        super(broker, ApiKeys.INIT_PRODUCER_ID, 0, 5, (data, _) -> new InitProducerIdResponse(data));
        declares(Operation.WRITE, ResourceType.TOPIC);
        declares(Operation.WRITE, ResourceType.TRANSACTIONAL_ID);
    }

    @Override
    protected CompletableFuture<Reply> authorize(InitProducerIdRequestData request, RequestContext context) {
        if (request.transactionalId() != null) {
            context.authorizer().require(Operation.WRITE, ResourceType.TRANSACTIONAL_ID, request.transactionalId());
        } else {
            context.authorizer().requireIdempotentWrite();
        }
        return handle(request, context);
    }

    @Override
    protected CompletableFuture<Reply> handle(InitProducerIdRequestData request, RequestContext context) {
        if (request.transactionalId() != null) {
            return initTransactional(request, context);
        }
        var ids = broker.entries().producerIds();
        return ids.nextFor(context.client())
                .handle((id, failure) -> Reply.of(
                        failure == null
                                ? new InitProducerIdResponseData().setProducerId(id)
                                // Producers retry after this error.
                                : new InitProducerIdResponseData()
                                        .setErrorCode(Errors.COORDINATOR_LOAD_IN_PROGRESS.code())));
    }

    private CompletableFuture<Reply> initTransactional(InitProducerIdRequestData request, RequestContext context) {
        var owner = request.producerId() < 0
                ? Optional.<Producer>empty()
                : Optional.of(producer(request.producerId(), request.producerEpoch()));
        var init = new TransactionRequest.Init(
                new TransactionalId(request.transactionalId()),
                request.transactionTimeoutMs(),
                owner,
                // Derive the request id from the producer, so that it stays the same across retries.
                owner.map(known -> new UUID(known.id(), known.epoch())),
                END_MILLIS_MAX,
                context.client().principalName());
        var known = new KnownErrors(context.version() >= 4, false);
        return ask(request.transactionalId(), init, known).thenApply(reply -> {
            var producer = ((TransactionReply.Initialized) reply).producer();
            return Reply.of(new InitProducerIdResponseData()
                    .setProducerId(producer.id())
                    .setProducerEpoch(producer.epoch()));
        });
    }
}
