package io.weirlog.server.grpc.transaction;

import io.grpc.stub.StreamObserver;
import io.weirlog.coordinator.transaction.TransactionReply;
import io.weirlog.coordinator.transaction.TransactionRequest;
import io.weirlog.internal.v1.BeginWriteRequest;
import io.weirlog.internal.v1.BeginWriteResponse;
import io.weirlog.internal.v1.CommitWriteRequest;
import io.weirlog.internal.v1.CommitWriteResponse;
import io.weirlog.internal.v1.ConfirmTransactionRequest;
import io.weirlog.internal.v1.ConfirmTransactionResponse;
import io.weirlog.internal.v1.FindOpenTransactionRequest;
import io.weirlog.internal.v1.FindOpenTransactionResponse;
import io.weirlog.internal.v1.MarkerResult;
import io.weirlog.internal.v1.ReleaseProducerRequest;
import io.weirlog.internal.v1.ReleaseProducerResponse;
import io.weirlog.internal.v1.TransactionCoordinatorServiceGrpc;
import io.weirlog.internal.v1.WriteMarkersRequest;
import io.weirlog.internal.v1.WriteMarkersResponse;
import io.weirlog.replication.append.MarkerAppendResult;
import io.weirlog.server.ServerProblems;
import io.weirlog.server.grpc.coordinator.CoordinatorCall;
import io.weirlog.server.grpc.coordinator.CoordinatorCalls;
import io.weirlog.server.transaction.LocalMarkers;
import io.weirlog.server.transaction.RelayedMarkers;
import io.weirlog.v1.ListTransactionsRequest;
import io.weirlog.v1.ListTransactionsResponse;
import io.weirlog.wire.Problems;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/// The services as other brokers call them: only this broker's own coordinators and partitions answer.
public final class TransactionCoordinatorApi extends TransactionTranslation {
    private final CoordinatorCalls<TransactionRequest, TransactionReply> calls;
    private final TransactionListing listing;
    private final LocalMarkers markers;
    private final LostMarkerCalls lostMarkers;

    TransactionCoordinatorApi(
            CoordinatorCalls<TransactionRequest, TransactionReply> calls,
            TransactionListing listing,
            LocalMarkers markers,
            LostMarkerCalls lostMarkers) {
        this.calls = calls;
        this.listing = listing;
        this.markers = markers;
        this.lostMarkers = lostMarkers;
    }

    @Override
    <M, A> CompletableFuture<A> call(CoordinatorCall<M, A, TransactionRequest, TransactionReply> call, M request) {
        return calls.callHere(call, request);
    }

    @Override
    public void listTransactions(ListTransactionsRequest request, StreamObserver<ListTransactionsResponse> response) {
        tell(listing.here(request), response);
    }

    /// `weirlog.internal.v1.TransactionCoordinatorService`.
    public TransactionCoordinatorServiceGrpc.TransactionCoordinatorServiceImplBase internal() {
        return new Internal();
    }

    private final class Internal extends TransactionCoordinatorServiceGrpc.TransactionCoordinatorServiceImplBase {
        @Override
        public void confirmTransaction(
                ConfirmTransactionRequest request, StreamObserver<ConfirmTransactionResponse> response) {
            tell(call(TransactionRpcs.CONFIRM, request), response);
        }

        @Override
        public void beginWrite(BeginWriteRequest request, StreamObserver<BeginWriteResponse> response) {
            tell(call(TransactionRpcs.BEGIN_WRITE, request), response);
        }

        @Override
        public void commitWrite(CommitWriteRequest request, StreamObserver<CommitWriteResponse> response) {
            tell(call(TransactionRpcs.COMMIT_WRITE, request), response);
        }

        @Override
        public void writeMarkers(WriteMarkersRequest request, StreamObserver<WriteMarkersResponse> response) {
            var read = RelayedMarkers.read(request);
            if (read.isEmpty()) {
                response.onError(Problems.toStatus(
                        ServerProblems.invalidRequest("too many transaction markers, or one that cannot be")));
                return;
            }
            var waitMillis = Math.clamp(request.getWaitMillisMax(), 0, RelayedMarkers.WAIT_MILLIS_MAX);
            tell(markers.write(read.get(), waitMillis).thenApply(TransactionCoordinatorApi::response), response);
        }

        @Override
        public void findOpenTransaction(
                FindOpenTransactionRequest request, StreamObserver<FindOpenTransactionResponse> response) {
            tell(lostMarkers.findHere(request), response);
        }

        @Override
        public void releaseProducer(ReleaseProducerRequest request, StreamObserver<ReleaseProducerResponse> response) {
            tell(lostMarkers.releaseHere(request), response);
        }
    }

    private static WriteMarkersResponse response(List<MarkerAppendResult> outcomes) {
        var response = WriteMarkersResponse.newBuilder();
        for (var outcome : outcomes) {
            response.addResults(MarkerResult.newBuilder()
                    .setWritten(LocalMarkers.isFinal(outcome))
                    .setMessage(whyNot(outcome)));
        }
        return response.build();
    }

    private static String whyNot(MarkerAppendResult outcome) {
        return switch (outcome) {
            case MarkerAppendResult.Written _,
                    MarkerAppendResult.AlreadyWritten _,
                    MarkerAppendResult.Late _,
                    MarkerAppendResult.CoordinatorFenced _ -> "";
            case MarkerAppendResult.NotLeader _ -> "the broker does not lead the partition";
            case MarkerAppendResult.Unknown _ -> "the replicas have not confirmed the marker in time";
            case MarkerAppendResult.Failed(var why) -> why;
        };
    }
}
