package io.weirlog.client;

import java.time.Instant;
import java.util.Optional;

/// A user's password for one mechanism. Mechanisms with different times may have different passwords.
///
/// @param mechanism such as `SCRAM-SHA-256`
/// @param setAt empty if the password was set below feature level 4
public record PasswordListing(String user, String mechanism, Optional<Instant> setAt) {}
