package io.weirlog.server.transaction;

import io.weirlog.common.TopicPartition;
import io.weirlog.coordinator.transaction.Producer;
import io.weirlog.coordinator.transaction.TransactionReply;
import io.weirlog.coordinator.transaction.TransactionRequest;
import io.weirlog.internal.v1.ConfirmTransactionRequest;
import io.weirlog.internal.v1.ConfirmTransactionResponse;
import io.weirlog.server.coordinator.CoordinatorCalls;
import io.weirlog.server.partition.OpenTransactions;
import io.weirlog.server.partition.TopicLookup;
import io.weirlog.server.relay.Relay;
import io.weirlog.server.request.RequestOrigin;
import io.weirlog.v1.ErrorReason;
import io.weirlog.v1.Problem;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/// Asks a transaction's coordinator, on behalf of a partition's leader, whether the transaction is open.
///
/// A transaction often begins in several partitions of a broker at once. Partitions that arrive before the request is
/// sent join it. That adds no delay, and the coordinator appends one record instead of several.
public final class PartitionConfirmations implements OpenTransactions {
    /// How long a coordinator delays its answer while the previous transaction's markers are being written.
    private static final int END_MILLIS_MAX = 1_000;
    private static final long WAIT_MILLIS_MAX = 1_500;

    /// The errors that mean the transaction is not open. Apart from fencing, all others may be transient.
    private static final Set<ErrorReason> NOT_OPEN = Set.of(
            ErrorReason.ERROR_REASON_TRANSACTION_NOT_OPEN,
            ErrorReason.ERROR_REASON_TRANSACTION_ABORTED,
            ErrorReason.ERROR_REASON_UNKNOWN_TRANSACTIONAL_ID,
            ErrorReason.ERROR_REASON_INVALID_TRANSACTIONAL_ID,
            ErrorReason.ERROR_REASON_INVALID_REQUEST);

    private final TopicLookup topics;
    private final CoordinatorCalls<TransactionRequest, TransactionReply> calls;
    private final Executor executor;
    /// The unsent requests, with a waiting future for each partition. Guarded by its own monitor.
    private final Map<Question, Map<TopicPartition, CompletableFuture<Confirmation>>> gathered = new HashMap<>();

    /// The part of a confirmation request that all its partitions share.
    private record Question(String transactionalId, Producer producer, boolean joins) {}

    /// @param executor runs blocking tasks
    public PartitionConfirmations(
            TopicLookup topics, CoordinatorCalls<TransactionRequest, TransactionReply> calls, Executor executor) {
        this.topics = topics;
        this.calls = calls;
        this.executor = executor;
    }

    @Override
    public CompletableFuture<Confirmation> confirm(
            String transactionalId, long producerId, short epoch, TopicPartition id, boolean join) {
        if (producerId < 0 || epoch < 0) {
            return CompletableFuture.completedFuture(new Confirmation.NotOpen());
        }
        var question = new Question(transactionalId, new Producer(producerId, epoch), join);
        // Without the transactions topic no id was ever initialised. Refresh the metadata first, in case this broker
        // lacks the topic. A confirmation never creates the topic.
        return TransactionsTopic.in(topics.image()).isPresent()
                ? gather(question, id)
                : topics.newest()
                        .thenCompose(_ -> TransactionsTopic.in(topics.image()).isPresent()
                                ? gather(question, id)
                                : CompletableFuture.completedFuture(new Confirmation.NotOpen()));
    }

    private CompletableFuture<Confirmation> gather(Question question, TopicPartition id) {
        CompletableFuture<Confirmation> answer;
        boolean isFirst;
        synchronized (gathered) {
            isFirst = !gathered.containsKey(question);
            answer = gathered.computeIfAbsent(question, _ -> new TreeMap<>())
                    .computeIfAbsent(id, _ -> new CompletableFuture<>());
        }
        if (isFirst) {
            RequestOrigin.keptBy(executor).execute(() -> leave(question));
        }
        return answer;
    }

    private void leave(Question question) {
        Map<TopicPartition, CompletableFuture<Confirmation>> waiting;
        synchronized (gathered) {
            waiting = Optional.ofNullable(gathered.remove(question)).orElseThrow();
        }
        var onBehalf = RequestOrigin.keptBy(executor);
        var _ = ask(question, waiting.keySet()).thenAccept(answer -> {
            if (waiting.size() == 1 || isOfProducer(answer)) {
                waiting.values().forEach(waiter -> waiter.complete(answer));
            } else {
                waiting.forEach((id, waiter) -> onBehalf.execute(() -> {
                    var _ = ask(question, Set.of(id)).thenAccept(waiter::complete);
                }));
            }
        });
    }

    /// Returns whether the answer holds for all partitions. Other answers may be caused by a single partition, such as
    /// one that is being deleted.
    private static boolean isOfProducer(Confirmation answer) {
        return switch (answer) {
            case Confirmation.Open _, Confirmation.Fenced _ -> true;
            case Confirmation.NotOpen _, Confirmation.Unavailable _ -> false;
        };
    }

    /// Runs on a thread of the executor.
    private CompletableFuture<Confirmation> ask(Question question, Set<TopicPartition> partitions) {
        var request = ConfirmTransactionRequest.newBuilder()
                .setTransactionalId(question.transactionalId())
                .setProducer(TransactionMessages.producer(question.producer()))
                .addAllPartitions(
                        partitions.stream().map(TransactionMessages::partition).toList())
                .setJoins(question.joins())
                .setWaitMillisMax(END_MILLIS_MAX)
                .build();
        return calls.callFromHere(TransactionRpcs.CONFIRM, request, WAIT_MILLIS_MAX)
                .handle((response, failure) -> confirmation(response, failure));
    }

    private Confirmation confirmation(@Nullable ConfirmTransactionResponse response, @Nullable Throwable failure) {
        if (response != null) {
            return new Confirmation.Open(response.getTransactionNumber());
        }
        return refused(Relay.problem(
                topics.self(), failure == null ? new IllegalStateException("an answer without content") : failure));
    }

    /// Converts a coordinator's error to a confirmation result.
    public static Confirmation refused(Problem problem) {
        if (problem.getReason() == ErrorReason.ERROR_REASON_PRODUCER_FENCED) {
            return fenced(problem);
        }
        return NOT_OPEN.contains(problem.getReason())
                ? new Confirmation.NotOpen()
                : new Confirmation.Unavailable(problem.getMessage());
    }

    private static Confirmation fenced(Problem problem) {
        var epoch = problem.getMetadataOrDefault("current_epoch", "");
        return epoch.isEmpty() ? new Confirmation.NotOpen() : new Confirmation.Fenced(Short.parseShort(epoch));
    }
}
