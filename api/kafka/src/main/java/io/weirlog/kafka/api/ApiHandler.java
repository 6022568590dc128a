package io.weirlog.kafka.api;

import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.protocol.ApiMessage;

/// Answers the requests of one API.
///
/// @param <Q> the request's body
@FunctionalInterface
public interface ApiHandler<Q extends ApiMessage> {
    /// Answers one request; it may block, unless its row in `ServedApis` says otherwise.
    ///
    /// An exception, thrown or in the future, becomes an error in the API's own form, for the whole request. An
    /// `ApiException` of Kafka's says which error; any other exception is a fault of the broker, and logged. The
    /// future may complete on any thread.
    CompletableFuture<Reply> answer(Q request, RequestContext context);
}
