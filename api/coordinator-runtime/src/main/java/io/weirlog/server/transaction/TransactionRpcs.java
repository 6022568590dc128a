package io.weirlog.server.transaction;

import com.google.protobuf.Duration;
import io.grpc.MethodDescriptor;
import io.weirlog.coordinator.transaction.TransactionConfig;
import io.weirlog.coordinator.transaction.TransactionReply;
import io.weirlog.coordinator.transaction.TransactionRequest;
import io.weirlog.coordinator.transaction.TransactionalId;
import io.weirlog.coordinator.transaction.WriteKey;
import io.weirlog.internal.v1.BeginWriteRequest;
import io.weirlog.internal.v1.BeginWriteResponse;
import io.weirlog.internal.v1.CommitWriteRequest;
import io.weirlog.internal.v1.CommitWriteResponse;
import io.weirlog.internal.v1.ConfirmTransactionRequest;
import io.weirlog.internal.v1.ConfirmTransactionResponse;
import io.weirlog.internal.v1.TransactionCoordinatorServiceGrpc;
import io.weirlog.internal.v1.WriteBegun;
import io.weirlog.internal.v1.WriteDone;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.record.TransactionMarker.Outcome;
import io.weirlog.server.ServerProblems;
import io.weirlog.server.Uuids;
import io.weirlog.server.coordinator.CoordinatorCall;
import io.weirlog.server.coordinator.CoordinatorCall.Read;
import io.weirlog.server.request.RequestOrigin;
import io.weirlog.v1.AbortTransactionRequest;
import io.weirlog.v1.AbortTransactionResponse;
import io.weirlog.v1.DeleteTransactionalIdRequest;
import io.weirlog.v1.DeleteTransactionalIdResponse;
import io.weirlog.v1.DescribeTransactionRequest;
import io.weirlog.v1.DescribeTransactionResponse;
import io.weirlog.v1.EndTransactionRequest;
import io.weirlog.v1.EndTransactionResponse;
import io.weirlog.v1.ErrorReason;
import io.weirlog.v1.InitTransactionsRequest;
import io.weirlog.v1.InitTransactionsResponse;
import io.weirlog.v1.Routing;
import io.weirlog.v1.TransactionServiceGrpc;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.Function;

/// The RPCs that a transaction's coordinator answers.
public final class TransactionRpcs {
    /// How long a coordinator makes a new producer wait for its predecessor's markers. The request is then retried.
    private static final long MARKERS_WAIT_MILLIS = 1_000;

    public static final CoordinatorCall<
                    InitTransactionsRequest, InitTransactionsResponse, TransactionRequest, TransactionReply>
            INIT = call(
                    TransactionServiceGrpc.getInitTransactionsMethod(),
                    InitTransactionsRequest::getTransactionalId,
                    InitTransactionsRequest::getRouting,
                    (request, _) -> init(request),
                    (_, reply, coordinator, _) -> {
                        var producer =
                                as(TransactionReply.Initialized.class, reply).producer();
                        return InitTransactionsResponse.newBuilder()
                                .setProducerId(producer.id())
                                .setProducerEpoch(producer.epoch())
                                .setCoordinator(coordinator)
                                .build();
                    });

    public static final CoordinatorCall<
                    EndTransactionRequest, EndTransactionResponse, TransactionRequest, TransactionReply>
            END = call(
                            TransactionServiceGrpc.getEndTransactionMethod(),
                            EndTransactionRequest::getTransactionalId,
                            EndTransactionRequest::getRouting,
                            (request, _) -> end(request),
                            (_, reply, coordinator, _) -> {
                                var ended = as(TransactionReply.Ended.class, reply);
                                return EndTransactionResponse.newBuilder()
                                        .setProducerId(ended.next().id())
                                        .setProducerEpoch(ended.next().epoch())
                                        .setVisible(ended.isVisible())
                                        .setCoordinator(coordinator)
                                        .build();
                            })
                    // Only these two errors say how the transaction has ended.
                    .doubting(reason -> reason != ErrorReason.ERROR_REASON_TRANSACTION_ABORTED
                            && reason != ErrorReason.ERROR_REASON_TRANSACTION_ENDED);

    public static final CoordinatorCall<
                    DescribeTransactionRequest, DescribeTransactionResponse, TransactionRequest, TransactionReply>
            DESCRIBE = call(
                    TransactionServiceGrpc.getDescribeTransactionMethod(),
                    DescribeTransactionRequest::getTransactionalId,
                    DescribeTransactionRequest::getRouting,
                    (request, _) -> new Read.Request<>(
                            new TransactionRequest.Describe(new TransactionalId(request.getTransactionalId()))),
                    (_, reply, coordinator, image) -> TransactionResponses.described(
                            as(TransactionReply.Described.class, reply), coordinator, image));

    public static final CoordinatorCall<
                    AbortTransactionRequest, AbortTransactionResponse, TransactionRequest, TransactionReply>
            ABORT = call(
                            TransactionServiceGrpc.getAbortTransactionMethod(),
                            AbortTransactionRequest::getTransactionalId,
                            AbortTransactionRequest::getRouting,
                            (request, _) -> new Read.Request<TransactionRequest>(new TransactionRequest.Abort(
                                    new TransactionalId(request.getTransactionalId()),
                                    request.hasProducerEpoch()
                                            ? OptionalInt.of(request.getProducerEpoch())
                                            : OptionalInt.empty())),
                            (_, _, coordinator, _) -> AbortTransactionResponse.newBuilder()
                                    .setCoordinator(coordinator)
                                    .build())
                    .removing(
                            ErrorReason.ERROR_REASON_TRANSACTION_NOT_OPEN,
                            AbortTransactionResponse.getDefaultInstance());

    public static final CoordinatorCall<
                    DeleteTransactionalIdRequest, DeleteTransactionalIdResponse, TransactionRequest, TransactionReply>
            DELETE = call(
                            TransactionServiceGrpc.getDeleteTransactionalIdMethod(),
                            DeleteTransactionalIdRequest::getTransactionalId,
                            DeleteTransactionalIdRequest::getRouting,
                            (request, _) -> new Read.Request<TransactionRequest>(
                                    new TransactionRequest.Delete(new TransactionalId(request.getTransactionalId()))),
                            (_, _, coordinator, _) -> DeleteTransactionalIdResponse.newBuilder()
                                    .setCoordinator(coordinator)
                                    .build())
                    .removing(
                            ErrorReason.ERROR_REASON_UNKNOWN_TRANSACTIONAL_ID,
                            DeleteTransactionalIdResponse.getDefaultInstance());

    public static final CoordinatorCall<
                    ConfirmTransactionRequest, ConfirmTransactionResponse, TransactionRequest, TransactionReply>
            CONFIRM = call(
                    TransactionCoordinatorServiceGrpc.getConfirmTransactionMethod(),
                    ConfirmTransactionRequest::getTransactionalId,
                    _ -> Routing.ROUTING_ANY,
                    (request, _) -> confirm(request),
                    (_, reply, _, _) -> ConfirmTransactionResponse.newBuilder()
                            .setTransactionNumber(
                                    as(TransactionReply.Open.class, reply).number())
                            .build());

    public static final CoordinatorCall<BeginWriteRequest, BeginWriteResponse, TransactionRequest, TransactionReply>
            BEGIN_WRITE = call(
                    TransactionCoordinatorServiceGrpc.getBeginWriteMethod(),
                    request -> writer(request).value(),
                    _ -> Routing.ROUTING_ANY,
                    TransactionRpcs::begin,
                    (_, reply, _, _) -> begun(reply));

    public static final CoordinatorCall<CommitWriteRequest, CommitWriteResponse, TransactionRequest, TransactionReply>
            COMMIT_WRITE = call(
                    TransactionCoordinatorServiceGrpc.getCommitWriteMethod(),
                    CommitWriteRequest::getTransactionalId,
                    _ -> Routing.ROUTING_ANY,
                    (request, _) -> commit(request),
                    (_, reply, _, _) -> CommitWriteResponse.newBuilder()
                            .setVisible(as(TransactionReply.Ended.class, reply).isVisible())
                            .build());

    private TransactionRpcs() {}

    private static <M, A> CoordinatorCall<M, A, TransactionRequest, TransactionReply> call(
            MethodDescriptor<M, A> rpc,
            Function<M, String> id,
            Function<M, Routing> routing,
            CoordinatorCall.Reader<M, TransactionRequest> reader,
            CoordinatorCall.Writer<M, A, TransactionReply> writer) {
        return new CoordinatorCall<>(rpc, id, routing, reader, writer);
    }

    /// Casts the reply to the type that the request expects.
    private static <R extends TransactionReply> R as(Class<R> kind, TransactionReply reply) {
        if (!kind.isInstance(reply)) {
            throw new IllegalStateException("an answer to another request: " + reply);
        }
        return kind.cast(reply);
    }

    /// Returns the client's user name, which forwarded calls also carry.
    private static String user() {
        return RequestOrigin.current().client().principalName();
    }

    private static Read<TransactionRequest> wrong(String message) {
        return new Read.Wrong<>(ServerProblems.invalidRequest(message));
    }

    private static Read<TransactionRequest> init(InitTransactionsRequest request) {
        var id = Uuids.uuid(request.getRequestId());
        return !request.getRequestId().isEmpty() && id.isEmpty()
                ? wrong("`request_id` must have 16 bytes, not "
                        + request.getRequestId().size())
                : new Read.Request<>(new TransactionRequest.Init(
                        new TransactionalId(request.getTransactionalId()),
                        request.hasTimeout() ? millis(request.getTimeout()) : TransactionConfig.TIMEOUT_MILLIS_DEFAULT,
                        Optional.empty(),
                        id,
                        MARKERS_WAIT_MILLIS,
                        user()));
    }

    private static Read<TransactionRequest> end(EndTransactionRequest request) {
        var producer = TransactionMessages.producer(request.getProducerId(), request.getProducerEpoch());
        if (producer.isEmpty()) {
            return wrong("`producer_id` or `producer_epoch` was not issued by InitTransactions");
        }
        var id = new TransactionalId(request.getTransactionalId());
        return switch (request.getOutcome()) {
            case TRANSACTION_OUTCOME_COMMIT ->
                new Read.Request<>(new TransactionRequest.End(
                        id, producer.get(), Outcome.COMMIT, true, millis(request.getMaxWait())));
            case TRANSACTION_OUTCOME_ABORT ->
                new Read.Request<>(new TransactionRequest.End(
                        id, producer.get(), Outcome.ABORT, true, millis(request.getMaxWait())));
            case TRANSACTION_OUTCOME_UNSPECIFIED, UNRECOGNIZED ->
                wrong("`outcome` must say whether to commit or to abort");
        };
    }

    private static Read<TransactionRequest> confirm(ConfirmTransactionRequest request) {
        var producer = TransactionMessages.producer(request.getProducer());
        var partitions = TransactionMessages.partitions(request.getPartitionsList());
        return producer.isEmpty() || partitions.isEmpty()
                ? wrong("an invalid producer or partition")
                : new Read.Request<>(new TransactionRequest.Confirm(
                        new TransactionalId(request.getTransactionalId()),
                        producer.get(),
                        partitions.get(),
                        request.getJoins(),
                        request.getWaitMillisMax()));
    }

    /// Returns the transactional id to create for a request if no producer is idle. The id determines which partition
    /// of `__transactions` stores the request.
    private static TransactionalId writer(BeginWriteRequest request) {
        return Uuids.uuid(request.getRequestId())
                .map(TransactionalId::ofWriter)
                .orElseGet(() -> new TransactionalId(""));
    }

    private static Read<TransactionRequest> begin(BeginWriteRequest request, MetadataImage image) {
        var id = Uuids.uuid(request.getRequestId());
        var partitions = TransactionMessages.partitions(request.getPartitionsList());
        if (id.isEmpty() || partitions.isEmpty()) {
            return wrong("an invalid request id or partition");
        }
        var write = new WriteKey(id.get(), request.getContentHash());
        return new Read.Request<>(
                request.getFindOnly()
                        ? new TransactionRequest.FindWrite(write, user())
                        : new TransactionRequest.BeginWrite(
                                writer(request),
                                write,
                                request.getTimeoutMillis(),
                                partitions.get(),
                                request.getWaitMillisMax(),
                                user()));
    }

    private static BeginWriteResponse begun(TransactionReply reply) {
        if (reply instanceof TransactionReply.WriteDone(var records)) {
            return BeginWriteResponse.newBuilder()
                    .setDone(WriteDone.newBuilder()
                            .addAllParts(records.stream()
                                    .map(TransactionMessages::written)
                                    .toList()))
                    .build();
        }
        if (reply instanceof TransactionReply.Done) {
            return BeginWriteResponse.getDefaultInstance();
        }
        var begun = as(TransactionReply.WriteBegun.class, reply);
        return BeginWriteResponse.newBuilder()
                .setBegun(WriteBegun.newBuilder()
                        .setTransactionalId(begun.writer().value())
                        .setProducer(TransactionMessages.producer(begun.producer())))
                .build();
    }

    private static Read<TransactionRequest> commit(CommitWriteRequest request) {
        var producer = TransactionMessages.producer(request.getProducer());
        var id = Uuids.uuid(request.getRequestId());
        return producer.isEmpty() || id.isEmpty()
                ? wrong("an invalid producer or request id")
                : new Read.Request<>(new TransactionRequest.CommitWrite(
                        new TransactionalId(request.getTransactionalId()),
                        producer.get(),
                        new WriteKey(id.get(), request.getContentHash()),
                        TransactionMessages.written(request.getPartsList()),
                        request.getWaitMillisMax(),
                        user()));
    }

    /// Converts a duration to milliseconds, clamped to avoid overflow. The state machine refuses excessive values.
    static int millis(Duration duration) {
        var seconds = Math.clamp(duration.getSeconds(), -1_000_000, 1_000_000);
        return seconds * 1_000 + duration.getNanos() / 1_000_000;
    }
}
