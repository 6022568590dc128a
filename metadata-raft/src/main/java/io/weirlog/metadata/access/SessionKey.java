package io.weirlog.metadata.access;

/// The Ed25519 key pair that signs the session tokens of one password.
///
/// @param publicKey an X.509 SubjectPublicKeyInfo
/// @param wrappedPrivateKey encrypted with the password's ClientKey, which a broker knows only during a login
public record SessionKey(SecretBytes publicKey, SecretBytes wrappedPrivateKey) {}
