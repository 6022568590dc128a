package io.weirlog.server.grpc.transaction;

import io.grpc.stub.StreamObserver;
import io.weirlog.coordinator.transaction.TransactionReply;
import io.weirlog.coordinator.transaction.TransactionRequest;
import io.weirlog.server.grpc.coordinator.CoordinatorCall;
import io.weirlog.server.relay.RelayException;
import io.weirlog.v1.AbortTransactionRequest;
import io.weirlog.v1.AbortTransactionResponse;
import io.weirlog.v1.DeleteTransactionalIdRequest;
import io.weirlog.v1.DeleteTransactionalIdResponse;
import io.weirlog.v1.DescribeTransactionRequest;
import io.weirlog.v1.DescribeTransactionResponse;
import io.weirlog.v1.EndTransactionRequest;
import io.weirlog.v1.EndTransactionResponse;
import io.weirlog.v1.InitTransactionsRequest;
import io.weirlog.v1.InitTransactionsResponse;
import io.weirlog.v1.TransactionServiceGrpc;
import io.weirlog.wire.Problems;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/// `weirlog.v1.TransactionService`: translates. Who answers a call is up to those who extend it.
abstract class TransactionTranslation extends TransactionServiceGrpc.TransactionServiceImplBase {
    /// Has the call answered.
    abstract <M, A> CompletableFuture<A> call(
            CoordinatorCall<M, A, TransactionRequest, TransactionReply> call, M request);

    static <A> void tell(CompletableFuture<A> answer, StreamObserver<A> response) {
        var _ = answer.whenComplete((found, failure) -> {
            if (failure != null) {
                response.onError(status(failure));
            } else {
                response.onNext(found);
                response.onCompleted();
            }
        });
    }

    private static Throwable status(Throwable failure) {
        var cause = failure instanceof CompletionException && failure.getCause() != null ? failure.getCause() : failure;
        return cause instanceof RelayException relayed ? Problems.toStatus(relayed.problem()) : cause;
    }

    @Override
    public void initTransactions(InitTransactionsRequest request, StreamObserver<InitTransactionsResponse> response) {
        tell(call(TransactionRpcs.INIT, request), response);
    }

    @Override
    public void endTransaction(EndTransactionRequest request, StreamObserver<EndTransactionResponse> response) {
        tell(call(TransactionRpcs.END, request), response);
    }

    @Override
    public void describeTransaction(
            DescribeTransactionRequest request, StreamObserver<DescribeTransactionResponse> response) {
        tell(call(TransactionRpcs.DESCRIBE, request), response);
    }

    @Override
    public void abortTransaction(AbortTransactionRequest request, StreamObserver<AbortTransactionResponse> response) {
        tell(call(TransactionRpcs.ABORT, request), response);
    }

    @Override
    public void deleteTransactionalId(
            DeleteTransactionalIdRequest request, StreamObserver<DeleteTransactionalIdResponse> response) {
        tell(call(TransactionRpcs.DELETE, request), response);
    }
}
