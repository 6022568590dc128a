package io.weirlog.server.security;

import io.weirlog.server.config.OidcConfig;
import java.io.IOException;
import java.nio.file.Path;
import java.security.Key;
import java.time.Clock;
import java.util.List;
import java.util.Optional;
import org.jose4j.jwk.JsonWebKey;
import org.jose4j.jwk.JsonWebKeySet;
import org.jose4j.jws.JsonWebSignature;
import org.jose4j.keys.resolvers.JwksVerificationKeyResolver;
import org.jose4j.lang.JoseException;

/// The keys by which an issuer's tokens are checked (JWKS, RFC 7517). Thread-safe.
interface IssuerKeys {
    /// Returns the key that the token's header names; empty if the issuer has no such key. May wait for the issuer.
    ///
    /// @throws LoginRefused as `OVERLOADED` if the key set cannot be had, because the token may be good
    Optional<Key> find(JsonWebSignature token) throws LoginRefused;

    /// Reads and fetches nothing yet, so a node's start does not depend on a provider.
    static IssuerKeys of(OidcConfig config, Clock clock) {
        var file = config.keys().location().filter(location -> !location.startsWith("https:"));
        return file.isPresent()
                ? new KeySetFile(Path.of(file.get()), config.keyPrefix() + "keys")
                : new KeySetCache(config.issuer(), new ProviderClient(config, ProviderClient.TIMEOUT)::keys, clock);
    }

    /// @param source the text's origin, for the error message
    static List<JsonWebKey> parse(String json, Object source) throws IOException {
        try {
            return new JsonWebKeySet(json).getJsonWebKeys();
        } catch (JoseException | RuntimeException e) { // A member of the wrong type causes a RuntimeException.
            throw new IOException(source + " does not hold a key set (JWKS)", e);
        }
    }

    static Optional<Key> select(List<JsonWebKey> keys, JsonWebSignature token) {
        try {
            return Optional.of(new JwksVerificationKeyResolver(keys).resolveKey(token, List.of()));
        } catch (JoseException | RuntimeException _) { // A header of the wrong type causes a RuntimeException.
            return Optional.empty();
        }
    }

    static LoginRefused unavailable() {
        return new LoginRefused(
                LoginRefused.Cause.OVERLOADED,
                "the broker cannot get the keys of the token's issuer: try again, or see the broker's log");
    }
}
