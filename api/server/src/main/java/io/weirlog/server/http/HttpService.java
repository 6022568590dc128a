package io.weirlog.server.http;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/// Admits and answers HTTP requests.
interface HttpService {
    /// Decides on a request whose head has arrived, before its body is read. Does not block.
    ///
    /// @param head has no body yet
    CompletableFuture<Entry> enter(HttpCall head);

    sealed interface Entry {}

    /// @param takesBody whether the request's body is kept
    /// @param user the authenticated user; empty if the client is anonymous or no login was checked
    /// @param leave to be run when the request is over, however it ends
    record Room(boolean takesBody, Optional<String> user, Runnable leave) implements Entry {
        static final Room SMALL = small(Optional.empty());

        static Room small(Optional<String> user) {
            return new Room(false, user, () -> {});
        }
    }

    /// The request's body is discarded.
    record Refusal(HttpAnswer answer) implements Entry {
        Refusal(HttpRefusal refusal) {
            this(HttpAnswer.of(refusal));
        }
    }

    /// Answers a request that has got a [Room], on a thread of the request's own.
    ///
    /// @param user the user of that room
    HttpAnswer answer(HttpCall call, Optional<String> user);
}
