package io.weirlog.server.security;

import io.weirlog.metadata.access.AccessImage;
import io.weirlog.metadata.access.ScramMechanism;
import io.weirlog.metadata.access.UserCredentials;
import io.weirlog.server.request.ClientIdentity.Principal;
import io.weirlog.server.request.LoginMethod;
import io.weirlog.server.security.Authenticator.Login;
import io.weirlog.server.security.Authenticator.ScramProof;
import io.weirlog.wire.ScramKeys;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.Base64;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;

/// Tokens for the calls that follow a SCRAM exchange. Brokers store nothing of them, and each can check them with the
/// user's credentials in the metadata.
///
/// ```
/// "wls_" and in base64url: | expiry, in ms: 8 bytes | key size: 1 byte | proof: 32 or 64 bytes | user, as UTF-8 |
///
/// proof = ClientKey XOR HMAC(StoredKey, "session" | expiry | all stored keys of the user | user)
/// ```
/// The proof is built like the client's in SCRAM, and is valid if it yields a ClientKey whose hash is the StoredKey. So
/// a token cannot be made from the metadata alone, nor changed without them, and a new password ends it. A token
/// and the metadata together yield the ClientKey, as a recorded exchange and the metadata do (RFC 5802 section 9).
public final class SessionTokens {
    static final String PREFIX = "wls_";
    static final Duration LIFETIME = Duration.ofHours(12);
    /// A token younger than this counts as a password login, and so may change the user's credentials.
    static final Duration FRESH = Duration.ofMinutes(1);

    private static final byte[] PURPOSE = "session".getBytes(StandardCharsets.US_ASCII);
    private static final int HEADER_BYTES = Long.BYTES + 1;

    private final Supplier<AccessImage> access;
    private final Clock clock;

    public record Session(String token, Instant expiresAt) {}

    SessionTokens(Supplier<AccessImage> access, Clock clock) {
        this.access = access;
        this.clock = clock;
    }

    /// @param known the access metadata from before the exchange; if the password has changed since, no session starts
    public Session begin(ScramProof proof, AccessImage known) throws LoginRefused {
        var user = proof.user();
        var credentials = known.user(user).orElseThrow(BrokerAuthenticator::wrongPassword);
        if (!access.get().user(user).equals(Optional.of(credentials))
                || !credentials.credentials().containsKey(proof.mechanism())) {
            throw BrokerAuthenticator.wrongPassword();
        }
        long expiresMillis = clock.millis() + LIFETIME.toMillis();
        var name = user.getBytes(StandardCharsets.UTF_8);
        var masked = masked(proof.clientKey().toByteArray(), proof.mechanism(), expiresMillis, credentials);
        var token = ByteBuffer.allocate(HEADER_BYTES + masked.length + name.length)
                .putLong(expiresMillis)
                .put((byte) masked.length)
                .put(masked)
                .put(name);
        return new Session(
                PREFIX + Base64.getUrlEncoder().withoutPadding().encodeToString(token.array()),
                Instant.ofEpochMilli(expiresMillis));
    }

    Login check(String token) throws LoginRefused {
        var bytes = decoded(token.substring(PREFIX.length()));
        if (bytes.length <= HEADER_BYTES) {
            throw invalid();
        }
        var parts = ByteBuffer.wrap(bytes);
        long expiresMillis = parts.getLong();
        int keyBytes = parts.get();
        var mechanism = Arrays.stream(ScramMechanism.values())
                .filter(known -> known.keyBytes() == keyBytes && keyBytes < parts.remaining())
                .findFirst()
                .orElseThrow(SessionTokens::invalid);
        var proof = new byte[keyBytes];
        parts.get(proof);
        var user = StandardCharsets.UTF_8.decode(parts).toString();
        var credentials = access.get().user(user).orElseThrow(SessionTokens::invalid);
        var credential = credentials.credentials().get(mechanism);
        var expiresAt = Instant.ofEpochMilli(expiresMillis);
        // The issuing broker's clock may be ahead. A token from the far future must not last until then.
        var age = Duration.between(expiresAt.minus(LIFETIME), clock.instant()).abs();
        if (credential == null || age.compareTo(LIFETIME) >= 0) {
            throw invalid();
        }
        var clientKey = masked(proof, mechanism, expiresMillis, credentials);
        if (!credential.storedKey().isEqualTo(new ScramKeys(keyBytes).hash(clientKey))) {
            throw invalid();
        }
        var principal = age.compareTo(FRESH) < 0
                ? Principal.User.byPassword(user, credential.storedKey())
                : new Principal.User(user, LoginMethod.SESSION);
        return new Login(principal, Optional.of(expiresAt));
    }

    /// Turns a ClientKey into a proof, and a proof into its ClientKey.
    private static byte[] masked(byte[] key, ScramMechanism mechanism, long expiresMillis, UserCredentials user) {
        var signed = new ByteArrayOutputStream();
        signed.writeBytes(PURPOSE);
        signed.writeBytes(ByteBuffer.allocate(Long.BYTES).putLong(expiresMillis).array());
        user.credentials()
                .values()
                .forEach(credential -> signed.writeBytes(credential.storedKey().toByteArray()));
        signed.writeBytes(user.user().getBytes(StandardCharsets.UTF_8));
        var storedKey =
                Objects.requireNonNull(user.credentials().get(mechanism)).storedKey();
        var mask = new ScramKeys(mechanism.keyBytes()).hmac(storedKey.toByteArray(), signed.toByteArray());
        for (int i = 0; i < mask.length; i++) {
            mask[i] ^= key[i];
        }
        return mask;
    }

    private static byte[] decoded(String text) throws LoginRefused {
        try {
            return Base64.getUrlDecoder().decode(text);
        } catch (IllegalArgumentException e) {
            throw invalid();
        }
    }

    private static LoginRefused invalid() {
        return LoginRefused.expired("this login has ended: log in again");
    }
}
