package io.weirlog.metadata.access;

import java.time.Instant;
import java.util.Optional;

/// The SCRAM values with which a broker verifies a password, derived by the party that set it. They do not reveal the
/// password, but allow offline guessing, so the metadata must be kept secret.
///
/// @param setAt empty if the password was set below feature level 4
/// @param sessionKey empty until the first session at feature level 4
public record ScramCredential(
        SecretBytes salt,
        int iterations,
        SecretBytes storedKey,
        SecretBytes serverKey,
        Optional<Instant> setAt,
        Optional<SessionKey> sessionKey) {
    public ScramCredential(SecretBytes salt, int iterations, SecretBytes storedKey, SecretBytes serverKey) {
        this(salt, iterations, storedKey, serverKey, Optional.empty(), Optional.empty());
    }

    /// Returns only the values that identify the password. A login holds while they are unchanged.
    public ScramCredential verifier() {
        return new ScramCredential(salt, iterations, storedKey, serverKey);
    }

    public ScramCredential with(SessionKey key) {
        return new ScramCredential(salt, iterations, storedKey, serverKey, setAt, Optional.of(key));
    }
}
