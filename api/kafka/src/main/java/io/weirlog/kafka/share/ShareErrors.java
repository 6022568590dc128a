package io.weirlog.kafka.share;

import io.weirlog.common.Futures;
import io.weirlog.kafka.api.KafkaErrors;
import io.weirlog.server.request.ProblemException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.protocol.Errors;
/// Maps the failures of calls about queues to the errors that clients of share groups know.

final class ShareErrors {
    private ShareErrors() {}

    /// Maps a refusal to Kafka's error. Other exceptions are bugs, and are rethrown.
    static ApiException of(Throwable failure) {
        var cause = Futures.cause(failure);
        if (cause instanceof ApiException own) {
            return own;
        }
        if (!(cause instanceof ProblemException refusal)) {
            throw new CompletionException(cause);
        }
        var error = KafkaErrors.of(refusal.problem());
        // Of the transient errors, only this one is retried in all of these APIs, at the same broker and after a pause.
        return error instanceof RetriableException
                ? Errors.COORDINATOR_LOAD_IN_PROGRESS.exception(error.getMessage())
                : error;
    }

    /// Blocks until a call has ended. Each has a deadline of its own.
    static <T> T await(CompletableFuture<T> call) {
        try {
            return call.join();
        } catch (CompletionException e) {
            throw of(e);
        }
    }
}
