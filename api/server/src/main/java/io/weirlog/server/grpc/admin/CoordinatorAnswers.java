package io.weirlog.server.grpc.admin;

import io.grpc.Context;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.weirlog.metadata.access.ResourceType;
import io.weirlog.server.explain.Snapshot;
import io.weirlog.server.grpc.auth.CallRights;
import io.weirlog.server.grpc.group.GroupsApi;
import io.weirlog.server.grpc.transaction.TransactionApi;
import io.weirlog.v1.DescribeGroupRequest;
import io.weirlog.v1.DescribeGroupResponse;
import io.weirlog.v1.DescribeTransactionRequest;
import io.weirlog.v1.DescribeTransactionResponse;
import io.weirlog.v1.ErrorReason;
import io.weirlog.v1.ListTransactionsRequest;
import io.weirlog.v1.ListTransactionsResponse;
import io.weirlog.v1.Problem;
import io.weirlog.v1.TransactionState;
import io.weirlog.v1.TransactionSummary;
import io.weirlog.wire.Problems;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/// Asks the coordinators of groups and transactions, wherever they are, and waits for a few seconds only.
final class CoordinatorAnswers {
    private static final long ANSWER_SECONDS_MAX = 5;
    private static final int TRANSACTIONS_MAX = 5_000;

    private final GroupsApi groups;
    private final TransactionApi transactions;

    CoordinatorAnswers(GroupsApi groups, TransactionApi transactions) {
        this.groups = groups;
        this.transactions = transactions;
    }

    /// What came of a question.
    sealed interface Answer<R> {
        record Told<R>(R message) implements Answer<R> {}

        record Refused<R>(Problem problem) implements Answer<R> {}
    }

    CompletableFuture<Answer<DescribeGroupResponse>> group(String id) {
        var request = DescribeGroupRequest.newBuilder().setGroupId(id).build();
        return ask(answer -> groups.describeGroup(request, answer));
    }

    CompletableFuture<Answer<DescribeTransactionResponse>> transaction(String id) {
        var request =
                DescribeTransactionRequest.newBuilder().setTransactionalId(id).build();
        return ask(answer -> transactions.describeTransaction(request, answer));
    }

    /// The transactions that have not ended, by the ids of their producers: the first thousands of them. Nothing if
    /// nobody can tell.
    ///
    /// @param rights of the one who asks, who is told only of the transactional ids that it may know
    CompletableFuture<Map<Long, Snapshot.Transaction>> openTransactions(CallRights rights) {
        var request = ListTransactionsRequest.newBuilder()
                .setPageSize(TRANSACTIONS_MAX)
                .addAllStates(List.of(
                        TransactionState.TRANSACTION_STATE_OPEN,
                        TransactionState.TRANSACTION_STATE_COMMITTING,
                        TransactionState.TRANSACTION_STATE_ABORTING))
                .build();
        // All of them, whichever thread this is: the others' times are told too.
        return this.<ListTransactionsResponse>ask(
                        answer -> Context.ROOT.run(() -> transactions.listTransactions(request, answer)))
                .thenApply(answer -> switch (answer) {
                    case Answer.Refused<ListTransactionsResponse> _ -> Map.of();
                    case Answer.Told<ListTransactionsResponse>(var listed) ->
                        listed.getTransactionsList().stream()
                                .collect(Collectors.toMap(
                                        TransactionSummary::getProducerId,
                                        one -> transaction(one, rights),
                                        (first, _) -> first));
                });
    }

    private static Snapshot.Transaction transaction(TransactionSummary summary, CallRights rights) {
        return new Snapshot.Transaction(
                Optional.of(summary.getTransactionalId()).filter(id -> rights.sees(ResourceType.TRANSACTIONAL_ID, id)),
                summary.hasBeginTime()
                        ? Optional.of(Instant.ofEpochSecond(
                                summary.getBeginTime().getSeconds(),
                                summary.getBeginTime().getNanos()))
                        : Optional.empty());
    }

    private <R> CompletableFuture<Answer<R>> ask(Consumer<StreamObserver<R>> call) {
        var message = new CompletableFuture<R>();
        call.accept(new StreamObserver<>() {
            @Override
            public void onNext(R answer) {
                message.complete(answer);
            }

            @Override
            public void onError(Throwable failure) {
                message.completeExceptionally(failure);
            }

            @Override
            public void onCompleted() {
                // The answer has come.
            }
        });
        return message.orTimeout(ANSWER_SECONDS_MAX, TimeUnit.SECONDS)
                .<Answer<R>>thenApply(Answer.Told::new)
                .exceptionally(failure -> new Answer.Refused<>(problem(failure)));
    }

    /// Whether the one who asks is to be told that, and nothing else: there is nothing that would have a cause.
    static boolean isFinal(Problem problem) {
        return switch (problem.getReason()) {
            case ERROR_REASON_UNKNOWN_GROUP,
                    ERROR_REASON_INVALID_GROUP,
                    ERROR_REASON_UNKNOWN_TRANSACTIONAL_ID,
                    ERROR_REASON_INVALID_TRANSACTIONAL_ID,
                    ERROR_REASON_INVALID_REQUEST,
                    ERROR_REASON_UNSUPPORTED -> true;
            default -> false;
        };
    }

    private static Problem problem(Throwable failure) {
        var cause = failure instanceof CompletionException && failure.getCause() != null ? failure.getCause() : failure;
        return cause instanceof TimeoutException
                ? Problems.problem(
                        Status.Code.DEADLINE_EXCEEDED,
                        ErrorReason.ERROR_REASON_TIMED_OUT,
                        "the coordinator did not answer within " + ANSWER_SECONDS_MAX + " s")
                : Problems.fromThrowable(cause);
    }
}
