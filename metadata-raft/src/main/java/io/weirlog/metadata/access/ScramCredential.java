package io.weirlog.metadata.access;

/// The SCRAM values with which a broker verifies a password, derived by the party that set it. They do not reveal the
/// password, but allow offline guessing, so the metadata must be kept secret.
public record ScramCredential(SecretBytes salt, int iterations, SecretBytes storedKey, SecretBytes serverKey) {}
