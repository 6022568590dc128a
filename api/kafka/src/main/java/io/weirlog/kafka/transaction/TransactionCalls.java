package io.weirlog.kafka.transaction;

import io.weirlog.coordinator.transaction.TransactionReply;
import io.weirlog.coordinator.transaction.TransactionRequest;
import io.weirlog.metadata.core.Feature;
import io.weirlog.server.coordinator.Answer;
import io.weirlog.server.partition.TopicLookup;
import io.weirlog.server.transaction.LocalTransactions;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.kafka.common.protocol.Errors;

/// Sends requests to the coordinators of transactions on this broker. Clients find their coordinator themselves, so
/// nothing is passed on to other brokers. A refusal fails the future with one of Kafka's errors.
public final class TransactionCalls {
    /// Shorter than the request timeouts of clients.
    private static final long ANSWER_MILLIS_MAX = 10_000;

    private final TopicLookup topics;
    private final LocalTransactions transactions;
    private final Executor executor;

    /// @param executor builds the responses, off the coordinators' threads
    TransactionCalls(TopicLookup topics, LocalTransactions transactions, Executor executor) {
        this.topics = topics;
        this.transactions = transactions;
        this.executor = executor;
    }

    /// Clients that have a transactional id end with what is thrown here.
    public static void requireSupport(TopicLookup topics) {
        var level = topics.image().featureLevel();
        if (!Feature.TRANSACTIONS.isIn(level)) {
            throw Errors.UNSUPPORTED_VERSION.exception(
                    "transactions need feature level %d, and the cluster works at %d: raise it with 'weirlog cluster upgrade'"
                            .formatted(Feature.TRANSACTIONS.since(), level));
        }
    }

    /// @param words that the client knows
    CompletableFuture<TransactionReply> ask(
            String transactionalId, TransactionRequest request, TransactionErrors.Words words) {
        requireSupport(topics);
        return transactions
                .ask(transactionalId, request)
                .orTimeout(ANSWER_MILLIS_MAX, TimeUnit.MILLISECONDS)
                .handleAsync(
                        (given, failure) -> {
                            if (failure == null) {
                                return reply(given, words);
                            }
                            throw failure instanceof TimeoutException
                                    ? Errors.NOT_COORDINATOR.exception("the transaction's coordinator is silent")
                                    : new CompletionException(failure);
                        },
                        executor);
    }

    private static TransactionReply reply(Answer<TransactionReply> answer, TransactionErrors.Words words) {
        return switch (answer) {
            case Answer.Given<TransactionReply>(TransactionReply.Refused refused) ->
                throw TransactionErrors.of(refused.reason(), words).exception(refused.message());
            case Answer.Given<TransactionReply>(var reply) -> reply;
            case Answer.NotCoordinator<TransactionReply>() -> throw Errors.NOT_COORDINATOR.exception();
        };
    }

    /// All ids that this broker coordinates. A listing that lacks some of them would look complete, so one coordinator
    /// that refuses answers for all.
    CompletableFuture<List<TransactionReply.Summary>> list(int pageSize) {
        return page("", pageSize, new ArrayList<>());
    }

    private CompletableFuture<List<TransactionReply.Summary>> page(
            String after, int pageSize, List<TransactionReply.Summary> found) {
        return transactions
                .list(new TransactionRequest.ListIds(after, pageSize))
                .orTimeout(ANSWER_MILLIS_MAX, TimeUnit.MILLISECONDS)
                .thenComposeAsync(
                        answers -> {
                            var next = "";
                            for (var answer : answers) {
                                if (!(answer
                                        instanceof Answer.Given<TransactionReply>(TransactionReply.Listed listed))) {
                                    // A coordinator has just moved. For this request, clients try again after this.
                                    throw Errors.COORDINATOR_LOAD_IN_PROGRESS.exception();
                                }
                                var ids = listed.ids();
                                found.addAll(ids);
                                if (ids.size() == pageSize) {
                                    var last = ids.getLast().id().value();
                                    next = next.isEmpty() || last.compareTo(next) < 0 ? last : next;
                                }
                            }
                            return next.isEmpty()
                                    ? CompletableFuture.completedFuture(found)
                                    : goOn(next, pageSize, found);
                        },
                        executor);
    }

    /// Beyond the page that ended first nothing is whole.
    private CompletableFuture<List<TransactionReply.Summary>> goOn(
            String after, int pageSize, List<TransactionReply.Summary> found) {
        found.removeIf(one -> one.id().value().compareTo(after) > 0);
        return page(after, pageSize, found);
    }
}
