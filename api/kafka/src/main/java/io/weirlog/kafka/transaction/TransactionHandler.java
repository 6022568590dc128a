package io.weirlog.kafka.transaction;

import io.weirlog.common.TopicPartition;
import io.weirlog.coordinator.transaction.Producer;
import io.weirlog.coordinator.transaction.TransactionReply;
import io.weirlog.coordinator.transaction.TransactionRequest;
import io.weirlog.coordinator.transaction.TransactionalId;
import io.weirlog.kafka.api.BrokerHandler;
import io.weirlog.kafka.api.RequestContext;
import io.weirlog.kafka.transaction.TransactionErrors.KnownErrors;
import io.weirlog.server.Timers;
import io.weirlog.server.coordinator.Answer;
import io.weirlog.server.listener.ServedBroker;
import io.weirlog.server.transaction.LocalTransactions;
import java.util.NavigableSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BiFunction;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractResponse;

/// A handler that calls this broker's transaction coordinators. Clients find their coordinator themselves, so nothing
/// is forwarded to other brokers.
abstract class TransactionHandler<Q extends ApiMessage, R extends ApiMessage> extends BrokerHandler<Q, R> {
    /// The longest wait for a coordinator. It is shorter than the request timeouts of clients.
    static final long ANSWER_MILLIS_MAX = 10_000;
    /// How long a request waits for the markers of the previous transaction. Then the client retries.
    static final int END_MILLIS_MAX = 1_000;

    final LocalTransactions transactions;
    final Executor executor;

    TransactionHandler(
            ServedBroker broker,
            ApiKeys key,
            int minVersion,
            int maxVersion,
            BiFunction<R, Short, AbstractResponse> wrapper) {
        super(broker, key, minVersion, maxVersion, wrapper);
        this.transactions = broker.entries().transactions();
        this.executor = broker.dependencies().executor();
    }

    static Producer producer(long id, short epoch) {
        if (id < 0 || epoch < 0) {
            throw Errors.INVALID_PRODUCER_ID_MAPPING.exception("the request has no producer id or epoch");
        }
        return new Producer(id, epoch);
    }

    /// A refusal fails the future with one of Kafka's errors.
    final CompletableFuture<TransactionReply> ask(
            String transactionalId, TransactionRequest request, KnownErrors known) {
        return ask(transactionalId, request, known, executor);
    }

    /// @param responder builds the response
    final CompletableFuture<TransactionReply> ask(
            String transactionalId, TransactionRequest request, KnownErrors known, Executor responder) {
        return Timers.orTimeout(transactions.ask(transactionalId, request), ANSWER_MILLIS_MAX, TimeUnit.MILLISECONDS)
                .handleAsync(
                        (given, failure) -> {
                            if (failure == null) {
                                return reply(given, known);
                            }
                            throw failure instanceof TimeoutException
                                    ? Errors.NOT_COORDINATOR.exception(
                                            "the transaction's coordinator did not answer in time")
                                    : new CompletionException(failure);
                        },
                        responder);
    }

    private static TransactionReply reply(Answer<TransactionReply> answer, KnownErrors known) {
        return switch (answer) {
            case Answer.Given<TransactionReply>(TransactionReply.Refused refused) ->
                throw TransactionErrors.of(refused.reason(), known).exception(refused.message());
            case Answer.Given<TransactionReply>(var reply) -> reply;
            case Answer.NotCoordinator<TransactionReply>() -> throw Errors.NOT_COORDINATOR.exception();
        };
    }

    /// Adds partitions to the producer's transaction, and returns the error for the client.
    final CompletableFuture<Errors> addPartitions(
            String id, Producer producer, NavigableSet<TopicPartition> added, RequestContext context) {
        var confirm = new TransactionRequest.Confirm(new TransactionalId(id), producer, added, true, END_MILLIS_MAX);
        return ask(id, confirm, new KnownErrors(context.version() >= 2, false), context.responder(executor))
                .handle((_, failure) -> failure == null ? Errors.NONE : TransactionErrors.of(failure));
    }
}
