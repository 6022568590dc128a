package io.weirlog.kafka.transaction;

import io.weirlog.coordinator.pattern.TopicPattern;
import io.weirlog.coordinator.transaction.TransactionConfig;
import io.weirlog.coordinator.transaction.TransactionReply;
import io.weirlog.coordinator.transaction.TransactionRequest;
import io.weirlog.kafka.api.Reply;
import io.weirlog.kafka.api.RequestContext;
import io.weirlog.kafka.auth.RequestAuthorizer;
import io.weirlog.metadata.access.Operation;
import io.weirlog.metadata.access.ResourceType;
import io.weirlog.replication.execution.ReplicationClock;
import io.weirlog.server.coordinator.Answer;
import io.weirlog.server.listener.ServedBroker;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.apache.kafka.common.message.ListTransactionsRequestData;
import org.apache.kafka.common.message.ListTransactionsResponseData;
import org.apache.kafka.common.message.ListTransactionsResponseData.TransactionState;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ListTransactionsResponse;
import org.jspecify.annotations.Nullable;

/// Lists the transactions that this broker coordinates. Clients ask every broker, and merge the lists.
public final class ListTransactionsHandler
        extends TransactionHandler<ListTransactionsRequestData, ListTransactionsResponseData> {
    private static final int PAGE_SIZE = TransactionConfig.LISTED_IDS_MAX;

    private final ReplicationClock clock;

    public ListTransactionsHandler(ServedBroker broker) {
        super(broker, ApiKeys.LIST_TRANSACTIONS, 0, 2, (data, _) -> new ListTransactionsResponse(data));
        declares(Operation.DESCRIBE, ResourceType.TRANSACTIONAL_ID);
        this.clock = broker.dependencies().clock();
    }

    @Override
    public void filterResponse(
            ListTransactionsResponseData response, ListTransactionsRequestData request, RequestAuthorizer authorizer) {
        response.transactionStates()
                .removeIf(state -> !authorizer.sees(ResourceType.TRANSACTIONAL_ID, state.transactionalId()));
    }

    @Override
    protected CompletableFuture<Reply> handle(ListTransactionsRequestData request, RequestContext context) {
        var named = idFilter(request.transactionalIdPattern());
        return page("", new ArrayList<>()).thenApply(found -> {
            var answer = new ListTransactionsResponseData();
            request.stateFilters().stream()
                    .filter(name -> !TransactionStates.isKnown(name))
                    .forEach(answer.unknownStateFilters()::add);
            found.stream()
                    .filter(one -> isWanted(one, request) && named.test(one.id().value()))
                    .forEach(one -> answer.transactionStates()
                            .add(new TransactionState()
                                    .setTransactionalId(one.id().value())
                                    .setProducerId(one.producer().id())
                                    .setTransactionState(TransactionStates.name(one.state()))));
            return Reply.of(answer);
        });
    }

    /// A pattern must match the whole id. A null or empty pattern matches every id.
    private static Predicate<String> idFilter(@Nullable String pattern) {
        if (pattern == null || pattern.isEmpty()) {
            return _ -> true;
        }
        TopicPattern.problem(pattern).ifPresent(problem -> {
            throw Errors.INVALID_REGULAR_EXPRESSION.exception(problem);
        });
        return TopicPattern.compile(pattern)::matches;
    }

    private boolean isWanted(TransactionReply.Summary one, ListTransactionsRequestData request) {
        var states = request.stateFilters();
        var producers = request.producerIdFilters();
        var beganMillis = one.beganMillis();
        return (states.isEmpty() || states.contains(TransactionStates.name(one.state())))
                && (producers.isEmpty() || producers.contains(one.producer().id()))
                && (request.durationFilter() < 0
                        || (beganMillis.isPresent()
                                && clock.wallMillis() - beganMillis.getAsLong() > request.durationFilter()));
    }

    /// Reads the ids page by page. An incomplete list would look complete, so one coordinator's refusal fails it.
    private CompletableFuture<List<TransactionReply.Summary>> page(String after, List<TransactionReply.Summary> found) {
        return transactions
                .list(new TransactionRequest.ListIds(after, PAGE_SIZE))
                .orTimeout(ANSWER_MILLIS_MAX, TimeUnit.MILLISECONDS)
                .thenComposeAsync(answers -> collect(answers, found), executor);
    }

    private CompletableFuture<List<TransactionReply.Summary>> collect(
            List<Answer<TransactionReply>> answers, List<TransactionReply.Summary> found) {
        var pageEnds = new TreeSet<String>();
        for (var answer : answers) {
            if (!(answer instanceof Answer.Given<TransactionReply>(TransactionReply.Listed listed))) {
                // A coordinator has just moved. For this API clients retry after this error.
                throw Errors.COORDINATOR_LOAD_IN_PROGRESS.exception();
            }
            found.addAll(listed.ids());
            if (listed.ids().size() == PAGE_SIZE) {
                pageEnds.add(listed.ids().getLast().id().value());
            }
        }
        if (pageEnds.isEmpty()) {
            return CompletableFuture.completedFuture(found);
        }
        // The list is complete only up to the earliest end of a full page.
        found.removeIf(one -> one.id().value().compareTo(pageEnds.first()) > 0);
        return page(pageEnds.first(), found);
    }
}
