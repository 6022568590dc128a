package io.weirlog.server.grpc.transaction;

import io.grpc.ServerServiceDefinition;
import io.weirlog.coordinator.transaction.TransactionReply;
import io.weirlog.coordinator.transaction.TransactionRequest;
import io.weirlog.internal.v1.MarkerResult;
import io.weirlog.internal.v1.TransactionCoordinatorServiceGrpc;
import io.weirlog.internal.v1.WriteMarkersRequest;
import io.weirlog.internal.v1.WriteMarkersResponse;
import io.weirlog.replication.append.MarkerAppendResult;
import io.weirlog.server.coordinator.CoordinatorCalls;
import io.weirlog.server.request.ProblemException;
import io.weirlog.server.request.ServiceBuilder;
import io.weirlog.server.transaction.CommitPauses;
import io.weirlog.server.transaction.LocalMarkers;
import io.weirlog.server.transaction.LostMarkerCalls;
import io.weirlog.server.transaction.RelayedMarkers;
import io.weirlog.server.transaction.TransactionListing;
import io.weirlog.server.transaction.TransactionRpcs;
import io.weirlog.v1.TransactionServiceGrpc;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/// The transaction services as other brokers call them. Only this broker's own coordinators and partitions answer.
record TransactionCoordinatorApi(
        CoordinatorCalls<TransactionRequest, TransactionReply> calls,
        TransactionListing listing,
        LocalMarkers markers,
        LostMarkerCalls lostMarkers,
        CommitPauses pauses) {
    List<ServerServiceDefinition> definitions() {
        var relayed = new ServiceBuilder(TransactionServiceGrpc.getServiceDescriptor())
                .async(TransactionServiceGrpc.getListTransactionsMethod(), listing::here);
        calls.serveHere(
                relayed,
                List.of(
                        TransactionRpcs.INIT,
                        TransactionRpcs.END,
                        TransactionRpcs.DESCRIBE,
                        TransactionRpcs.ABORT,
                        TransactionRpcs.DELETE));
        var internal = new ServiceBuilder(TransactionCoordinatorServiceGrpc.getServiceDescriptor())
                .async(TransactionCoordinatorServiceGrpc.getWriteMarkersMethod(), this::writeMarkers)
                .async(TransactionCoordinatorServiceGrpc.getFindOpenTransactionMethod(), lostMarkers::findHere)
                .async(TransactionCoordinatorServiceGrpc.getReleaseProducerMethod(), lostMarkers::releaseHere)
                .async(TransactionCoordinatorServiceGrpc.getPauseCommitsMethod(), pauses::here);
        calls.serveHere(
                internal, List.of(TransactionRpcs.CONFIRM, TransactionRpcs.BEGIN_WRITE, TransactionRpcs.COMMIT_WRITE));
        return List.of(relayed.build(), internal.build());
    }

    private CompletableFuture<WriteMarkersResponse> writeMarkers(WriteMarkersRequest request) {
        var read = RelayedMarkers.read(request)
                .orElseThrow(() -> ProblemException.invalid("too many transaction markers, or an invalid one"));
        var waitMillis = Math.clamp(request.getWaitMillisMax(), 0, RelayedMarkers.WAIT_MILLIS_MAX);
        return markers.write(read, waitMillis).thenApply(TransactionCoordinatorApi::response);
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
