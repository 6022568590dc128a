package io.weirlog.server.transaction;

import io.weirlog.common.Futures;
import io.weirlog.coordinator.transaction.TransactionReply;
import io.weirlog.coordinator.transaction.TransactionRequest;
import io.weirlog.server.coordinator.Answer;
import io.weirlog.server.coordinator.Coordinators;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/// The transactions that this broker coordinates, for callers in this process whose clients find coordinators
/// themselves. Nothing goes to other brokers.
public final class LocalTransactions {
    private final Coordinators<TransactionRequest, TransactionReply> coordinators;
    private final Supplier<CompletableFuture<Optional<String>>> topicCreation;

    /// @param topicCreation one attempt to make the transactions' topic
    public LocalTransactions(
            Coordinators<TransactionRequest, TransactionReply> coordinators,
            Supplier<CompletableFuture<Optional<String>>> topicCreation) {
        this.coordinators = coordinators;
        this.topicCreation = topicCreation;
    }

    /// Makes the topic that keeps the transactions: until it is there, none has a coordinator. Completes with nothing
    /// once clients can be told of coordinators, or else with why they cannot yet. Fails as
    /// [io.weirlog.metadata.MetadataClient#propose].
    public CompletableFuture<Optional<String>> makeTopic() {
        return topicCreation.get();
    }

    /// Asks the coordinator of a transactional id. The answer comes in the coordinator's turn, which must not be held
    /// up.
    /// It may take as long as replicas are missing, so whoever waits needs a deadline.
    public CompletableFuture<Answer<TransactionReply>> ask(String transactionalId, TransactionRequest request) {
        return coordinators.ask(transactionalId, request);
    }

    /// A page of the ids of each partition that this broker coordinates.
    public CompletableFuture<List<Answer<TransactionReply>>> list(TransactionRequest.ListIds page) {
        return Futures.all(coordinators.partitions().stream()
                .map(partition -> coordinators.ask(partition, page))
                .toList());
    }
}
