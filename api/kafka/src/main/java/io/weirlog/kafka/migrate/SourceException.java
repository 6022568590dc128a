package io.weirlog.kafka.migrate;

import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;

/// Thrown when an operation on the source Kafka cluster fails. The message names the operation and the cause.
public final class SourceException extends RuntimeException {
    private static final long serialVersionUID = 1;

    SourceException(String message) {
        super(message);
    }

    private SourceException(String message, Throwable cause) {
        super(message, cause);
    }

    static SourceException of(String what, Throwable failure) {
        var cause = (failure instanceof ExecutionException || failure instanceof CompletionException)
                        && failure.getCause() != null
                ? failure.getCause()
                : failure;
        var why = Optional.ofNullable(cause.getMessage()).orElse("");
        var name = cause.getClass().getSimpleName();
        return new SourceException("Kafka: " + what + ": " + (why.isBlank() ? name : why + " (" + name + ")"), cause);
    }

    @Override
    public String getMessage() {
        return String.valueOf(super.getMessage());
    }
}
