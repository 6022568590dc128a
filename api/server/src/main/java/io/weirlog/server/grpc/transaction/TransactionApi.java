package io.weirlog.server.grpc.transaction;

import io.grpc.ServerServiceDefinition;
import io.weirlog.coordinator.queue.message.Receipt;
import io.weirlog.coordinator.transaction.TransactionReply;
import io.weirlog.coordinator.transaction.TransactionRequest;
import io.weirlog.metadata.image.TopicImage;
import io.weirlog.server.Uuids;
import io.weirlog.server.coordinator.CoordinatorCall;
import io.weirlog.server.coordinator.CoordinatorCalls;
import io.weirlog.server.partition.TopicLookup;
import io.weirlog.server.request.ProblemException;
import io.weirlog.server.request.RequestMemory;
import io.weirlog.server.request.ServiceBuilder;
import io.weirlog.server.security.CallRights;
import io.weirlog.server.transaction.AtomicWrites;
import io.weirlog.server.transaction.HeldRequest;
import io.weirlog.server.transaction.LostMarkers;
import io.weirlog.server.transaction.Tickets;
import io.weirlog.server.transaction.TransactionListing;
import io.weirlog.server.transaction.TransactionRpcs;
import io.weirlog.server.transaction.WritePlan;
import io.weirlog.server.transaction.WritePlans;
import io.weirlog.v1.AbortTransactionRequest;
import io.weirlog.v1.AbortTransactionResponse;
import io.weirlog.v1.DescribeTransactionRequest;
import io.weirlog.v1.DescribeTransactionResponse;
import io.weirlog.v1.InitTransactionsRequest;
import io.weirlog.v1.InitTransactionsResponse;
import io.weirlog.v1.ListTransactionsRequest;
import io.weirlog.v1.ListTransactionsResponse;
import io.weirlog.v1.TransactionServiceGrpc;
import io.weirlog.v1.WriteRequest;
import io.weirlog.v1.WriteResponse;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;

/// The client-facing transaction service. Routes each call to the coordinator of its transactional id.
public final class TransactionApi {
    /// The default timeout is longer than any answer should take.
    private static final long WAIT_MILLIS_DEFAULT = 30_000;

    private final TopicLookup topics;
    private final CoordinatorCalls<TransactionRequest, TransactionReply> calls;
    private final TransactionListing listing;
    private final WritePlans plans;
    private final AtomicWrites writes;
    private final AtomicWrites.Logs logs;
    private final Tickets tickets;
    private final LostMarkers lostMarkers;
    private final RequestMemory memory;

    /// @param memory bounds the requests whose writes have not begun yet
    TransactionApi(
            TopicLookup topics,
            CoordinatorCalls<TransactionRequest, TransactionReply> calls,
            TransactionListing listing,
            AtomicWrites writes,
            AtomicWrites.Logs logs,
            Tickets tickets,
            LostMarkers lostMarkers,
            RequestMemory memory) {
        this.topics = topics;
        this.calls = calls;
        this.listing = listing;
        this.plans = new WritePlans(topics);
        this.writes = writes;
        this.logs = logs;
        this.tickets = tickets;
        this.lostMarkers = lostMarkers;
        this.memory = memory;
    }

    public ServerServiceDefinition definition() {
        return new ServiceBuilder(TransactionServiceGrpc.getServiceDescriptor())
                .async(TransactionServiceGrpc.getWriteMethod(), this::write)
                .async(TransactionServiceGrpc.getInitTransactionsMethod(), this::initTransactions)
                .async(TransactionServiceGrpc.getEndTransactionMethod(), request -> call(TransactionRpcs.END, request))
                .async(TransactionServiceGrpc.getListTransactionsMethod(), this::listTransactions)
                .async(TransactionServiceGrpc.getDescribeTransactionMethod(), this::describeTransaction)
                .async(TransactionServiceGrpc.getAbortTransactionMethod(), this::abortTransaction)
                .async(
                        TransactionServiceGrpc.getDeleteTransactionalIdMethod(),
                        request -> call(TransactionRpcs.DELETE, request))
                .build();
    }

    private <M, A> CompletableFuture<A> call(
            CoordinatorCall<M, A, TransactionRequest, TransactionReply> call, M request) {
        return calls.callFromHere(call, request, ServiceBuilder.waitMillis(WAIT_MILLIS_DEFAULT));
    }

    /// Adds a request id if there is none, so that a retried request does not fence its own first attempt.
    private CompletableFuture<InitTransactionsResponse> initTransactions(InitTransactionsRequest request) {
        var named = request.hasRequestId()
                ? request
                : request.toBuilder()
                        .setRequestId(Uuids.bytes(UUID.randomUUID()))
                        .build();
        return call(TransactionRpcs.INIT, named);
    }

    public CompletableFuture<ListTransactionsResponse> listTransactions(ListTransactionsRequest request) {
        return listing.everywhere(request, CallRights.current());
    }

    public CompletableFuture<DescribeTransactionResponse> describeTransaction(DescribeTransactionRequest request) {
        var rights = CallRights.current();
        return call(TransactionRpcs.DESCRIBE, request)
                .thenApply(found -> rights.seeAll()
                        ? found
                        : found.toBuilder()
                                .clearPartitions()
                                .addAllPartitions(found.getPartitionsList().stream()
                                        .filter(topic -> rights.seesTopic(topic.getTopic()))
                                        .toList())
                                .build());
    }

    private CompletableFuture<AbortTransactionResponse> abortTransaction(AbortTransactionRequest request) {
        if (request.getTopic().isEmpty() && !request.hasPartition() && !request.hasProducerId()) {
            return call(TransactionRpcs.ABORT, request);
        }
        return lostMarkers
                .abort(request, CallRights.current())
                .thenApply(_ -> AbortTransactionResponse.getDefaultInstance());
    }

    private CompletableFuture<WriteResponse> write(WriteRequest request) {
        authorizeJobs(request, CallRights.current());
        var held = new HeldRequest(memory, request.getSerializedSize());
        return topics.onceKnown(WritePlans.names(request), () -> write(request, held::release))
                .whenComplete((_, _) -> held.release());
    }

    /// Receipts can be forged, so finishing a job needs the same right to its topic as taking it.
    private void authorizeJobs(WriteRequest request, CallRights rights) {
        if (request.hasReceipts() && !rights.seeAll()) {
            ProblemException.throwIfPresent(request.getReceipts().getDoneList().stream()
                    .flatMap(bytes -> Receipt.parse(bytes).stream())
                    .flatMap(receipt -> topics.image().topic(receipt.partition().topicId()).stream())
                    .map(TopicImage::name)
                    .distinct()
                    .flatMap(topic -> rights.readRefusal(topic).stream())
                    .findFirst());
        }
    }

    private CompletableFuture<WriteResponse> write(WriteRequest request, Runnable begun) {
        return switch (plans.read(request)) {
            case WritePlans.Read.Wrong(var problem) -> ProblemException.failed(problem);
            case WritePlans.Read.Plan(var plan) ->
                write(request, plan.within(ServiceBuilder.waitMillis(plan.timeoutMillis())), begun);
        };
    }

    private CompletableFuture<WriteResponse> write(WriteRequest request, WritePlan plan, Runnable begun) {
        if (!request.hasTicket() || request.getRecordsCount() > 1 || request.hasOffsets() || request.hasReceipts()) {
            return writes.write(plan, logs, begun);
        }
        var asked = new Tickets.Request(
                request.getRecords(0), request.getTicket(), request.getInDoubt(), plan.timeoutMillis());
        return tickets.write(asked, begun, () -> writes.write(plan, logs, begun));
    }
}
