package io.weirlog.server.queue;

import io.grpc.Status;
import io.weirlog.coordinator.queue.message.QueueError;
import io.weirlog.coordinator.queue.message.QueueReply;
import io.weirlog.server.ServerProblems;
import io.weirlog.v1.ErrorReason;
import io.weirlog.v1.Problem;
import io.weirlog.wire.Problems;
import java.util.Map;

/// Translates a queue coordinator's refusals into errors for clients.
public final class QueueProblems {
    private QueueProblems() {}

    static Problem of(QueueReply.Refused refused, String queue) {
        var message = refused.message();
        return switch (refused.error()) {
            case COORDINATOR_LOADING ->
                ServerProblems.retryable(
                        problem(Status.Code.UNAVAILABLE, ErrorReason.ERROR_REASON_COORDINATOR_LOADING, message, queue));
            case BUSY ->
                ServerProblems.retryable(
                        problem(Status.Code.RESOURCE_EXHAUSTED, ErrorReason.ERROR_REASON_OVERLOADED, message, queue));
            case MEMORY_EXHAUSTED ->
                problem(Status.Code.RESOURCE_EXHAUSTED, ErrorReason.ERROR_REASON_OVERLOADED, message, queue);
            case INVALID_REQUEST ->
                problem(Status.Code.INVALID_ARGUMENT, ErrorReason.ERROR_REASON_INVALID_REQUEST, message, queue);
            case QUEUE_NOT_FOUND -> unknown(queue);
            case QUEUE_EXISTS ->
                problem(Status.Code.ALREADY_EXISTS, ErrorReason.ERROR_REASON_QUEUE_EXISTS, message, queue);
            case STALE_RECEIPT -> staleReceipt(queue);
            case RECEIPT_PENDING -> pendingReceipt(queue);
            case TRANSACTION_ENDED -> ServerProblems.transactionNotOpen();
        };
    }

    public static Problem exists(String queue) {
        return of(new QueueReply.Refused(QueueError.QUEUE_EXISTS, "queue '%s' already exists".formatted(queue)), queue);
    }

    public static Problem unknown(String queue) {
        return problem(
                Status.Code.NOT_FOUND,
                ErrorReason.ERROR_REASON_UNKNOWN_QUEUE,
                "there is no queue '" + ServerProblems.shortened(queue) + "'",
                queue);
    }

    public static Problem invalidName(String queue, String why) {
        return problem(Status.Code.INVALID_ARGUMENT, ErrorReason.ERROR_REASON_INVALID_QUEUE, why, queue);
    }

    public static Problem staleReceipt(String queue) {
        return problem(
                Status.Code.ABORTED,
                ErrorReason.ERROR_REASON_STALE_RECEIPT,
                "the receipt is stale: its job was settled, leased again or dropped",
                queue);
    }

    public static Problem pendingReceipt(String queue) {
        return ServerProblems.retryable(problem(
                Status.Code.FAILED_PRECONDITION,
                ErrorReason.ERROR_REASON_TRANSACTION_IN_PROGRESS,
                "an open transaction holds the job: try again when it has ended",
                queue));
    }

    public static Problem invalidReceipt(String queue) {
        return problem(
                Status.Code.INVALID_ARGUMENT,
                ErrorReason.ERROR_REASON_INVALID_RECEIPT,
                "the receipt is damaged, or belongs to another queue",
                queue);
    }

    static Problem restoring() {
        return Problems.problem(
                Status.Code.UNAVAILABLE,
                ErrorReason.ERROR_REASON_NO_LEADER,
                "its restore has not ended; repeat the restore if it was interrupted");
    }

    private static Problem problem(Status.Code code, ErrorReason reason, String message, String queue) {
        return Problems.problem(code, reason, message, Map.of("queue", ServerProblems.shortened(queue)));
    }
}
