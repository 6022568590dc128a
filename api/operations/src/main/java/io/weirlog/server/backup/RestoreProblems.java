package io.weirlog.server.backup;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.weirlog.common.Futures;
import io.weirlog.log.storage.NoRoomException;
import io.weirlog.log.store.StoreException;
import io.weirlog.metadata.MetadataUnavailableException;
import io.weirlog.server.ServerProblems;
import io.weirlog.server.request.ProblemException;
import io.weirlog.v1.ErrorReason;
import io.weirlog.v1.Problem;
import io.weirlog.wire.Problems;
import java.io.IOException;

/// Converts the failures of the store, the metadata and other services.
public final class RestoreProblems {
    private RestoreProblems() {}

    public static ProblemException refused(String message) {
        return new ProblemException(
                Problems.problem(Status.Code.FAILED_PRECONDITION, ErrorReason.ERROR_REASON_INVALID_REQUEST, message));
    }

    public static Problem of(Throwable failure) {
        return switch (Futures.cause(failure)) {
            case ProblemException e -> e.problem();
            case StatusRuntimeException e -> Problems.fromThrowable(e);
            case MetadataUnavailableException e ->
                ServerProblems.unavailable(
                        ErrorReason.ERROR_REASON_METADATA_UNAVAILABLE,
                        "the controllers did not answer: " + e.getMessage());
            case StoreException e
            when e.kind() == StoreException.Kind.RETRIABLE ->
                ServerProblems.unavailable(
                        ErrorReason.ERROR_REASON_STORAGE_FAILED, "the store failed: " + e.getMessage());
            case StoreException e
            when e.kind() == StoreException.Kind.REFUSED ->
                refused("the store failed: " + e.getMessage()).problem();
            case NoRoomException e -> ServerProblems.overloaded(e.limit());
            case IOException e -> ServerProblems.logCorrupt(String.valueOf(e.getMessage()));
            case Throwable e -> ServerProblems.unexpected("a request for a backup", e);
        };
    }

    public static boolean isTransient(Problem problem) {
        return problem.hasRetryDelay()
                || problem.getCode() == Status.Code.UNAVAILABLE.value()
                || problem.getCode() == Status.Code.DEADLINE_EXCEEDED.value()
                || problem.getReason() == ErrorReason.ERROR_REASON_NOT_LEADER;
    }
}
