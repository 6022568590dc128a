package io.weirlog.kafka.migrate;

import com.google.common.base.Throwables;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.common.KafkaException;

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
        // Kafka's clients wrap a failed login several times, in messages that name no reason.
        var reasons = new StringBuilder();
        for (var link : Throwables.getCausalChain(cause)) {
            var why = Optional.ofNullable(link.getMessage()).orElse("").strip().replaceAll("\\s+", " ");
            var name = link.getClass().getSimpleName();
            boolean isWrapper = link.getClass() == KafkaException.class
                    && link.getCause() != null
                    && (why.startsWith("Failed to c")
                            || why.startsWith(link.getCause().getClass().getName()));
            if (!isWrapper && reasons.indexOf(why.isEmpty() ? name : why) < 0) {
                reasons.append(": ").append(why.isEmpty() ? name : why + " (" + name + ")");
            }
        }
        return new SourceException("Kafka: " + what + reasons, cause);
    }

    @Override
    public String getMessage() {
        return String.valueOf(super.getMessage());
    }
}
