package io.weirlog.server.http;

import io.weirlog.server.request.ClientIdentity;
import io.weirlog.v1.Problem;
import java.util.Optional;

/// Authorizes HTTP requests that no gRPC service answers. The services authorize the others.
@FunctionalInterface
public interface HttpAuthorizer {
    /// @param authorization that the request has
    /// @return why the client may not; empty if it may
    Optional<Problem> refusal(ClientIdentity client, Optional<String> authorization);
}
