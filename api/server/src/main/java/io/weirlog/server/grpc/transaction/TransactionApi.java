package io.weirlog.server.grpc.transaction;

import io.grpc.Context;
import io.grpc.stub.StreamObserver;
import io.weirlog.coordinator.transaction.TransactionReply;
import io.weirlog.coordinator.transaction.TransactionRequest;
import io.weirlog.metadata.core.Feature;
import io.weirlog.server.ServerProblems;
import io.weirlog.server.Uuids;
import io.weirlog.server.grpc.auth.CallRights;
import io.weirlog.server.grpc.coordinator.CoordinatorCall;
import io.weirlog.server.grpc.coordinator.CoordinatorCalls;
import io.weirlog.server.partition.TopicLookup;
import io.weirlog.server.relay.RelayException;
import io.weirlog.server.request.ClientIdentity;
import io.weirlog.server.request.RequestMemory;
import io.weirlog.server.request.RequestOrigin;
import io.weirlog.server.transaction.TransactionProblems;
import io.weirlog.v1.AbortTransactionRequest;
import io.weirlog.v1.AbortTransactionResponse;
import io.weirlog.v1.DeleteTransactionalIdRequest;
import io.weirlog.v1.DeleteTransactionalIdResponse;
import io.weirlog.v1.DescribeTransactionRequest;
import io.weirlog.v1.DescribeTransactionResponse;
import io.weirlog.v1.InitTransactionsRequest;
import io.weirlog.v1.InitTransactionsResponse;
import io.weirlog.v1.ListTransactionsRequest;
import io.weirlog.v1.ListTransactionsResponse;
import io.weirlog.v1.Problem;
import io.weirlog.v1.WriteRequest;
import io.weirlog.v1.WriteResponse;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/// The service as clients call it: brings each call to the coordinator of its transactional id, wherever that is.
public final class TransactionApi extends TransactionTranslation {
    /// Longer than any answer should take.
    private static final long WAIT_MILLIS_DEFAULT = 30_000;

    private final TopicLookup topics;
    private final CoordinatorCalls<TransactionRequest, TransactionReply> calls;
    private final TransactionListing listing;
    private final WritePlans plans;
    private final AtomicWrites writes;
    private final LostMarkers lostMarkers;
    private final RequestMemory memory;

    /// @param memory for requests that have not begun to be written yet
    TransactionApi(
            TopicLookup topics,
            CoordinatorCalls<TransactionRequest, TransactionReply> calls,
            TransactionListing listing,
            AtomicWrites writes,
            LostMarkers lostMarkers,
            RequestMemory memory) {
        this.topics = topics;
        this.calls = calls;
        this.listing = listing;
        this.plans = new WritePlans(topics);
        this.writes = writes;
        this.lostMarkers = lostMarkers;
        this.memory = memory;
    }

    /// As long as the caller waits, or that time if it does not say.
    private static long waitMillis(long otherwise) {
        return Optional.ofNullable(Context.current().getDeadline())
                .map(deadline -> Math.max(1, deadline.timeRemaining(TimeUnit.MILLISECONDS)))
                .orElse(otherwise);
    }

    private Optional<Problem> unsupported() {
        var level = topics.image().featureLevel();
        return Feature.TRANSACTIONS.isIn(level)
                ? Optional.empty()
                : Optional.of(TransactionProblems.unsupported("transactions", Feature.TRANSACTIONS, level));
    }

    private static <A> CompletableFuture<A> refused(Problem problem) {
        return CompletableFuture.failedFuture(new RelayException(problem));
    }

    @Override
    <M, A> CompletableFuture<A> call(CoordinatorCall<M, A, TransactionRequest, TransactionReply> call, M request) {
        return unsupported()
                .<CompletableFuture<A>>map(TransactionApi::refused)
                .orElseGet(() -> calls.callFromHere(call, request, waitMillis(WAIT_MILLIS_DEFAULT)));
    }

    /// It may be sent more than once on its way, and must not take over from itself.
    @Override
    public void initTransactions(InitTransactionsRequest request, StreamObserver<InitTransactionsResponse> response) {
        var named = request.hasRequestId()
                ? request
                : request.toBuilder()
                        .setRequestId(Uuids.bytes(UUID.randomUUID()))
                        .build();
        super.initTransactions(named, response);
    }

    @Override
    public void listTransactions(ListTransactionsRequest request, StreamObserver<ListTransactionsResponse> response) {
        tell(listing.everywhere(request, CallRights.current()), response);
    }

    @Override
    public void describeTransaction(
            DescribeTransactionRequest request, StreamObserver<DescribeTransactionResponse> response) {
        var rights = CallRights.current();
        tell(
                call(TransactionRpcs.DESCRIBE, request)
                        .thenApply(found -> rights.seeAll()
                                ? found
                                : found.toBuilder()
                                        .clearPartitions()
                                        .addAllPartitions(found.getPartitionsList().stream()
                                                .filter(topic -> rights.seesTopic(topic.getTopic()))
                                                .toList())
                                        .build()),
                response);
    }

    @Override
    public void abortTransaction(AbortTransactionRequest request, StreamObserver<AbortTransactionResponse> response) {
        if (request.getTopic().isEmpty() && !request.hasPartition() && !request.hasProducerId()) {
            super.abortTransaction(request, response);
            return;
        }
        var aborted = unsupported()
                .<CompletableFuture<Void>>map(TransactionApi::refused)
                .orElseGet(() -> lostMarkers.abort(request, CallRights.current()));
        tell(aborted.thenApply(_ -> AbortTransactionResponse.getDefaultInstance()), response);
    }

    /// A coordinator of an older version does not know the call.
    @Override
    public void deleteTransactionalId(
            DeleteTransactionalIdRequest request, StreamObserver<DeleteTransactionalIdResponse> response) {
        var level = topics.image().featureLevel();
        if (Feature.TRANSACTIONAL_ID_DELETION.isIn(level)) {
            super.deleteTransactionalId(request, response);
        } else {
            tell(
                    refused(TransactionProblems.unsupported(
                            "deletions of transactional ids", Feature.TRANSACTIONAL_ID_DELETION, level)),
                    response);
        }
    }

    @Override
    public void write(WriteRequest request, StreamObserver<WriteResponse> response) {
        var problem = unsupported();
        var client = Optional.of(RequestOrigin.current().client());
        if (problem.isEmpty()) {
            problem = full(memory.tryAcquire(client, request.getSerializedSize()));
        }
        if (problem.isPresent()) {
            tell(refused(problem.get()), response);
            return;
        }
        var begun = new Release(client, request.getSerializedSize());
        TopicLookup.then(topics.onceKnown(WritePlans.names(request)), response, () -> write(request, begun, response));
    }

    private void write(WriteRequest request, Runnable begun, StreamObserver<WriteResponse> response) {
        switch (read(request, begun)) {
            case WritePlans.Read.Wrong(var problem) -> {
                begun.run();
                tell(refused(problem), response);
            }
            case WritePlans.Read.Plan(var plan) ->
                tell(writes.write(plan.within(waitMillis(plan.timeoutMillis())), begun), response);
        }
    }

    /// After a fault nobody else would give the memory back.
    private WritePlans.Read read(WriteRequest request, Runnable begun) {
        try {
            return plans.read(request);
        } catch (RuntimeException | OutOfMemoryError e) {
            begun.run();
            throw e;
        }
    }

    private static Optional<Problem> full(RequestMemory.Room room) {
        return switch (room) {
            case TAKEN -> Optional.empty();
            case NODE_FULL -> Optional.of(ServerProblems.overloaded("memory for requests (request.memory.bytes)"));
            case ADDRESS_FULL ->
                Optional.of(ServerProblems.overloaded(
                        "memory for requests from one address (request.memory.percent.per.address)"));
        };
    }

    /// Gives the memory back once: from then on the appends have their own.
    private final class Release implements Runnable {
        private final Optional<ClientIdentity> client;
        private final long bytes;
        private final AtomicBoolean done = new AtomicBoolean();

        Release(Optional<ClientIdentity> client, long bytes) {
            this.client = client;
            this.bytes = bytes;
        }

        @Override
        public void run() {
            if (done.compareAndSet(false, true)) {
                memory.release(client, bytes);
            }
        }
    }
}
