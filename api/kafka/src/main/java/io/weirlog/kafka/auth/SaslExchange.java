package io.weirlog.kafka.auth;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.hash.Hashing;
import com.google.protobuf.ByteString;
import io.weirlog.metadata.access.AccessImage;
import io.weirlog.metadata.access.AccessToken;
import io.weirlog.metadata.access.UserCredentials;
import io.weirlog.server.request.ClientIdentity.Principal;
import io.weirlog.server.request.LoginMethod;
import io.weirlog.server.security.Authenticator;
import io.weirlog.server.security.Authenticator.Login;
import io.weirlog.server.security.LoginRefused;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Function;

/// One login in progress. It takes the client's messages and returns the broker's.
@FunctionalInterface
public interface SaslExchange {
    /// @param message the client's message, not yet validated
    /// @throws MalformedLoginException if the message is not valid for the mechanism
    Step answer(byte[] message) throws LoginRefused;

    /// Returns whether a client that sends bare messages expects an answer to its last one.
    default boolean answersLastMessage() {
        return true;
    }

    /// @param message the reply to the client
    /// @param proof present once the client is authenticated
    record Step(ByteString message, Optional<Proof> proof) {}

    /// A successful login, with the means to check that its credential is still valid.
    ///
    /// @param basis looks up the password or token in the metadata; the login stays valid while the result is
    ///     unchanged
    /// @param replaced reports whether a token from the node's own files, which is not in the metadata, has been
    ///     replaced
    record Proof(Login login, Function<AccessImage, Optional<?>> basis, BooleanSupplier replaced) {
        private Proof(Login login, Function<AccessImage, Optional<?>> basis) {
            this(login, basis, () -> false);
        }

        /// The admin token holds until its file changes.
        static Proof byFileToken(Login login, String token, Authenticator logins) {
            return new Proof(login, _ -> Optional.empty(), () -> {
                try {
                    logins.token(token);
                    return false;
                } catch (LoginRefused refused) {
                    return true;
                }
            });
        }

        static Proof byPassword(Login login) {
            return new Proof(login, access -> access.user(login.user().name()).map(UserCredentials::verifiers));
        }

        /// Ties the login to the token, or else to its user: session tokens and external ones are not stored.
        static Proof byToken(Login login, String token) {
            var id = AccessToken.idOf(sha256(token));
            return new Proof(asSession(login), access -> {
                var known = access.token(id);
                return known.isPresent()
                        ? known
                        : access.user(login.user().name()).map(UserCredentials::verifiers);
            });
        }

        /// Downgrades the login, because a session token proves the password only in its first minute.
        private static Login asSession(Login login) {
            return login.user().method() == LoginMethod.PASSWORD
                    ? new Login(new Principal.User(login.user().name(), LoginMethod.SESSION), login.expiresAt())
                    : login;
        }

        private static byte[] sha256(String text) {
            return Hashing.sha256().hashString(text, UTF_8).asBytes();
        }
    }

    static Step done(Proof proof) {
        return new Step(ByteString.EMPTY, Optional.of(proof));
    }

    static SaslExchange scram(Authenticator.ScramExchange exchange) {
        return message -> {
            var answer = exchange.answer(message);
            return new Step(ByteString.copyFrom(answer), exchange.done().map(Proof::byPassword));
        };
    }

    /// Thrown when a client's message violates its SASL mechanism.
    final class MalformedLoginException extends RuntimeException {
        private static final long serialVersionUID = 1;

        MalformedLoginException(String message) {
            super(message, null, false, false);
        }
    }
}
