package io.weirlog.server.grpc.auth;

import io.weirlog.metadata.access.AccessImage;
import io.weirlog.metadata.access.SecretBytes;
import io.weirlog.scheduler.Scheduler;
import io.weirlog.server.Timers;
import io.weirlog.server.grpc.AbortableCall;
import io.weirlog.server.security.AccessProblems;
import io.weirlog.server.security.AclAuthorizer;
import io.weirlog.server.security.Authenticator.Login;
import io.weirlog.server.security.BrokerAuthenticator;
import io.weirlog.server.security.LoginRefused;
import io.weirlog.v1.Problem;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.Supplier;

/// Tracks open streams, and ends one with a reason soon after its login expires or a right that it needs is withdrawn.
/// Thread-safe.
final class AuthorizedStreams implements AutoCloseable {
    private static final long LOOK_MILLIS = 1_000;
    private static final int LOOKS_PER_OBSERVATION = 10;

    private final Map<AbortableCall<?, ?>, Open> calls = new ConcurrentHashMap<>();
    private final BrokerAuthenticator authenticator;
    private final AclAuthorizer authorizer;
    private final Clock clock;
    private final ScheduledExecutorService timer = Timers.named("weirlog-access");
    /// The number of periodic checks so far. Only the timer's thread uses it.
    private long looks;

    private static final class Open {
        private final CallAuthorizer callAuthorizer;
        /// The access image of the last check. Before the first check it is empty or precedes the login, because the
        /// image may have been replaced since the login.
        private volatile Optional<AccessImage> seen = Optional.empty();

        /// The admin token at the last check. It changes independently of the metadata.
        private volatile Optional<SecretBytes> adminToken = Optional.empty();

        Open(CallAuthorizer callAuthorizer) {
            this.callAuthorizer = callAuthorizer;
        }
    }

    AuthorizedStreams(BrokerAuthenticator authenticator, AclAuthorizer authorizer, Clock clock) {
        this.authenticator = authenticator;
        this.authorizer = authorizer;
        this.clock = clock;
        var _ = Scheduler.every(Duration.ofMillis(LOOK_MILLIS), timer, "stream-access", this::look);
    }

    void opened(AbortableCall<?, ?> call, CallAuthorizer callAuthorizer) {
        calls.put(call, new Open(callAuthorizer));
    }

    void closed(AbortableCall<?, ?> call) {
        calls.remove(call);
    }

    /// See [io.weirlog.server.security.CallRights#loginLeft].
    Optional<Duration> loginLeft(Authentication authentication) {
        return authentication
                .login()
                .flatMap(Login::expiresAt)
                .filter(_ -> authorizer.enforces())
                .map(end -> Duration.between(clock.instant(), end));
    }

    /// Returns a check for an expired login or a withdrawn right. A unary call runs it itself, on one thread at a time.
    Supplier<Optional<Problem>> check(CallAuthorizer callAuthorizer) {
        var open = new Open(callAuthorizer);
        callAuthorizer.authentication().basis().ifPresent(basis -> {
            open.seen = Optional.of(basis.access());
            open.adminToken = basis.adminToken();
        });
        return () -> authorizer.enforces() ? lapse(open, authorizer.image(), clock.instant()) : Optional.empty();
    }

    private Optional<Problem> lapse(Open open, AccessImage image, Instant now) {
        var adminToken = authenticator.adminToken();
        boolean changed = open.seen.filter(seen -> seen == image).isEmpty() || !adminToken.equals(open.adminToken);
        var reason = reason(open.callAuthorizer, image, changed, now);
        open.seen = Optional.of(image);
        open.adminToken = adminToken;
        return reason;
    }

    private void look() {
        looks++;
        var image = authorizer.image();
        var now = clock.instant();
        calls.forEach((call, open) -> {
            open.callAuthorizer.authentication().login().ifPresent(authenticator::stillUses);
            lapse(open, image, now).ifPresent(call::end);
        });
    }

    /// Returns the reason why the call must end, if any.
    private Optional<Problem> reason(CallAuthorizer callAuthorizer, AccessImage image, boolean changed, Instant now) {
        if (!authorizer.enforces()) {
            // In `observe` mode nothing is refused, but an open stream keeps reporting the rights that it lacks.
            return changed || looks % LOOKS_PER_OBSERVATION == 0 ? callAuthorizer.withdrawn() : Optional.empty();
        }
        var authentication = callAuthorizer.authentication();
        if (authentication
                .login()
                .flatMap(Login::expiresAt)
                .filter(end -> !now.isBefore(end))
                .isPresent()) {
            return Optional.of(AccessProblems.expired("the login has expired"));
        }
        if (authentication.login().filter(login -> login.missesRoles(image)).isPresent()) {
            return Optional.of(AccessProblems.expired("roles matter now that cannot be read from the token"));
        }
        if (!changed) {
            return Optional.empty();
        }
        if (authentication.shown().isPresent() && !isGood(authentication.shown().get())) {
            return Optional.of(AccessProblems.expired("the login was withdrawn"));
        }
        return callAuthorizer.withdrawn();
    }

    /// Returns whether the credentials are still valid. A token may have been revoked or a password changed. A token
    /// signed by an issuer stays valid until it expires.
    private boolean isGood(Credentials shown) {
        try {
            return Credentials.quickly(authenticator, shown).isPresent() || shown instanceof Credentials.Bearer;
        } catch (LoginRefused e) {
            return e.why() != LoginRefused.Cause.CREDENTIALS;
        }
    }

    @Override
    public void close() {
        timer.shutdownNow();
    }
}
