package io.weirlog.kafka.api;

import io.weirlog.log.LogSlice;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.apache.kafka.common.protocol.ApiMessage;

/// What a client hears of its request.
public sealed interface Reply {
    /// @param slices those in the body ([SliceRecords]): they are closed even if the body is never sent
    record Body(ApiMessage message, List<LogSlice> slices) implements Reply {
        public Body(ApiMessage message) {
            this(message, List.of());
        }
    }

    /// The last thing: the connection ends behind it.
    record Farewell(ApiMessage message, String why) implements Reply {}

    /// Nothing: the client said that it expects no answer.
    record Silence() implements Reply {}

    /// Nothing more: the connection ends. Who expects no answer learns only by that, that something failed.
    record End(String why) implements Reply {}

    /// Changes what the client is told, if it is told anything.
    ///
    /// @param answer the type of the message
    default <A extends ApiMessage> Reply changed(Class<A> answer, Consumer<A> change) {
        if (this instanceof Body body) {
            change.accept(answer.cast(body.message()));
        }
        return this;
    }

    static Reply of(ApiMessage message) {
        return new Body(message);
    }

    /// For an answer that is there at once.
    static CompletableFuture<Reply> now(ApiMessage message) {
        return CompletableFuture.completedFuture(of(message));
    }
}
