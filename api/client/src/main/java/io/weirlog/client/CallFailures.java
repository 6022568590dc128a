package io.weirlog.client;

import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.weirlog.tls.TlsContext;
import io.weirlog.v1.AppendOutcome;
import io.weirlog.v1.ErrorReason;
import io.weirlog.v1.Problem;
import io.weirlog.v1.QueueServiceGrpc;
import io.weirlog.v1.TransactionServiceGrpc;
import io.weirlog.wire.Problems;
import java.net.ConnectException;
import java.net.NoRouteToHostException;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.stream.Stream;

/// Interprets the failures of unary calls.
final class CallFailures {
    private CallFailures() {}

    static WeirlogException of(
            MethodDescriptor<?, ?> method, Address address, Duration timeout, StatusRuntimeException e) {
        return switch (e.getStatus().getCode()) {
            case DEADLINE_EXCEEDED ->
                WeirlogException.of(
                        method.getBareMethodName() + ": " + address + " gave no answer within " + timeout.toMillis()
                                + " ms",
                        e);
            case UNAVAILABLE ->
                WeirlogException.of(
                        WeirlogException.tlsFailure(e).isPresent()
                                        || BrokerVerdict.of(e).isPresent()
                                        || SiteGuard.hasRefused(e)
                                ? address.toString()
                                : "cannot reach " + address + ": " + likelyCause(e),
                        e);
            default -> WeirlogException.of(method.getBareMethodName() + " at " + address, e);
        };
    }

    /// Returns whether the call writes or commits records, so that its failure needs an outcome.
    static boolean writesRecords(MethodDescriptor<?, ?> method) {
        return method.equals(QueueServiceGrpc.getPutMethod())
                || method.equals(TransactionServiceGrpc.getWriteMethod())
                || method.equals(TransactionServiceGrpc.getEndTransactionMethod());
    }

    /// Returns whether the broker has waited in vain for others, so it may be cut off from them. For a write it reports
    /// that as `UNAVAILABLE`, and not as `DEADLINE_EXCEEDED`.
    static boolean isTimedOutWrite(MethodDescriptor<?, ?> method, Problem problem) {
        return writesRecords(method) && problem.getReason() == ErrorReason.ERROR_REASON_TIMED_OUT;
    }

    /// Returns the outcome of one attempt to write.
    static AppendOutcome outcome(Problem problem, Throwable failure) {
        var isRefusal = switch (Status.fromCodeValue(problem.getCode()).getCode()) {
            case UNAVAILABLE -> neverConnected(failure);
            case DEADLINE_EXCEEDED, CANCELLED, INTERNAL, UNKNOWN, DATA_LOSS -> false;
            // Another attempt at the same Write may have committed, such as one that the broker itself has made.
            case ABORTED -> problem.getReason() != ErrorReason.ERROR_REASON_TRANSACTION_ABORTED;
            default -> true;
        };
        return Problems.outcome(problem)
                .orElse(isRefusal ? AppendOutcome.APPEND_OUTCOME_NOT_APPENDED : AppendOutcome.APPEND_OUTCOME_UNKNOWN);
    }

    /// Returns whether a broker may have executed the request without responding.
    static boolean mayHaveArrived(Problem problem, Throwable failure) {
        return UnaryCalls.isSilence(problem) || (RetryPolicy.isConnectionLoss(problem) && !neverConnected(failure));
    }

    /// Returns whether the attempt's failure may say nothing about the address. Another thread may have discarded its
    /// channel, which gRPC reports only as text. A verdict comes from a broker that the client reaches.
    static boolean isLocal(Throwable failure) {
        return TlsContext.needsJdk(failure)
                || BrokerVerdict.of(failure).isPresent()
                || SiteGuard.hasMoved(failure)
                || "Channel shutdown invoked"
                        .equals(Status.fromThrowable(failure).getDescription());
    }

    /// A discarded channel proves nothing: calls in flight get the same status if their connection breaks afterwards.
    private static boolean neverConnected(Throwable failure) {
        return TlsContext.needsJdk(failure)
                || Stream.iterate(failure, cause -> cause != null, Throwable::getCause)
                        .anyMatch(cause -> cause instanceof ConnectException
                                || cause instanceof NoRouteToHostException
                                || cause instanceof UnknownHostException);
    }

    /// Returns a hint for the error message. A Kafka port closes the connection silently, just like a crashing broker.
    private static String likelyCause(Throwable failure) {
        return neverConnected(failure)
                ? "is a broker running there?"
                : "its broker has stopped, or this is kafka.port (use client.port, by default 7171)";
    }
}
