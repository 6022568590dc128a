package io.weirlog.simulation;

import io.weirlog.coordinator.transaction.TransactionError;
import io.weirlog.coordinator.transaction.TransactionReply;
import io.weirlog.coordinator.transaction.TransactionRequest;
import io.weirlog.server.coordinator.Answer;
import java.util.Optional;
import java.util.function.Consumer;

/// A request of a producer to the coordinator of its transactional id.
abstract class SimCoordinatorStep<T extends TransactionReply> extends SimStep<T> {
    private final SimTransactor owner;
    private final TransactionRequest request;
    private final Class<T> kind;

    /// @param kind of answer that belongs to the request
    SimCoordinatorStep(SimTransactor owner, TransactionRequest request, Class<T> kind, long patienceMicros) {
        super(owner.cluster.world, owner.random, patienceMicros);
        this.owner = owner;
        this.request = request;
        this.kind = kind;
    }

    @Override
    void deliver(long lateMicros, Consumer<Result<T>> answer) {
        owner.cluster.transactions.ask(owner.id, request, lateMicros, given -> answer.accept(result(given, kind)));
    }

    static <T extends TransactionReply> Result<T> result(Answer<TransactionReply> answer, Class<T> kind) {
        return switch (answer) {
            case Answer.NotCoordinator<TransactionReply>() -> new Result.Again<>();
            case Answer.Given<TransactionReply>(TransactionReply.Refused refused) ->
                isPassing(refused.reason())
                        ? new Result.Again<>()
                        : new Result.Refused<>(Optional.of(refused.reason()));
            case Answer.Given<TransactionReply>(var reply) -> new Result.Done<>(kind.cast(reply));
        };
    }

    private static boolean isPassing(TransactionError reason) {
        return switch (reason) {
            case ENDING, NO_PRODUCER_ID, BUSY, SHARE_FULL, COORDINATOR_LOADING, UNKNOWN_PARTITION -> true;
            case UNKNOWN_ID,
                    FENCED,
                    NOT_OPEN,
                    ABORTED,
                    ENDED_OTHERWISE,
                    OTHER_REQUEST,
                    INVALID_ID,
                    INVALID_TIMEOUT,
                    INVALID_REQUEST,
                    IN_PROGRESS,
                    LIMIT_REACHED -> false;
        };
    }
}
