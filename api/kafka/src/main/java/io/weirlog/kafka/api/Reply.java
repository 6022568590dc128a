package io.weirlog.kafka.api;

import io.weirlog.common.Futures;
import io.weirlog.log.LogSlice;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.apache.kafka.common.protocol.ApiMessage;

/// The result of a handler: a response, or what happens in its place.
public sealed interface Reply {
    /// @param slices the log slices in the body ([SliceRecords]), which are closed even if the body is never sent
    record Body(ApiMessage message, List<LogSlice> slices) implements Reply {
        public Body(ApiMessage message) {
            this(message, List.of());
        }
    }

    /// A response after which the connection closes.
    record LastBody(ApiMessage message, String why) implements Reply {}

    /// No response: the client expects none.
    record None() implements Reply {}

    /// The connection closes. A client that expects no response learns of a failure only in this way.
    record Disconnect(String why) implements Reply {}

    static Reply of(ApiMessage message) {
        return new Body(message);
    }

    /// Wraps a response that is ready immediately.
    static CompletableFuture<Reply> now(ApiMessage message) {
        return CompletableFuture.completedFuture(of(message));
    }

    /// Builds the response once all its parts are complete.
    ///
    /// @param response gets the parts in their order, in a modifiable list
    static <T> CompletableFuture<Reply> whenAll(
            List<CompletableFuture<T>> parts, Function<List<T>, ApiMessage> response) {
        return Futures.all(parts).thenApply(all -> of(response.apply(new ArrayList<>(all))));
    }
}
