package io.weirlog.client;

import io.weirlog.v1.AppendOutcome;
import io.weirlog.v1.Problem;

/// Thrown when another instance has taken over this producer's id with a newer epoch. The fenced producer can no longer
/// send. Close it, and create a new one if the takeover was a mistake.
public final class ProducerFencedException extends WeirlogException {
    private static final long serialVersionUID = 1;

    ProducerFencedException(String message, Problem problem, AppendOutcome outcome) {
        super(message, problem, outcome, null);
    }
}
