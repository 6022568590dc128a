package io.weirlog.server.grpc.auth;

import io.grpc.Metadata;
import io.weirlog.server.security.Authenticator.Login;
import io.weirlog.server.security.BrokerAuthenticator;
import io.weirlog.server.security.LoginRefused;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Locale;
import java.util.Optional;

/// The credentials in a call's `authorization` header, as in HTTP (RFC 6750, RFC 7617).
sealed interface Credentials {
    Metadata.Key<String> HEADER = Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER);

    record Bearer(String token) implements Credentials {
        @Override
        public String toString() {
            return "Bearer";
        }
    }

    record Basic(String user, String password) implements Credentials {
        @Override
        public String toString() {
            return "Basic";
        }
    }

    /// Parses the header. Returns empty if it is absent.
    static Optional<Credentials> of(Optional<String> header) throws LoginRefused {
        if (header.isEmpty()) {
            return Optional.empty();
        }
        var text = header.get().strip();
        int space = text.indexOf(' ');
        var value = text.substring(space + 1).strip();
        return switch (text.substring(0, Math.max(0, space)).toLowerCase(Locale.ROOT)) {
            case "bearer" -> Optional.of(new Bearer(value));
            case "basic" -> Optional.of(basic(value));
            default -> throw new LoginRefused("'authorization' is neither 'Bearer TOKEN' nor 'Basic …'");
        };
    }

    private static Basic basic(String value) throws LoginRefused {
        try {
            var pair = new String(Base64.getDecoder().decode(value), StandardCharsets.UTF_8);
            int colon = pair.indexOf(':');
            if (colon > 0) {
                return new Basic(pair.substring(0, colon), pair.substring(colon + 1));
            }
        } catch (IllegalArgumentException e) {
            // The exception below reports the malformed header.
        }
        throw new LoginRefused("'authorization: Basic' is not followed by USER:PASSWORD in base64");
    }

    /// Returns the login if the check is cheap, as for a recently verified password. Returns empty if it may be slow.
    static Optional<Login> quickly(BrokerAuthenticator authenticator, Credentials shown) throws LoginRefused {
        return switch (shown) {
            case Bearer(var token) -> authenticator.knownToken(token);
            case Basic(var user, var password) -> authenticator.knownPassword(user, password.toCharArray());
        };
    }

    static Login login(BrokerAuthenticator authenticator, Credentials shown) throws LoginRefused {
        return switch (shown) {
            case Bearer(var token) -> authenticator.token(token);
            case Basic(var user, var password) -> authenticator.password(user, password.toCharArray());
        };
    }
}
