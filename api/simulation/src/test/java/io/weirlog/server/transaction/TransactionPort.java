package io.weirlog.server.transaction;

import io.weirlog.common.TopicPartition;
import io.weirlog.coordinator.transaction.TransactionReply;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.server.coordinator.Answer;
import io.weirlog.server.coordinator.CoordinatorTopic;
import io.weirlog.server.partition.OpenTransactions.Confirmation;
import java.util.Optional;

/// Gives the simulator the broker's own rules for finding and understanding a transaction's coordinator.
public final class TransactionPort {
    private TransactionPort() {}

    /// Where a transactional id is kept; empty while there is no topic for transactions.
    public static Optional<TopicPartition> partitionOf(String transactionalId, MetadataImage image) {
        return TransactionsTopic.in(image).map(topic -> CoordinatorTopic.partitionOf(transactionalId, topic));
    }

    /// What the answer to `TransactionRequest.Confirm` is to the leader that has asked.
    public static Confirmation confirmation(String transactionalId, Answer<TransactionReply> answer) {
        return switch (answer) {
            case Answer.Given<TransactionReply>(TransactionReply.Open(var number)) -> new Confirmation.Open(number);
            case Answer.Given<TransactionReply>(TransactionReply.Refused refused) ->
                PartitionConfirmations.refused(TransactionProblems.problem(refused, transactionalId));
            case Answer.Given<TransactionReply>(var other) ->
                throw new IllegalStateException("an answer to another request: " + other);
            case Answer.NotCoordinator<TransactionReply>() ->
                new Confirmation.Unavailable("another broker coordinates");
        };
    }
}
