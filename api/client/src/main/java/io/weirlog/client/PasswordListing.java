package io.weirlog.client;

import java.time.Instant;
import java.util.Optional;

/// A user's password for one mechanism. Mechanisms with different times may have different passwords.
///
/// @param mechanism such as `SCRAM-SHA-256`
/// @param setAt empty if a version before 0.4.0 has stored the password
public record PasswordListing(String user, String mechanism, Optional<Instant> setAt) {}
