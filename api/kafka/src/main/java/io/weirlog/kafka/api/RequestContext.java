package io.weirlog.kafka.api;

import io.weirlog.kafka.auth.LoginSession;
import io.weirlog.kafka.auth.RequestAuthorizer;
import io.weirlog.server.request.ClientIdentity;
import io.weirlog.server.security.Authorizer;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/// The client, the connection and the state of one request.
///
/// @param version of the API, as the client chose it: the response must not have newer fields
/// @param client the principal, address and client id
/// @param frame the request's bytes; a handler that needs them beyond its response retains the frame
/// @param hurry completes when a waiting handler should respond with what it has: another request waits behind this
///     one ([FetchPacing#hurries]), the client has left, or the node is stopping
/// @param end completes only in the latter two cases: for handlers that have no partial response
public record RequestContext(
        short version,
        ClientIdentity client,
        Frame frame,
        Connection connection,
        CompletableFuture<Void> hurry,
        CompletableFuture<Void> end) {
    /// The largest request that a network thread serves itself: a fetch of about a hundred partitions. A larger one
    /// would delay the thread's other connections.
    public static final int SHORT_BYTES_MAX = 4 << 10;

    /// The state that the requests of one connection share.
    ///
    /// @param thread the connection's own: responding there saves a thread switch, but nothing may block
    /// @param closed completes when the connection has ended
    public record Connection(
            Executor thread,
            LoginSession login,
            Authorizer authorizer,
            CompletableFuture<Closed> closed,
            FetchPacing pacing) {}

    /// Why a connection has ended.
    public enum Closed {
        /// The node is stopping.
        DRAINED,
        /// The client has gone, or was disconnected.
        DISCONNECTED
    }

    public RequestAuthorizer authorizer() {
        return new RequestAuthorizer(connection.authorizer(), client);
    }

    /// Returns the executor for a response that is about as large as its request: the connection's thread, which
    /// has to send it anyway, or `otherwise` if the request is long.
    public Executor responder(Executor otherwise) {
        return frame.length() <= SHORT_BYTES_MAX ? connection.thread() : otherwise;
    }

    /// Ends all waiting, because the connection closes.
    public void stop() {
        hurry.complete(null);
        end.complete(null);
    }
}
