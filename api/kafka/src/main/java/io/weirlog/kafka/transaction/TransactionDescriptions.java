package io.weirlog.kafka.transaction;

import io.weirlog.common.TopicPartition;
import io.weirlog.coordinator.group.TopicPattern;
import io.weirlog.coordinator.transaction.Phase;
import io.weirlog.coordinator.transaction.TransactionConfig;
import io.weirlog.coordinator.transaction.TransactionReply;
import io.weirlog.coordinator.transaction.TransactionRequest;
import io.weirlog.coordinator.transaction.TransactionalId;
import io.weirlog.kafka.api.Reply;
import io.weirlog.kafka.api.RequestContext;
import io.weirlog.replication.execution.ReplicationClock;
import io.weirlog.server.partition.TopicLookup;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.apache.kafka.common.message.DescribeTransactionsRequestData;
import org.apache.kafka.common.message.DescribeTransactionsResponseData;
import org.apache.kafka.common.message.DescribeTransactionsResponseData.TopicData;
import org.apache.kafka.common.message.ListTransactionsRequestData;
import org.apache.kafka.common.message.ListTransactionsResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// Lists and describes the transactions that this broker coordinates. Clients ask every broker, and merge the lists.
final class TransactionDescriptions {
    private static final TransactionErrors.Words WORDS = new TransactionErrors.Words(true, true);
    private static final long NONE = -1;
    private static final int PATTERN_CHARS_MAX = 4 * TransactionConfig.ID_CHARS_MAX;

    private final TopicLookup topics;
    private final TransactionCalls calls;
    private final ReplicationClock clock;

    TransactionDescriptions(TopicLookup topics, TransactionCalls calls, ReplicationClock clock) {
        this.topics = topics;
        this.calls = calls;
        this.clock = clock;
    }

    /// Kafka's names of what a transactional id is at.
    private enum State {
        EMPTY("Empty"),
        ONGOING("Ongoing"),
        PREPARE_COMMIT("PrepareCommit"),
        PREPARE_ABORT("PrepareAbort"),
        COMPLETE_COMMIT("CompleteCommit"),
        COMPLETE_ABORT("CompleteAbort");

        private final String text;

        State(String text) {
            this.text = text;
        }

        static State of(TransactionReply.State state) {
            return switch (state) {
                case EMPTY -> EMPTY;
                case OPEN -> ONGOING;
                case COMMITTING -> PREPARE_COMMIT;
                case ABORTING -> PREPARE_ABORT;
                case COMMITTED -> COMPLETE_COMMIT;
                case ABORTED -> COMPLETE_ABORT;
            };
        }

        static Optional<State> named(String text) {
            for (var state : values()) {
                if (state.text.equals(text)) {
                    return Optional.of(state);
                }
            }
            return Optional.empty();
        }
    }

    CompletableFuture<Reply> list(ListTransactionsRequestData request, RequestContext context) {
        var named = idFilter(request.transactionalIdPattern());
        return calls.list(TransactionConfig.LISTED_IDS_MAX).thenApply(found -> {
            var answer = new ListTransactionsResponseData();
            request.stateFilters().stream()
                    .filter(name -> State.named(name).isEmpty())
                    .forEach(answer.unknownStateFilters()::add);
            found.stream()
                    .filter(one -> isWanted(one, request) && named.test(one.id().value()))
                    .forEach(one -> answer.transactionStates()
                            .add(new ListTransactionsResponseData.TransactionState()
                                    .setTransactionalId(one.id().value())
                                    .setProducerId(one.producer().id())
                                    .setTransactionState(State.of(one.state()).text)));
            return Reply.of(answer);
        });
    }

    /// A pattern must match the whole id. None, or an empty one, passes all.
    private static Predicate<String> idFilter(@Nullable String pattern) {
        if (pattern == null || pattern.isEmpty()) {
            return _ -> true;
        }
        TopicPattern.problem(pattern, PATTERN_CHARS_MAX).ifPresent(problem -> {
            throw Errors.INVALID_REGULAR_EXPRESSION.exception(problem);
        });
        return TopicPattern.compile(pattern)::matches;
    }

    private boolean isWanted(TransactionReply.Summary one, ListTransactionsRequestData request) {
        var states = request.stateFilters();
        var producers = request.producerIdFilters();
        var beganMillis = one.beganMillis();
        return (states.isEmpty() || states.contains(State.of(one.state()).text))
                && (producers.isEmpty() || producers.contains(one.producer().id()))
                && (request.durationFilter() < 0
                        || (beganMillis.isPresent()
                                && clock.wallMillis() - beganMillis.getAsLong() > request.durationFilter()));
    }

    CompletableFuture<Reply> describe(DescribeTransactionsRequestData request, RequestContext context) {
        var described = request.transactionalIds().stream()
                .distinct()
                .map(this::describe)
                .toList();
        return CompletableFuture.allOf(described.toArray(CompletableFuture<?>[]::new))
                .thenApply(_ -> Reply.of(new DescribeTransactionsResponseData()
                        .setTransactionStates(
                                described.stream().map(CompletableFuture::join).toList())));
    }

    private CompletableFuture<DescribeTransactionsResponseData.TransactionState> describe(String id) {
        return calls.ask(id, new TransactionRequest.Describe(new TransactionalId(id)), WORDS)
                .handle((reply, failure) -> failure == null
                        ? state(id, (TransactionReply.Described) reply)
                        : new DescribeTransactionsResponseData.TransactionState()
                                .setTransactionalId(id)
                                .setErrorCode(error(failure).code()));
    }

    private static Errors error(Throwable failure) {
        var error = TransactionErrors.of(failure);
        return error == Errors.INVALID_PRODUCER_ID_MAPPING ? Errors.TRANSACTIONAL_ID_NOT_FOUND : error;
    }

    private DescribeTransactionsResponseData.TransactionState state(String id, TransactionReply.Described described) {
        var summary = described.summary();
        var state = new DescribeTransactionsResponseData.TransactionState()
                .setTransactionalId(id)
                .setTransactionState(State.of(summary.state()).text)
                .setTransactionTimeoutMs(described.state().timeoutMillis())
                .setTransactionStartTimeMs(summary.beganMillis().orElse(NONE))
                .setProducerId(summary.producer().id())
                .setProducerEpoch(summary.producer().epoch());
        for (var partition : partitions(described.state().phase())) {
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

    private static Collection<TopicPartition> partitions(Phase phase) {
        return switch (phase) {
            case Phase.Idle _ -> List.of();
            case Phase.Open open -> open.partitions();
            case Phase.Ending ending -> ending.partitions();
        };
    }
}
