package io.weirlog.server.grpc.auth;

import io.grpc.Attributes;
import io.grpc.ServerCall;
import io.grpc.ServerTransportFilter;
import io.weirlog.metadata.access.AccessImage;
import io.weirlog.metadata.access.SecretBytes;
import io.weirlog.server.request.ClientIdentity;
import io.weirlog.server.request.LoginMethod;
import io.weirlog.server.security.Authenticator.Login;
import io.weirlog.server.security.BrokerAuthenticator;
import io.weirlog.server.security.LoginRefused;
import java.lang.ref.WeakReference;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Remembers the user of a connection's certificate, and the login of its last credentials, so that its calls need no
/// hash, signature or rule. Any change of the access metadata or the admin token discards the login, so the next call
/// notices a revocation. Thread-safe.
final class ConnectionIdentity {
    private static final Attributes.Key<ConnectionIdentity> KEY = Attributes.Key.create("weirlog-identity");
    /// The authenticator sees the credentials again after this time. Its own caches evict by last use.
    private static final long TRUSTED_MILLIS = 1_000;
    /// Bounds the memory of a connection. Longer credentials are checked for each call.
    private static final int HEADER_BYTES_MAX = 2 * 1024;

    private final BrokerAuthenticator authenticator;
    private volatile ClientIdentity.@Nullable Principal certified;
    private volatile @Nullable Remembered remembered;

    /// @param access is weak, or each idle connection could keep another image
    private record Remembered(
            SecretBytes header,
            WeakReference<AccessImage> access,
            Optional<SecretBytes> adminToken,
            long checkedMillis,
            Login login) {
        boolean holdsAt(Instant now) {
            return Math.abs(now.toEpochMilli() - checkedMillis) < TRUSTED_MILLIS
                    && login.expiresAt().map(now::isBefore).orElse(true);
        }
    }

    /// Maps a certificate to its user, by rules that do not change while the node runs.
    @FunctionalInterface
    interface Rules<E extends Exception> {
        ClientIdentity apply(ClientIdentity client) throws E;
    }

    ConnectionIdentity(BrokerAuthenticator authenticator) {
        this.authenticator = authenticator;
    }

    static ServerTransportFilter filter(BrokerAuthenticator authenticator) {
        return new ServerTransportFilter() {
            @Override
            public Attributes transportReady(Attributes attributes) {
                return attributes.toBuilder()
                        .set(KEY, new ConnectionIdentity(authenticator))
                        .build();
            }
        };
    }

    /// A call within the process gets an empty instance, because its channel serves all clients of the other ports.
    static ConnectionIdentity of(ServerCall<?, ?> call, BrokerAuthenticator authenticator) {
        var own = call.getAttributes().get(KEY);
        return own == null ? new ConnectionIdentity(authenticator) : own;
    }

    /// Returns the client as the user of its certificate.
    <E extends Exception> ClientIdentity recognized(ClientIdentity client, Rules<E> rules) throws E {
        var principal = certified;
        if (principal == null) {
            principal = rules.apply(client).principal();
            certified = principal;
        }
        return principal instanceof ClientIdentity.Principal.User user ? client.provedToBe(user) : client;
    }

    /// See [Credentials#quickly].
    ///
    /// @param header the text from which `shown` was parsed
    Optional<Login> quickly(String header, Credentials shown) throws LoginRefused {
        var access = authenticator.users();
        var adminToken = authenticator.adminToken();
        var now = authenticator.now();
        var bytes = header.getBytes(StandardCharsets.UTF_8);
        var last = remembered;
        if (last != null
                && last.header().isEqualTo(bytes)
                && last.access().refersTo(access)
                && last.adminToken().equals(adminToken)
                && last.holdsAt(now)) {
            return Optional.of(last.login());
        }
        var login = Credentials.quickly(authenticator, shown);
        if (login.isPresent() && bytes.length <= HEADER_BYTES_MAX && !agesEarly(shown, login.get())) {
            remembered = new Remembered(
                    SecretBytes.of(bytes), new WeakReference<>(access), adminToken, now.toEpochMilli(), login.get());
        }
        return login;
    }

    /// Returns whether time can change the login before it expires. A new session may count as a password login for
    /// only a minute, and an OpenID token is checked again because its issuer may withdraw the key.
    private static boolean agesEarly(Credentials shown, Login login) {
        var user = login.user();
        return user.method() == LoginMethod.OPENID
                || (user.passwordKey().isPresent() && shown instanceof Credentials.Bearer);
    }
}
