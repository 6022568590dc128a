package io.weirlog.server.grpc.auth;

import io.weirlog.server.request.RequestOrigin;
import java.time.Instant;
import java.util.Optional;

/// How the client of a call was let in.
///
/// @param shown by which it has proved who it is, unless its connection does
/// @param expiresAt from when on that proves nothing any more
record Authentication(RequestOrigin origin, Optional<Credentials> shown, Optional<Instant> expiresAt) {}
