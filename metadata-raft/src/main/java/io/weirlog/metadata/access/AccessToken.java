package io.weirlog.metadata.access;

import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.HexFormat;

/// A bearer token that Weirlog has issued, which authenticates its holder as `user`. Its text encodes at least 32
/// random bytes and cannot be guessed, so an unsalted hash suffices.
///
/// @param sha256 the hash of the text
/// @param expiresAt in whole milliseconds
/// @param description the token's purpose; may be empty
/// @param selfIssued whether the user created the token, in which case a password change revokes it
/// @param lifetimeMillis the time from the token's creation to its end; 0 if it was not recorded
public record AccessToken(
        String user, SecretBytes sha256, Instant expiresAt, String description, boolean selfIssued, long lifetimeMillis)
        implements AccessEntry {
    public static final int HASH_BYTES = 32;

    private static final int ID_BYTES = 8;

    public static final int ID_CHARS = 2 * ID_BYTES;

    public AccessToken {
        expiresAt = expiresAt.truncatedTo(ChronoUnit.MILLIS);
    }

    public AccessToken(String user, SecretBytes sha256, Instant expiresAt, String description, boolean selfIssued) {
        this(user, sha256, expiresAt, description, selfIssued, 0);
    }

    /// A token that an administrator has created.
    public AccessToken(String user, SecretBytes sha256, Instant expiresAt, String description) {
        this(user, sha256, expiresAt, description, false);
    }

    public AccessToken createdAt(Instant now) {
        long millis = Math.max(1, now.until(expiresAt, ChronoUnit.MILLIS));
        return new AccessToken(user, sha256, expiresAt, description, selfIssued, millis);
    }

    /// Returns the id by which the token is looked up and revoked. It derives from the hash, so the token's text is
    /// enough to find it.
    public String id() {
        return idOf(sha256.toByteArray());
    }

    /// @param sha256 the hash of a token's text
    public static String idOf(byte[] sha256) {
        return HexFormat.of().formatHex(sha256, 0, Math.min(ID_BYTES, sha256.length));
    }
}
