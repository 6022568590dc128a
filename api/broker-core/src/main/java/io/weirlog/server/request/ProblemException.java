package io.weirlog.server.request;

import io.weirlog.server.ServerProblems;
import io.weirlog.v1.Problem;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/// Ends a call with a problem for its client. The problem is this broker's refusal, another broker's, or the silence
/// of another broker.
public final class ProblemException extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final transient Problem problem;

    public ProblemException(Problem problem) {
        // A refusal is no fault of the broker, so nobody reads its stack trace.
        super(problem.getMessage(), null, false, false);
        this.problem = problem;
    }

    public static ProblemException invalid(String message) {
        return new ProblemException(ServerProblems.invalidRequest(message));
    }

    public static <T> CompletableFuture<T> failed(Problem problem) {
        return CompletableFuture.failedFuture(new ProblemException(problem));
    }

    public static void throwIfPresent(Optional<Problem> problem) {
        if (problem.isPresent()) {
            throw new ProblemException(problem.get());
        }
    }

    public Problem problem() {
        return problem;
    }
}
