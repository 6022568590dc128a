package io.weirlog.server.grpc.auth;

import io.weirlog.metadata.access.AccessImage;
import io.weirlog.metadata.access.SecretBytes;
import io.weirlog.server.request.RequestOrigin;
import io.weirlog.server.security.Authenticator.Login;
import java.util.Optional;

/// The result of authenticating a call.
///
/// @param shown the credentials of the call; empty if its connection identifies the client
/// @param login what those credentials have proved
/// @param basis the state before the login, if known. The login needs no second check while that state lasts.
record Authentication(RequestOrigin origin, Optional<Credentials> shown, Optional<Login> login, Optional<Basis> basis) {
    /// Everything but the time that can end a login.
    record Basis(AccessImage access, Optional<SecretBytes> adminToken) {}

    Authentication(RequestOrigin origin, Optional<Credentials> shown, Optional<Login> login) {
        this(origin, shown, login, Optional.empty());
    }

    Authentication basedOn(Basis before) {
        return new Authentication(origin, shown, login, Optional.of(before));
    }
}
