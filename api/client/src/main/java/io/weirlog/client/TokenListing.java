package io.weirlog.client;

import java.time.Instant;

/// A token with which a program authenticates as a user.
///
/// @param id identifies the token for revocation; the secret cannot be derived from it
public record TokenListing(String id, String user, Instant expiresAt, String description) {}
