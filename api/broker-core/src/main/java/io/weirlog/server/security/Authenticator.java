package io.weirlog.server.security;

import io.weirlog.metadata.access.AccessImage;
import io.weirlog.metadata.access.AccessToken;
import io.weirlog.metadata.access.ScramMechanism;
import io.weirlog.metadata.access.SecretBytes;
import io.weirlog.server.request.ClientIdentity;
import io.weirlog.server.request.ClientIdentity.Principal;
import io.weirlog.wire.ScramKeys;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/// Identifies clients. Thread-safe; each call does bounded work. It exists in every `auth.mode`, so clients can log in
/// before a cluster requires it.
public interface Authenticator {
    /// @param expiresAt after which the client has to log in again; empty: the login lasts as long as its connection
    /// @param unreadRoles present if its token may not have revealed all roles of the user
    record Login(Principal.User user, Optional<Instant> expiresAt, Optional<UnreadRoles> unreadRoles) {
        public Login(Principal.User user, Optional<Instant> expiresAt) {
            this(user, expiresAt, Optional.empty());
        }

        /// Returns whether the login must end because a role that it could not claim may deny it something.
        public boolean missesRoles(AccessImage access) {
            return unreadRoles.filter(unread -> unread.matterIn().test(access)).isPresent();
        }
    }

    /// The result of a SCRAM exchange.
    ///
    /// @param clientKey the key that the client has proved to know (RFC 5802 section 3). The metadata hold only its
    ///     hash.
    record ScramProof(String user, ScramMechanism mechanism, SecretBytes clientKey) {
        SecretBytes storedKey() {
            return SecretBytes.of(new ScramKeys(mechanism.keyBytes()).hash(clientKey.toByteArray()));
        }
    }

    /// One exchange by which a client proves to know a password (RFC 5802). Used by one thread at a time.
    interface ScramExchange {
        /// @param message the client's first or final message
        /// @return the answer to it
        byte[] answer(byte[] message) throws LoginRefused;

        /// Returns the client's proof, or empty until the final message has been answered.
        Optional<ScramProof> proof();

        default Optional<Login> done() {
            return proof().map(proof ->
                    new Login(Principal.User.byPassword(proof.user(), proof.storedKey()), Optional.empty()));
        }
    }

    ScramExchange scram(ScramMechanism mechanism);

    /// Checks a plaintext password. Use it only on connections that are safe from eavesdropping. It may take tens of
    /// milliseconds, and must not be called on a network thread.
    Login password(String user, char[] password) throws LoginRefused;

    /// @param bearer a token that Weirlog gave out, or a JWT of the configured issuer
    Login token(String bearer) throws LoginRefused;

    /// Notes that an open stream or connection still relies on this login.
    default void stillUses(Login login) {}

    /// Returns the stored tokens that are in use here and near their end, the first to end first.
    default List<AccessToken> dueTokens() {
        return List.of();
    }

    /// Validates the name of a user whom Weirlog has not authenticated by its own passwords or tokens.
    default void checkName(String user) throws LoginRefused {}

    /// Maps the client's certificate to a user by the rules of its listener, or else the node's.
    /// Returns other clients unchanged.
    ///
    /// @throws LoginRefused if no rule fits the certificate
    ClientIdentity recognize(ClientIdentity client) throws LoginRefused;

    /// As [#recognize], for `auth.mode=off`. A certificate that no rule gives another name keeps its subject.
    default ClientIdentity recognizeIfPossible(ClientIdentity client) {
        try {
            var user = recognize(client);
            return user.principalName().equals(client.principalName()) ? client : user;
        } catch (LoginRefused _) {
            return client;
        }
    }
}
