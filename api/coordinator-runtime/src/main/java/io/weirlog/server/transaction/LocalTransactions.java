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

    /// @param topicCreation makes one attempt to create the transaction topic
    public LocalTransactions(
            Coordinators<TransactionRequest, TransactionReply> coordinators,
            Supplier<CompletableFuture<Optional<String>>> topicCreation) {
        this.coordinators = coordinators;
        this.topicCreation = topicCreation;
    }

    /// Creates the transaction topic, without which there are no coordinators. Completes with an empty value once
    /// clients can look up coordinators, or else with the reason why they cannot yet. Fails like
    /// [io.weirlog.metadata.MetadataClient#propose].
    public CompletableFuture<Optional<String>> makeTopic() {
        return topicCreation.get();
    }

    /// Sends a request to the coordinator of a transactional id. The future completes in the coordinator's turn, so
    /// callbacks must not block. It may stay pending while replicas are missing, so callers need a deadline.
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
