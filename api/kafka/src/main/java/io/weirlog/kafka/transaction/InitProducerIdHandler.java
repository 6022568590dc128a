package io.weirlog.kafka.transaction;

import io.weirlog.kafka.api.Reply;
import io.weirlog.kafka.api.RequestContext;
import io.weirlog.server.partition.ProducerIds;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.InitProducerIdResponseData;
import org.apache.kafka.common.protocol.Errors;

/// Gives ids to producers. One that is only idempotent gets a new one each time, since it counts its epochs by itself;
/// one with a transactional id is told what its coordinator says.
public final class InitProducerIdHandler {
    private final ProducerIds ids;
    private final TransactionRequests transactions;

    public InitProducerIdHandler(ProducerIds ids, TransactionRequests transactions) {
        this.ids = ids;
        this.transactions = transactions;
    }

    public CompletableFuture<Reply> init(InitProducerIdRequestData request, RequestContext context) {
        if (request.transactionalId() != null) {
            return transactions.init(request, context);
        }
        return ids.nextFor(context.client())
                .handle((id, failure) -> Reply.of(
                        failure == null
                                ? new InitProducerIdResponseData().setProducerId(id)
                                // One of the errors after which producers ask again, and nobody else.
                                : new InitProducerIdResponseData()
                                        .setErrorCode(Errors.COORDINATOR_LOAD_IN_PROGRESS.code())));
    }
}
