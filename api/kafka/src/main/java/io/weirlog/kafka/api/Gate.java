package io.weirlog.kafka.api;

import io.weirlog.kafka.auth.RequestAuthorizer;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.apache.kafka.common.protocol.ApiMessage;

/// Stands before the handler of an API, and lets through what a client has a right to.
///
/// @param <Q> the request's body
@FunctionalInterface
public interface Gate<Q extends ApiMessage> {
    /// @param serve has the request answered, or what is left of it
    /// @throws org.apache.kafka.common.errors.ApiException if nothing of the request may be done
    CompletableFuture<Reply> pass(Q request, RequestAuthorizer asker, Function<Q, CompletableFuture<Reply>> serve);
}
