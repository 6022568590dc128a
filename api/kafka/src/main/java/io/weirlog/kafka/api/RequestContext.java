package io.weirlog.kafka.api;

import io.weirlog.kafka.auth.LoginSession;
import io.weirlog.server.request.ClientIdentity;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/// What is around a request.
///
/// @param version of the API, as the client chose it: an answer must not have fields that are newer
/// @param client for whom the broker works; several may call themselves by the same name
/// @param frame the request's bytes: whoever needs a part of them for longer than the answer takes retains it
/// @param connection that it came over
/// @param hurry completes when it is time for an answer, though there may be more to wait for: another request waits
///     behind this one, the connection has ended, or the node is about to stop
/// @param end completes only in the latter two cases: for handlers that have no partial answer
public record RequestContext(
        short version,
        ClientIdentity client,
        Frame frame,
        Connection connection,
        CompletableFuture<Void> hurry,
        CompletableFuture<Void> end) {

    /// What the requests of one connection share.
    ///
    /// @param thread the connection's own: who answers there wakes no other one, and must not block
    /// @param login who its client is
    public record Connection(Executor thread, LoginSession login) {}

    /// Ends all waiting, since the connection ends.
    public void stop() {
        hurry.complete(null);
        end.complete(null);
    }
}
