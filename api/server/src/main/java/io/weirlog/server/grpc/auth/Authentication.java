package io.weirlog.server.grpc.auth;

import io.weirlog.server.request.RequestOrigin;
import java.time.Instant;
import java.util.Optional;

/// The result of authenticating a call.
///
/// @param shown the credentials of the call; empty if its connection identifies the client
/// @param expiresAt when the proof expires
record Authentication(RequestOrigin origin, Optional<Credentials> shown, Optional<Instant> expiresAt) {}
