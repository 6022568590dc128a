package io.weirlog.client;

import io.weirlog.v1.AppendOutcome;
import io.weirlog.v1.Problem;

/// Thrown when no broker confirmed in time whether the transaction was committed, or when the answer was lost and the
/// cluster no longer knows it. Close the producer and create a new one. A group consumer used with
/// [TransactionalProducer#transform] resumes according to the actual outcome.
public final class TransactionInDoubtException extends WeirlogException {
    private static final long serialVersionUID = 1;

    TransactionInDoubtException(String message, Problem problem, Throwable cause) {
        super(message, problem, AppendOutcome.APPEND_OUTCOME_UNKNOWN, cause);
    }
}
