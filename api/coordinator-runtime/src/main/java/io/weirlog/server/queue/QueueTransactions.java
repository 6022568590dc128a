package io.weirlog.server.queue;

import com.google.protobuf.ByteString;
import io.weirlog.common.TopicPartition;
import io.weirlog.coordinator.queue.message.QueueReply;
import io.weirlog.coordinator.queue.message.QueueRequest;
import io.weirlog.coordinator.queue.message.Receipt;
import io.weirlog.internal.v1.WriteBegun;
import io.weirlog.record.TransactionMarker;
import io.weirlog.replication.append.MarkerAppendResult;
import io.weirlog.server.InternalTopics;
import io.weirlog.server.ServerProblems;
import io.weirlog.server.coordinator.Answer;
import io.weirlog.server.coordinator.CoordinatorTopic;
import io.weirlog.server.coordinator.Coordinators;
import io.weirlog.server.partition.OpenTransactions;
import io.weirlog.server.partition.OpenTransactions.Confirmation;
import io.weirlog.server.partition.TopicLookup;
import io.weirlog.server.relay.Relay;
import io.weirlog.server.request.ProblemException;
import io.weirlog.v1.ErrorReason;
import io.weirlog.v1.JobReceipts;
import io.weirlog.v1.Problem;
import java.util.List;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/// Makes queues take part in transactions: receipts become pending at the queue's coordinator, which later gets the
/// transaction's marker like any other partition (Q9).
public final class QueueTransactions {
    /// A repeated Write aborts its first attempt, whose marker frees the jobs a moment later.
    private static final int HELD_RETRIES_MAX = 20;
    private static final long RETRY_MILLIS = 50;

    private final TopicLookup topics;
    private final Queues queues;
    private final Coordinators<QueueRequest, QueueReply> coordinators;
    private final OpenTransactions transactions;
    private final Executor later;

    /// @param executor runs blocking tasks
    public QueueTransactions(
            TopicLookup topics,
            Queues queues,
            Coordinators<QueueRequest, QueueReply> coordinators,
            OpenTransactions transactions,
            Executor executor) {
        this.topics = topics;
        this.queues = queues;
        this.coordinators = coordinators;
        this.transactions = transactions;
        this.later = CompletableFuture.delayedExecutor(RETRY_MILLIS, TimeUnit.MILLISECONDS, executor);
    }

    /// Makes all the jobs pending until the transaction ends, or none. Fails with a [ProblemException].
    public CompletableFuture<Void> hold(JobReceipts jobs, WriteBegun transaction, long waitMillisMax) {
        var queue = jobs.getQueue();
        var receipts = jobs.getDoneList().stream()
                .flatMap(bytes -> Receipt.parse(bytes).stream())
                .filter(receipt -> receipt.queue().equals(queue))
                .toList();
        if (receipts.size() < jobs.getDoneCount()) {
            return ProblemException.failed(QueueProblems.invalidReceipt(queue));
        }
        long deadlineNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(waitMillisMax);
        return topics.onceKnown(
                        List.of(new TopicLookup.Named(InternalTopics.QUEUES, ByteString.EMPTY, OptionalInt.empty())))
                .thenCompose(_ -> confirm(queue, transaction, deadlineNanos))
                .thenCompose(open -> hold(new QueueRequest.Hold(queue, open, receipts), deadlineNanos, 0));
    }

    /// Makes sure that the queue's coordinator will get the marker, and finds the transaction's number.
    private CompletableFuture<QueueRequest.Transaction> confirm(
            String queue, WriteBegun transaction, long deadlineNanos) {
        var partition = QueuesTopic.TOPIC.in(topics.image()).map(topic -> CoordinatorTopic.partitionOf(queue, topic));
        if (partition.isEmpty()) {
            return ProblemException.failed(QueueProblems.unknown(queue));
        }
        long producerId = transaction.getProducer().getProducerId();
        short epoch = (short) transaction.getProducer().getProducerEpoch();
        return transactions
                .confirm(transaction.getTransactionalId(), producerId, epoch, partition.get(), true)
                .thenCompose(confirmation -> switch (confirmation) {
                    case Confirmation.Open(var number) ->
                        CompletableFuture.completedFuture(new QueueRequest.Transaction(producerId, number));
                    case Confirmation.NotOpen _, Confirmation.Fenced _ ->
                        ProblemException.failed(ServerProblems.transactionNotOpen());
                    case Confirmation.Unavailable(var why) ->
                        retry(
                                ServerProblems.transactionUnconfirmed(why),
                                deadlineNanos,
                                () -> confirm(queue, transaction, deadlineNanos));
                });
    }

    private CompletableFuture<Void> hold(QueueRequest.Hold hold, long deadlineNanos, int retries) {
        return queues.hold(hold, millisLeft(deadlineNanos)).exceptionallyCompose(failure -> {
            var problem = Relay.problem(topics.self(), failure);
            return problem.getReason() == ErrorReason.ERROR_REASON_TRANSACTION_IN_PROGRESS && retries < HELD_RETRIES_MAX
                    ? retry(problem, deadlineNanos, () -> hold(hold, deadlineNanos, retries + 1))
                    : ProblemException.failed(problem);
        });
    }

    private <T> CompletableFuture<T> retry(Problem problem, long deadlineNanos, Supplier<CompletableFuture<T>> call) {
        return millisLeft(deadlineNanos) > RETRY_MILLIS
                ? CompletableFuture.completedFuture(null).thenComposeAsync(_ -> call.get(), later)
                : ProblemException.failed(problem);
    }

    private static long millisLeft(long deadlineNanos) {
        return Math.max(1, TimeUnit.NANOSECONDS.toMillis(deadlineNanos - System.nanoTime()));
    }

    /// Ends a transaction in a partition of `__queues` that this broker coordinates. The caller sets a deadline.
    public CompletableFuture<MarkerAppendResult> end(TopicPartition partition, TransactionMarker marker) {
        int number = marker.coordinatorEpoch();
        var request = new QueueRequest.EndTransaction(
                marker.producerId(), number, marker.outcome() == TransactionMarker.Outcome.COMMIT);
        return coordinators.ask(partition, request).thenApply(answer -> switch (answer) {
            case Answer.NotCoordinator<QueueReply>() -> new MarkerAppendResult.NotLeader();
            case Answer.Given<QueueReply>(QueueReply.TransactionEnded(var last)) ->
                last == number
                        ? new MarkerAppendResult.AlreadyWritten()
                        : new MarkerAppendResult.CoordinatorFenced(last);
            case Answer.Given<QueueReply>(var reply) -> new MarkerAppendResult.Failed(reply.toString());
        });
    }
}
