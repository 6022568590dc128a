package io.weirlog.server.transaction;

import io.weirlog.coordinator.MemoryBudget;
import io.weirlog.coordinator.transaction.TransactionConfig;
import io.weirlog.coordinator.transaction.TransactionError;
import io.weirlog.coordinator.transaction.TransactionMachine;
import io.weirlog.coordinator.transaction.TransactionReply;
import io.weirlog.coordinator.transaction.TransactionRequest;
import io.weirlog.memory.Holder;
import io.weirlog.server.coordinator.Answer;
import io.weirlog.server.coordinator.CoordinatorKind;
import io.weirlog.server.coordinator.CoordinatorMachine;
import io.weirlog.server.coordinator.CoordinatorTopic;
import io.weirlog.v1.Problem;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;

/// Plugs the transaction coordinator into the generic coordinator runtime.
public final class TransactionKind implements CoordinatorKind<TransactionRequest, TransactionReply> {
    private static final Subject SUBJECT = new Subject("transaction", "transactions", "transactional_id");

    private final TransactionConfig config;
    private final Supplier<CompletableFuture<Long>> producerIds;
    private final MarkerWriter markers;

    /// @param producerIds allocates a unique producer id
    public TransactionKind(
            TransactionConfig config, Supplier<CompletableFuture<Long>> producerIds, MarkerWriter markers) {
        this.config = config;
        this.producerIds = producerIds;
        this.markers = markers;
    }

    @Override
    public CoordinatorTopic topic() {
        return TransactionsTopic.TOPIC;
    }

    @Override
    public Holder holder() {
        return Holder.TRANSACTIONS;
    }

    @Override
    public Subject subject() {
        return SUBJECT;
    }

    @Override
    public CoordinatorMachine<TransactionRequest, TransactionReply> newMachine(MemoryBudget memory) {
        return new TransactionMachineAdapter(new TransactionMachine(config, memory), producerIds);
    }

    /// Only open transactions' partition lists share this pool. Ids and stored answers spread evenly by their hashes.
    @Override
    public long memoryBytes() {
        return config.partitionBytesMax() * topic().partitions();
    }

    @Override
    public void began(Function<TransactionRequest, CompletableFuture<Answer<TransactionReply>>> coordinator) {
        markers.serve(coordinator);
    }

    private static TransactionReply.Refused refused(TransactionError reason, String message) {
        return new TransactionReply.Refused(reason, message, Optional.empty());
    }

    @Override
    public TransactionReply loading(Duration since, String why) {
        return refused(
                TransactionError.COORDINATOR_LOADING,
                "the transaction's coordinator has been loading for %d ms: %s; try again"
                        .formatted(since.toMillis(), why));
    }

    @Override
    public TransactionReply busy(int requestsMax) {
        return refused(
                TransactionError.BUSY,
                "the transaction's coordinator has " + requestsMax + " requests in flight: try again later");
    }

    @Override
    public Optional<Problem> refusal(TransactionReply reply, String id) {
        return reply instanceof TransactionReply.Refused refused
                ? Optional.of(TransactionProblems.problem(refused, id))
                : Optional.empty();
    }

    @Override
    public boolean needsCommit(TransactionRequest request) {
        return switch (request) { // No default: a new request must not compile until it is judged.
            case TransactionRequest.Init _,
                    TransactionRequest.Confirm _,
                    TransactionRequest.End _,
                    TransactionRequest.BeginWrite _,
                    TransactionRequest.CommitWrite _,
                    TransactionRequest.Abort _,
                    TransactionRequest.Delete _,
                    TransactionRequest.Release _ -> true;
            // These requests must not be refused for lack of replicas, because the marker writer never repeats its own.
            case TransactionRequest.TakeEndings _,
                    TransactionRequest.MarkersWritten _,
                    TransactionRequest.MarkersOverdue _,
                    TransactionRequest.PauseCommits _,
                    TransactionRequest.FindWrite _,
                    TransactionRequest.Describe _,
                    TransactionRequest.ListIds _ -> false;
        };
    }

    /// Urgent requests are bounded: one completion report per transactional id, plus one poll for ending transactions.
    @Override
    public boolean isUrgent(TransactionRequest request) {
        return request instanceof TransactionRequest.TakeEndings
                || request instanceof TransactionRequest.MarkersWritten;
    }

    @Override
    public TransactionReply cannotCommit() {
        return refused(
                TransactionError.COORDINATOR_LOADING,
                "nothing can be decided: too few replicas of the transaction's partition of "
                        + TransactionsTopic.TOPIC.name() + " are in sync, or one of them is slow; try again");
    }
}
