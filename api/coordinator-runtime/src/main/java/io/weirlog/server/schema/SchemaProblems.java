package io.weirlog.server.schema;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.weirlog.common.Futures;
import io.weirlog.coordinator.schemas.SchemaRefusal;
import io.weirlog.server.ServerProblems;
import io.weirlog.server.request.ProblemException;
import io.weirlog.v1.ErrorReason;
import io.weirlog.v1.Problem;
import io.weirlog.v1.SchemaError;
import io.weirlog.wire.Problems;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/// The errors of the registry, as `weirlog/v1/schemas.proto` describes them.
public final class SchemaProblems {
    private static final int NOT_FOUND_STATUS = 404;
    /// A message travels in HTTP/2's trailers, twice and escaped, and clients limit those to 8 KiB.
    private static final int MESSAGE_BYTES_MAX = 1_200;

    private SchemaProblems() {}

    public static Problem of(SchemaRefusal refusal) {
        var message = shortened(String.valueOf(refusal.getMessage()));
        if (refusal.error() == SchemaRefusal.Reason.HEAP_FULL) {
            return ServerProblems.retryable(Problems.problem(
                    Status.Code.RESOURCE_EXHAUSTED, ErrorReason.ERROR_REASON_OVERLOADED, message, Map.of()));
        }
        var error = SchemaError.valueOf("SCHEMA_ERROR_" + refusal.error().name());
        if (error.getNumber() / 100 == NOT_FOUND_STATUS) {
            return Problems.problem(
                    Status.Code.NOT_FOUND,
                    ErrorReason.ERROR_REASON_UNKNOWN_SCHEMA,
                    message,
                    Map.of("schema_error", error.name()));
        }
        var code = error.name().contains("INVALID") ? Status.Code.INVALID_ARGUMENT : Status.Code.FAILED_PRECONDITION;
        return Problems.problem(
                code, ErrorReason.ERROR_REASON_SCHEMA_REFUSED, message, Map.of("schema_error", error.name()));
    }

    private static String shortened(String message) {
        var bytes = ByteString.copyFromUtf8(message);
        return bytes.size() <= MESSAGE_BYTES_MAX
                ? message
                : bytes.substring(0, MESSAGE_BYTES_MAX).toStringUtf8() + "...";
    }

    /// Returns the registry's own error, whose number is Confluent's code. Other problems have none.
    public static Optional<SchemaError> error(Problem problem) {
        var name = problem.getMetadataOrDefault("schema_error", "");
        return Stream.of(SchemaError.values())
                .filter(error ->
                        error != SchemaError.UNRECOGNIZED && error.name().equals(name))
                .findFirst();
    }

    static boolean is(Throwable failure, SchemaError error) {
        return Futures.cause(failure) instanceof ProblemException refused
                && error(refused.problem()).equals(Optional.of(error));
    }

    /// Returns whether the registry itself has refused, so that the failure tells something about its content.
    public static boolean isOwn(Throwable failure) {
        return Futures.cause(failure) instanceof ProblemException refused
                && error(refused.problem()).isPresent();
    }

    public static Problem off() {
        return ServerProblems.unsupported("the schema registry is off on this broker: set schemas.port");
    }

    static Problem timedOut(String message) {
        return ServerProblems.unavailable(ErrorReason.ERROR_REASON_TIMED_OUT, message);
    }
}
