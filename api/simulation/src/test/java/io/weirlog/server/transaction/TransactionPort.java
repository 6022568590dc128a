package io.weirlog.server.transaction;

import io.weirlog.common.BrokerId;
import io.weirlog.common.TopicPartition;
import io.weirlog.coordinator.transaction.TransactionConfig;
import io.weirlog.coordinator.transaction.TransactionReply;
import io.weirlog.coordinator.transaction.TransactionRequest;
import io.weirlog.metadata.MetadataFeed;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.metadata.MetadataListener;
import io.weirlog.record.TransactionMarker;
import io.weirlog.replication.append.MarkerAppendResult;
import io.weirlog.server.coordinator.Answer;
import io.weirlog.server.coordinator.Coordinators;
import io.weirlog.server.grpc.transaction.PartitionConfirmations;
import io.weirlog.server.partition.OpenTransactions.Confirmation;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/// The simulator's way into a broker's coordinators of transactions, with a network of its own for their markers.
public final class TransactionPort {
    private static final TransactionConfig CONFIG = new TransactionConfig(128 << 10, 3, 60_000, 60_000, 86_400_000L);

    private final Coordinators<TransactionRequest, TransactionReply> coordinators;

    /// Brings a marker to a leader, and always completes.
    @FunctionalInterface
    public interface MarkerPath {
        CompletableFuture<MarkerAppendResult> send(
                BrokerId leader, TopicPartition partition, TransactionMarker marker, boolean epochRises);
    }

    /// @param dependencies as every broker gives them to its coordinators
    /// @param producerIds gives one that nobody else has
    public TransactionPort(
            BrokerId self,
            Coordinators.Dependencies dependencies,
            MetadataFeed metadata,
            Supplier<CompletableFuture<Long>> producerIds,
            MarkerPath markers) {
        var writer = new MarkerWriter(
                new SimulatedLeaders(metadata, markers), dependencies.executor(), dependencies.timers());
        this.coordinators = new Coordinators<>(self, new TransactionKind(CONFIG, producerIds, writer), dependencies);
    }

    private record SimulatedLeaders(MetadataFeed metadata, MarkerPath path) implements MarkerLeaders {
        @Override
        public Place place(TopicPartition partition) {
            return RelayedMarkers.place(partition, metadata.image());
        }

        @Override
        public CompletableFuture<List<Boolean>> write(BrokerId leader, List<PartitionMarker> markers) {
            var outcomes = markers.stream()
                    .map(one -> path.send(leader, one.partition(), one.marker(), one.epochRises()))
                    .toList();
            return CompletableFuture.allOf(outcomes.toArray(CompletableFuture<?>[]::new))
                    .thenApply(_ -> outcomes.stream()
                            .map(outcome -> LocalMarkers.isFinal(outcome.join()))
                            .toList());
        }
    }

    public MetadataListener listener() {
        return coordinators;
    }

    /// Where a transactional id is kept; empty while there is no topic for transactions.
    public static Optional<TopicPartition> partitionOf(String transactionalId, MetadataImage image) {
        return TransactionsTopic.in(image).map(topic -> TransactionsTopic.partitionOf(transactionalId, topic));
    }

    public CompletableFuture<Answer<TransactionReply>> ask(String transactionalId, TransactionRequest request) {
        return coordinators.ask(transactionalId, request);
    }

    /// What the answer to [TransactionRequest.Confirm] is to the leader that has asked.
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
