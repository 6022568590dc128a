package io.weirlog.server.group;

import com.google.common.base.Throwables;
import io.weirlog.coordinator.group.GroupId;
import io.weirlog.server.ServerProblems;
import io.weirlog.server.partition.OpenTransactions;
import io.weirlog.server.partition.OpenTransactions.Confirmation;
import io.weirlog.server.partition.TopicLookup;
import io.weirlog.server.request.ProblemException;
import io.weirlog.v1.CommitOffsetsRequest;
import io.weirlog.v1.Problem;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/// Confirms that a transaction is open before it commits a group's offsets. This adds the group's partition of
/// `__offsets` to the transaction, like a data partition, so the group's coordinator is notified when it ends.
///
/// An offset commit may still reach the group's coordinator after the transaction has ended. So the commit carries its
/// transaction's number, and the group remembers which transactions have ended.
public final class TransactionConfirmations {
    private final OpenTransactions transactions;
    private final TopicLookup topics;
    private final Supplier<CompletableFuture<Optional<String>>> topicCreation;

    /// @param topicCreation makes one attempt to create the offsets topic; completes with the reason if it cannot
    public TransactionConfirmations(
            OpenTransactions transactions,
            TopicLookup topics,
            Supplier<CompletableFuture<Optional<String>>> topicCreation) {
        this.transactions = transactions;
        this.topics = topics;
        this.topicCreation = topicCreation;
    }

    /// Confirms the request's transaction and adds its number, which the group's coordinator needs. Fails with a
    /// [ProblemException].
    public CompletableFuture<CommitOffsetsRequest> confirmed(CommitOffsetsRequest request) {
        var transaction = request.getTransaction();
        var epoch = (short) transaction.getProducerEpoch();
        if (transaction.getTransactionalId().isEmpty() || epoch != transaction.getProducerEpoch() || epoch < 0) {
            return ProblemException.failed(ServerProblems.invalidRequest(
                    "`transaction` needs the `transactional_id`, `producer_id` and `producer_epoch` of its producer"));
        }
        var group = new GroupId(request.getGroupId());
        return confirm(transaction.getTransactionalId(), transaction.getProducerId(), epoch, group, true)
                .thenCompose(confirmation -> confirmation instanceof Confirmation.Open(var number)
                        ? CompletableFuture.completedFuture(request.toBuilder()
                                .setTransaction(transaction.toBuilder().setNumber(number))
                                .build())
                        : ProblemException.failed(problem(confirmation, epoch)));
    }

    private static Problem problem(Confirmation confirmation, short epoch) {
        return switch (confirmation) {
            case Confirmation.Open _ -> throw new IllegalArgumentException("it is open");
            case Confirmation.NotOpen() -> ServerProblems.transactionNotOpen();
            case Confirmation.Fenced(var current) -> ServerProblems.producerFenced(current, epoch);
            case Confirmation.Unavailable(var why) -> ServerProblems.transactionUnconfirmed(why);
        };
    }

    /// As [OpenTransactions#confirm], for the partition in which a group is kept.
    CompletableFuture<Confirmation> confirm(
            String transactionalId, long producerId, short epoch, GroupId group, boolean joins) {
        var topic = OffsetsTopic.in(topics.image());
        if (topic.isPresent()) {
            var partition = OffsetsTopic.partitionOf(group, topic.get());
            return transactions.confirm(transactionalId, producerId, epoch, partition, joins);
        }
        return topicCreation
                .get()
                .handle((obstacle, failure) -> failure == null
                        ? obstacle
                        : Optional.of(
                                String.valueOf(Throwables.getRootCause(failure).getMessage())))
                .thenCompose(obstacle ->
                        obstacle.isEmpty() && OffsetsTopic.in(topics.image()).isPresent()
                                ? confirm(transactionalId, producerId, epoch, group, joins)
                                : CompletableFuture.completedFuture(
                                        new Confirmation.Unavailable("the topic for groups cannot be created: "
                                                + obstacle.orElse("it is not known here yet"))));
    }
}
