package io.weirlog.kafka.auth;

import io.weirlog.kafka.auth.SaslExchange.MalformedLoginException;
import io.weirlog.kafka.auth.SaslExchange.Proof;
import io.weirlog.metadata.access.AccessImage;
import io.weirlog.replication.execution.ReplicationClock;
import io.weirlog.server.config.AuthMode;
import io.weirlog.server.request.ClientIdentity;
import io.weirlog.server.request.ClientIdentity.Principal;
import io.weirlog.server.security.Authenticator;
import io.weirlog.server.security.Authorizer;
import io.weirlog.server.security.LoginRefused;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import javax.net.ssl.SSLSession;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.protocol.ApiKeys;

/// The login state of one connection.
///
/// ```
/// idle --handshake--> exchanging --proof--> idle, known --handshake (KIP-368)--> exchanging …
/// ```
///
/// Only the connection's thread reads the identity. The thread of a login sets it, and no other request is served
/// meanwhile.
public final class LoginSession {
    /// The time allowed for a login. It can be short, because clients log in as soon as they connect.
    private static final long LOGIN_NANOS_MAX = TimeUnit.SECONDS.toNanos(30);

    /// The APIs that need no login.
    public static final Set<ApiKeys> BEFORE_LOGIN =
            Set.of(ApiKeys.API_VERSIONS, ApiKeys.SASL_HANDSHAKE, ApiKeys.SASL_AUTHENTICATE);

    private final Dependencies dependencies;
    private final boolean tls;
    private final long beganNanos;
    private ClientIdentity client;
    /// Why the client's certificate stands for no user. Reported only if the client does not log in otherwise.
    private Optional<LoginRefused> certificateRefusal = Optional.empty();

    private volatile Runnable onLogin = () -> {};

    private volatile State state = new State.Idle();
    /// The current SASL login. Each login or revalidation replaces it.
    private final AtomicReference<Optional<Known>> known = new AtomicReference<>(Optional.empty());

    /// The means and the mode of authentication at a port.
    ///
    /// @param access supplies this broker's latest access metadata
    public record Dependencies(
            Authenticator logins,
            LoginPolicy policy,
            AuthMode mode,
            Supplier<AccessImage> access,
            ReplicationClock clock) {}

    /// The kind of message that the client sends next.
    public sealed interface State {
        /// The client sends ordinary requests, most of which may need a login first.
        record Idle() implements State {}

        /// The client sends the messages of a SASL mechanism.
        ///
        /// @param bare whether they come without the header of a request, as behind version 0 of the handshake
        /// @param access the access metadata at the start of the exchange, so that a concurrent password change
        ///     is detected
        record Exchanging(SaslExchange exchange, boolean bare, AccessImage access) implements State {}
    }

    /// @param expiresNanos empty if the login lasts as long as the connection
    /// @param access the access metadata against which the login was last validated
    private record Known(Proof proof, Optional<Long> expiresNanos, AccessImage access) {
        Principal.User user() {
            return proof.login().user();
        }
    }

    /// @param client the connection's identity before any login
    public LoginSession(Dependencies dependencies, boolean tls, ClientIdentity client) {
        this.dependencies = dependencies;
        this.tls = tls;
        this.client = client;
        this.beganNanos = dependencies.clock().nanoTime();
    }

    /// Sets the action to run at each login. It may run on any thread.
    public void onLogin(Runnable action) {
        onLogin = action;
    }

    public ClientIdentity client() {
        return client;
    }

    /// Returns the client's current identity.
    ///
    /// @param clientId the client id in the request header
    public ClientIdentity client(String clientId) {
        var login = known.get();
        if (login.isPresent() && !client.principal().equals(login.get().user())) {
            client = client.provedToBe(login.get().user());
        }
        client = client.named(clientId);
        return client;
    }

    /// Identifies the client by its certificate after the TLS handshake. If the certificate maps to no user, the client
    /// can still log in with SASL.
    ///
    /// @param authorizer records the login
    public void secured(SSLSession session, Authorizer authorizer) {
        if (!dependencies.policy().acceptsCertificates()) {
            return;
        }
        var proved = client.provedBy(session);
        if (dependencies.mode() == AuthMode.OFF) {
            client = dependencies.logins().recognizeIfPossible(proved);
            return;
        }
        try {
            client = dependencies.logins().recognize(proved);
            authorizer.loggedIn(client);
            if (!isAnonymous()) {
                onLogin.run();
            }
        } catch (LoginRefused refused) {
            certificateRefusal = Optional.of(refused);
            client = proved.unproved();
        }
    }

    /// @param authorizer records a missing login, and a refused certificate
    /// @throws InvalidRequestException if the client has to log in before it asks for this
    public void admit(ApiKeys api, Authorizer authorizer) {
        if (dependencies.mode() != AuthMode.ON || BEFORE_LOGIN.contains(api)) {
            return;
        }
        if (isAnonymous()) {
            authorizer.missingLogin(client, AuthMode.ON);
            certificateRefusal.ifPresent(refused -> authorizer.refused(client, refused));
            var why = certificateRefusal
                    .map(refused -> String.valueOf(refused.getMessage()))
                    .orElseGet(dependencies.policy()::requirement);
            throw new InvalidRequestException("it asks for " + api.name + " and has not logged in: " + why);
        }
        checkStillHolds();
    }

    /// Revalidates the login for a request that has waited since its admission. May be called on any thread.
    ///
    /// @return why the login is no longer valid; empty if it still is
    public Optional<String> lapse() {
        if (dependencies.mode() != AuthMode.ON) {
            return Optional.empty();
        }
        try {
            checkStillHolds();
            return Optional.empty();
        } catch (InvalidRequestException e) {
            return Optional.of(String.valueOf(e.getMessage()));
        }
    }

    private void checkStillHolds() {
        var before = known.get();
        if (before.isEmpty()) {
            return; // A certificate login stays valid for the life of the connection.
        }
        var login = before.get();
        if (login.expiresNanos()
                .filter(end -> dependencies.clock().nanoTime() - end >= 0)
                .isPresent()) {
            throw new InvalidRequestException("its login has expired, and it has not logged in again");
        }
        if (login.proof().replaced().getAsBoolean()) {
            throw new InvalidRequestException("its token was replaced");
        }
        dependencies.logins().stillUses(login.proof().login());
        var access = dependencies.access().get();
        if (access == login.access()) {
            return; // The access metadata is unchanged, which is the usual case.
        }
        if (login.proof().login().missesRoles(access)) {
            throw new InvalidRequestException("roles matter now that cannot be read from its token");
        }
        var basis = login.proof().basis();
        if (!basis.apply(access).equals(basis.apply(login.access()))) {
            throw new InvalidRequestException("its password was changed, or its token revoked");
        }
        known.compareAndSet(before, Optional.of(new Known(login.proof(), login.expiresNanos(), access)));
    }

    private boolean isAnonymous() {
        return known.get().isEmpty() && !(client.principal() instanceof Principal.User);
    }

    public boolean needsLogin() {
        return dependencies.mode() == AuthMode.ON && isAnonymous();
    }

    /// Whether the next message has no header.
    public boolean awaitsBareMessage() {
        return state instanceof State.Exchanging exchanging && exchanging.bare();
    }

    /// Whether the client should have logged in by now.
    public boolean isLate() {
        return needsLogin() && dependencies.clock().nanoTime() - beganNanos > LOGIN_NANOS_MAX;
    }

    public List<SaslMechanism> offered() {
        return dependencies.policy().offered(tls);
    }

    public void begin(SaslMechanism mechanism, boolean bare) {
        state = new State.Exchanging(
                mechanism.begin(dependencies.logins(), dependencies.policy()),
                bare,
                dependencies.access().get());
    }

    /// The login in progress.
    public Optional<State.Exchanging> inFlight() {
        return state instanceof State.Exchanging exchanging ? Optional.of(exchanging) : Optional.empty();
    }

    /// Records a successful login.
    ///
    /// @param inFlight the exchange that proved it
    /// @return the session lifetime in milliseconds; 0 if it lasts as long as the connection
    public long proved(State.Exchanging inFlight, Proof proof) {
        var login = proof.login();
        var name = login.user().name();
        if (known.get().filter(before -> !before.user().name().equals(name)).isPresent()) {
            throw new MalformedLoginException("a connection cannot log in again as another user");
        }
        var clock = dependencies.clock();
        var lifetimeMillis = login.expiresAt().map(end -> Math.max(1, end.toEpochMilli() - clock.wallMillis()));
        var expiresNanos = lifetimeMillis.map(millis -> clock.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millis));
        known.set(Optional.of(new Known(proof, expiresNanos, inFlight.access())));
        state = new State.Idle();
        onLogin.run();
        return lifetimeMillis.orElse(0L);
    }
}
