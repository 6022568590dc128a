package io.weirlog.server.http;

import io.weirlog.server.request.ClientIdentity;
import io.weirlog.v1.Problem;
import java.util.Optional;

/// Says who may have an answer that comes from no service: services judge by themselves.
@FunctionalInterface
public interface HttpAuthorizer {
    /// @param authorization that the request has
    /// @return why the client may not; empty if it may
    Optional<Problem> refusal(ClientIdentity client, Optional<String> authorization);
}
