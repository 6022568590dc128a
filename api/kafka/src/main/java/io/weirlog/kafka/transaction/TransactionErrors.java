package io.weirlog.kafka.transaction;

import io.weirlog.common.Futures;
import io.weirlog.coordinator.transaction.TransactionError;
import java.util.concurrent.CompletionException;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.protocol.Errors;

/// Maps the refusals of transactions' coordinators to Kafka's errors. Clients act on the error code alone.
final class TransactionErrors {
    private TransactionErrors() {}

    /// The errors that a version of an API knows.
    ///
    /// @param hasFenced PRODUCER_FENCED: older clients know INVALID_PRODUCER_EPOCH only
    /// @param hasAbortable TRANSACTION_ABORTABLE: the client aborts, and goes on with the next transaction
    record KnownErrors(boolean hasFenced, boolean hasAbortable) {}

    static Errors of(TransactionError reason, KnownErrors known) {
        return switch (reason) { // No default: a new reason must not compile until it has an error code.
            case UNKNOWN_ID -> Errors.INVALID_PRODUCER_ID_MAPPING;
            case FENCED -> fenced(known);
            // Clients without `TRANSACTION_ABORTABLE` keep their epoch, which the abort has fenced.
            case ABORTED -> known.hasAbortable() ? Errors.TRANSACTION_ABORTABLE : fenced(known);
            case NOT_OPEN, ENDED_OTHERWISE -> Errors.INVALID_TXN_STATE;
            case ENDING, IN_PROGRESS -> Errors.CONCURRENT_TRANSACTIONS;
            case INVALID_TIMEOUT -> Errors.INVALID_TRANSACTION_TIMEOUT;
            case INVALID_ID, INVALID_REQUEST, OTHER_REQUEST -> Errors.INVALID_REQUEST;
            case UNKNOWN_PARTITION -> Errors.UNKNOWN_TOPIC_OR_PARTITION;
            case LIMIT_REACHED -> Errors.POLICY_VIOLATION;
            // Clients of all versions retry after this error.
            case NO_PRODUCER_ID, COORDINATOR_LOADING, BUSY, SHARE_FULL -> Errors.COORDINATOR_LOAD_IN_PROGRESS;
        };
    }

    static Errors fenced(KnownErrors known) {
        return known.hasFenced() ? Errors.PRODUCER_FENCED : Errors.INVALID_PRODUCER_EPOCH;
    }

    /// Returns the Kafka error for one item of a request. Other exceptions are bugs: they are rethrown and fail the
    /// whole request.
    static Errors of(Throwable failure) {
        var cause = Futures.cause(failure);
        if (cause instanceof ApiException expected) {
            return Errors.forException(expected);
        }
        throw new CompletionException(cause);
    }
}
