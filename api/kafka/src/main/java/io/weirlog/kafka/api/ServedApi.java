package io.weirlog.kafka.api;

import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;

/// A row of `ServedApis`.
///
/// @param announcedFrom the oldest version that clients are told of; older than `from` where some look for it though
///     they do not use it
/// @param from the oldest version that is answered
/// @param to the newest one
/// @param request the type of the body
/// @param course how the requests of one connection follow each other
public record ServedApi<Q extends ApiMessage>(
        ApiKeys key, int announcedFrom, int from, int to, Class<Q> request, ApiHandler<Q> handler, Course course) {

    public enum Course {
        /// It begins once all requests before it are answered, on a thread of its own: its handler may block.
        ONE_BY_ONE,
        /// The same, but a short request begins on the network's thread, which saves two hand-overs: its handler
        /// gives what may take long to another thread.
        ONE_BY_ONE_IN_PLACE,
        /// It begins while others like it are being answered, in their order and on the network's thread: its
        /// handler must not block.
        TOGETHER
    }

    /// An API whose requests are answered one by one.
    public static <Q extends ApiMessage> ServedApi<Q> of(
            ApiKeys key, int from, int to, Class<Q> request, ApiHandler<Q> handler) {
        return new ServedApi<>(key, from, from, to, request, handler, Course.ONE_BY_ONE);
    }

    public boolean serves(short version) {
        return version >= from && version <= to;
    }

    /// The same API with another handler.
    public ServedApi<Q> handledBy(ApiHandler<Q> other) {
        return new ServedApi<>(key, announcedFrom, from, to, request, other, course);
    }

    /// The handler's future for a body that was read for this API.
    public CompletableFuture<Reply> answer(ApiMessage body, RequestContext context) {
        return handler.answer(request.cast(body), context);
    }
}
