package io.weirlog.client;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.weirlog.v1.Problem;
import java.util.Optional;

/// The cluster's reason why the client has ended a call. The call fails like one whose connection has broken.
enum BrokerVerdict {
    FENCED("the cluster has fenced broker "),
    /// The broker is demoted or cut off. It still answers, and may lead partitions.
    SHUNNED("the cluster has demoted, or cannot reach, broker ");

    private static final String KEY = "broker_verdict";

    private final String words;

    BrokerVerdict(String words) {
        this.words = words;
    }

    private static final class Failure extends StatusRuntimeException {
        private static final long serialVersionUID = 1;

        private final BrokerVerdict verdict;

        Failure(BrokerVerdict verdict, int broker) {
            super(Status.UNAVAILABLE.withDescription(verdict.words + broker));
            this.verdict = verdict;
        }
    }

    Throwable failure(int broker) {
        return new Failure(this, broker);
    }

    /// Returns the verdict that has ended a call, if one has.
    static Optional<BrokerVerdict> of(Throwable failure) {
        return Status.fromThrowable(failure).getCause() instanceof Failure ended
                ? Optional.of(ended.verdict)
                : Optional.empty();
    }

    Problem.Builder mark(Problem.Builder problem) {
        return problem.putMetadata(KEY, name());
    }

    boolean caused(Problem problem) {
        return name().equals(problem.getMetadataOrDefault(KEY, ""));
    }
}
