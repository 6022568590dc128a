package io.weirlog.client;

import io.grpc.Status;
import io.weirlog.v1.AbortTransactionRequest;
import io.weirlog.v1.AbortTransactionResponse;
import io.weirlog.v1.DeleteTransactionalIdRequest;
import io.weirlog.v1.DeleteTransactionalIdResponse;
import io.weirlog.v1.DescribeTransactionRequest;
import io.weirlog.v1.DescribeTransactionResponse;
import io.weirlog.v1.ErrorReason;
import io.weirlog.v1.ListTransactionsRequest;
import io.weirlog.v1.Problem;
import io.weirlog.v1.TransactionServiceGrpc;
import io.weirlog.v1.TransactionSummary;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Optional;

/// Looks at transactions, and aborts those that their producers have left open. Every call blocks for at most the
/// client's request timeout and throws a [WeirlogException] if it fails. Thread-safe.
public final class Transactions {
    private final UnaryCalls calls;
    private final Duration timeout;

    Transactions(UnaryCalls calls) {
        this.calls = calls;
        this.timeout = calls.connections().config().requestTimeout();
    }

    /// Lists all transactional ids whose coordinators are reachable.
    public TransactionList list() {
        return list(ListTransactionsRequest.getDefaultInstance());
    }

    /// Lists the transactional ids whose transaction is open, committing or aborting.
    public TransactionList listUnfinished() {
        return list(ListTransactionsRequest.newBuilder()
                .addStates(io.weirlog.v1.TransactionState.TRANSACTION_STATE_OPEN)
                .addStates(io.weirlog.v1.TransactionState.TRANSACTION_STATE_COMMITTING)
                .addStates(io.weirlog.v1.TransactionState.TRANSACTION_STATE_ABORTING)
                .build());
    }

    private TransactionList list(ListTransactionsRequest wanted) {
        var found = new ArrayList<TransactionListing>();
        var problems = new ArrayList<Problem>();
        for (var page : calls.pages(TransactionServiceGrpc.getListTransactionsMethod(), wanted, timeout)) {
            page.getTransactionsList().forEach(one -> found.add(listing(one)));
            problems.addAll(page.getProblemsList());
        }
        return new TransactionList(found, FromProto.unreachable(problems));
    }

    /// @throws WeirlogException `UNKNOWN_TRANSACTIONAL_ID`
    public TransactionDescription describe(String transactionalId) {
        var request = DescribeTransactionRequest.newBuilder()
                .setTransactionalId(transactionalId)
                .build();
        return description(calls.call(TransactionServiceGrpc.getDescribeTransactionMethod(), request, timeout));
    }

    /// Aborts the open transaction of a producer that does not end it itself. If the producer is alive, its next call
    /// fails, and it can begin a new transaction.
    ///
    /// @throws WeirlogException `UNKNOWN_TRANSACTIONAL_ID`, or `TRANSACTION_NOT_OPEN`
    public void abort(String transactionalId) {
        var request = AbortTransactionRequest.newBuilder()
                .setTransactionalId(transactionalId)
                .build();
        calls.call(
                TransactionServiceGrpc.getAbortTransactionMethod(),
                request,
                timeout,
                problem -> problem.getReason() == ErrorReason.ERROR_REASON_TRANSACTION_NOT_OPEN
                                && wasAborted(transactionalId)
                        ? Optional.of(AbortTransactionResponse.getDefaultInstance())
                        : Optional.empty());
    }

    /// Checks the outcome of an unanswered abort, which may have been lost while the producer committed.
    private boolean wasAborted(String transactionalId) {
        try {
            return describe(transactionalId).lastEndedBy().equals(Optional.of(TransactionEnder.OPERATOR));
        } catch (WeirlogException e) {
            if (e.code() != Status.Code.PERMISSION_DENIED) {
                throw e;
            }
            // The caller may be allowed to abort but not to describe. It then gets the abort's own error.
            return false;
        }
    }

    /// Aborts a transaction that stays open in one partition because an unclean election has lost its marker.
    /// Its records there are aborted even if it was committed. An older Kafka client that still has their epoch
    /// is fenced.
    ///
    /// @throws WeirlogException `TRANSACTION_NOT_OPEN` if the producer has none open there, also if
    ///     an attempt whose answer was lost, or another marker of the producer, has just ended it;
    ///     `TRANSACTION_IN_PROGRESS` if a coordinator still has it, or `TRANSACTION_UNCONFIRMED` if a
    ///     coordinator cannot be asked
    public void abort(PartitionRef partition, long producerId) {
        var request = AbortTransactionRequest.newBuilder()
                .setTopic(partition.topic())
                .setPartition(partition.partition())
                .setProducerId(producerId)
                .build();
        calls.call(TransactionServiceGrpc.getAbortTransactionMethod(), request, timeout);
    }

    /// Forgets a transactional id, as its expiry would. A producer that still uses it must start again.
    ///
    /// @throws WeirlogException `UNKNOWN_TRANSACTIONAL_ID`, or `TRANSACTION_IN_PROGRESS`
    public void delete(String transactionalId) {
        var request = DeleteTransactionalIdRequest.newBuilder()
                .setTransactionalId(transactionalId)
                .build();
        calls.call(
                TransactionServiceGrpc.getDeleteTransactionalIdMethod(),
                request,
                timeout,
                problem -> problem.getReason() == ErrorReason.ERROR_REASON_UNKNOWN_TRANSACTIONAL_ID
                        ? Optional.of(DeleteTransactionalIdResponse.getDefaultInstance())
                        : Optional.empty());
    }

    private static TransactionListing listing(TransactionSummary one) {
        return new TransactionListing(
                one.getTransactionalId(),
                state(one.getState()),
                one.getProducerId(),
                one.getProducerEpoch(),
                one.hasBeginTime() ? Optional.of(FromProto.instant(one.getBeginTime())) : Optional.empty(),
                FromProto.leader(one.getCoordinator()));
    }

    private static TransactionDescription description(DescribeTransactionResponse response) {
        return new TransactionDescription(
                listing(response.getSummary()),
                FromProto.duration(response.getTimeout()),
                response.getPartitionsList().stream()
                        .flatMap(topic -> topic.getPartitionsList().stream()
                                .map(partition -> new PartitionRef(topic.getTopic(), partition)))
                        .toList(),
                response.hasAbortedWithin()
                        ? Optional.of(FromProto.duration(response.getAbortedWithin()))
                        : Optional.empty(),
                ender(response.getLastEndedBy()),
                FromProto.instant(response.getUsedTime()));
    }

    private static TransactionState state(io.weirlog.v1.TransactionState state) {
        return switch (state) {
            case TRANSACTION_STATE_EMPTY -> TransactionState.EMPTY;
            case TRANSACTION_STATE_OPEN -> TransactionState.OPEN;
            case TRANSACTION_STATE_COMMITTING -> TransactionState.COMMITTING;
            case TRANSACTION_STATE_ABORTING -> TransactionState.ABORTING;
            case TRANSACTION_STATE_COMMITTED -> TransactionState.COMMITTED;
            case TRANSACTION_STATE_ABORTED -> TransactionState.ABORTED;
            case TRANSACTION_STATE_UNSPECIFIED, UNRECOGNIZED -> TransactionState.UNKNOWN;
        };
    }

    private static Optional<TransactionEnder> ender(io.weirlog.v1.TransactionEnder ender) {
        return switch (ender) {
            case TRANSACTION_ENDER_UNSPECIFIED -> Optional.empty();
            case TRANSACTION_ENDER_PRODUCER -> Optional.of(TransactionEnder.PRODUCER);
            case TRANSACTION_ENDER_TIMEOUT -> Optional.of(TransactionEnder.TIMEOUT);
            case TRANSACTION_ENDER_TAKEOVER -> Optional.of(TransactionEnder.TAKEOVER);
            case TRANSACTION_ENDER_OPERATOR -> Optional.of(TransactionEnder.OPERATOR);
            case UNRECOGNIZED -> Optional.of(TransactionEnder.UNKNOWN);
        };
    }
}
