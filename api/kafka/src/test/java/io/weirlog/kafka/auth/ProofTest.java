package io.weirlog.kafka.auth;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import io.weirlog.kafka.auth.SaslExchange.Proof;
import io.weirlog.metadata.access.AccessEvent.RoleCreated;
import io.weirlog.metadata.access.AccessEvent.UserChanged;
import io.weirlog.metadata.access.AccessImage;
import io.weirlog.metadata.access.ScramCredential;
import io.weirlog.metadata.access.ScramMechanism;
import io.weirlog.metadata.access.SecretBytes;
import io.weirlog.metadata.access.SessionKey;
import io.weirlog.metadata.access.UserCredentials;
import io.weirlog.replication.execution.ReplicationClock;
import io.weirlog.server.config.AuthMode;
import io.weirlog.server.config.NodeConfig;
import io.weirlog.server.request.ClientIdentity;
import io.weirlog.server.request.ClientIdentity.Principal;
import io.weirlog.server.request.LoginMethod;
import io.weirlog.server.security.Authenticator.Login;
import io.weirlog.server.security.BrokerAuthenticator;
import io.weirlog.server.security.UnreadRoles;
import java.time.Clock;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;

/// For how long a login holds.
class ProofTest {
    private static UserChanged password(String user, int key) {
        var secret = SecretBytes.of(new byte[] {(byte) key});
        var credential = new ScramCredential(secret, 4096, secret, secret);
        return new UserChanged(new UserCredentials(user, Map.of(ScramMechanism.SCRAM_SHA_256, credential)));
    }

    /// The metadata do not have the tokens of `AccessService.Login`.
    @Test
    void aTokenThatWasGivenForAPasswordEndsWithIt() {
        var login = new Login(new Principal.User("ann", LoginMethod.PASSWORD), Optional.empty());
        var basis = Proof.byToken(login, "wls_token").basis();
        var before = AccessImage.EMPTY.evolve(password("ann", 1));
        assertEquals(basis.apply(before), basis.apply(before.evolve(password("bob", 1))));
        var secret = SecretBytes.of(new byte[1]);
        var keyed = before.evolve(
                new UserChanged(password("ann", 1).user().map(one -> one.with(new SessionKey(secret, secret)))));
        assertEquals(basis.apply(before), basis.apply(keyed));
        assertEquals(
                Proof.byPassword(login).basis().apply(before),
                Proof.byPassword(login).basis().apply(keyed));
        assertNotEquals(basis.apply(before), basis.apply(before.evolve(password("ann", 2))));
    }

    @Test
    void aFreshSessionTokenDoesNotCountAsThePassword() {
        var login = new Login(Principal.User.byPassword("ann", SecretBytes.of(new byte[1])), Optional.empty());
        assertEquals(
                new Principal.User("ann", LoginMethod.SESSION),
                Proof.byToken(login, "wls_token").login().user());
    }

    @Test
    void theFirstRoleEndsALoginWhoseRolesCouldNotBeRead() {
        var access = new AtomicReference<>(AccessImage.EMPTY);
        var config = new NodeConfig.Auth(
                AuthMode.ON, Set.of(), Optional.empty(), List.of(), Map.of(), List.of(), Optional.empty());
        var logins = new BrokerAuthenticator(config, access::get, Clock.systemUTC(), Optional.empty());
        var session = new LoginSession(
                new LoginSession.Dependencies(
                        logins, LoginPolicy.OF_NODE, AuthMode.ON, access::get, ReplicationClock.SYSTEM),
                false,
                ClientIdentity.at("kafka", Optional.empty()));
        session.begin(SaslMechanism.OAUTHBEARER, false);
        var login = new Login(
                new Principal.User("ann", LoginMethod.OPENID),
                Optional.empty(),
                Optional.of(UnreadRoles.ofAnyName("unreadable")));
        session.proved(session.inFlight().orElseThrow(), Proof.byToken(login, "a.signed.token"));
        access.set(access.get().evolve(password("bob", 1)));
        assertEquals(Optional.empty(), session.lapse());
        access.set(access.get().evolve(new RoleCreated("interns")));
        assertNotEquals(Optional.empty(), session.lapse());
    }
}
