package io.weirlog.server.security;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.weirlog.metadata.access.AccessEvent;
import io.weirlog.metadata.access.AccessImage;
import io.weirlog.metadata.access.AccessToken;
import io.weirlog.metadata.access.SecretBytes;
import io.weirlog.server.request.ClientIdentity.Principal;
import io.weirlog.server.request.LoginMethod;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TokenUsesTest {
    private AccessImage access = AccessImage.EMPTY;
    private Instant now = Instant.EPOCH;
    private final TokenUses uses = new TokenUses(() -> access, () -> now);

    @ParameterizedTest
    @CsvSource({"90, 59, false", "90, 61, true", "30, 1, false", "30, 21, true", "7, 6, false", "3650, 3621, true"})
    void aTokenInUseIsDueNearItsEndUnlessItIsShortLived(int lifeDays, int day, boolean isDue) {
        var token = create("shop", lifeDays);
        pass(day);
        assertEquals(List.of(), uses.due(), "nobody uses it");
        use(token);
        assertEquals(isDue ? List.of(token) : List.of(), uses.due());
    }

    @Test
    void aReplacedTokenIsDueOnlyWhileSomeProgramKeepsIt() {
        var old = create("shop", 90);
        pass(70);
        use(old);
        var next = create("shop", 90);
        use(create("other", 90));
        assertEquals(List.of(old), uses.due());
        use(next);
        assertEquals(List.of(), uses.due());

        use(old);
        use(next);
        pass(1);
        assertEquals(List.of(old), uses.due());
        pass(1);
        assertEquals(List.of(), uses.due());
        use(old);
        access = access.evolve(new AccessEvent.TokenRevoked(old.id()));
        assertEquals(List.of(), uses.due());
    }

    private AccessToken create(String user, int days) {
        var hash = SecretBytes.of(BrokerAuthenticator.hash(user + now));
        var token = new AccessToken(user, hash, now.plus(Duration.ofDays(days)), "").createdAt(now);
        access = access.evolve(new AccessEvent.TokenCreated(token));
        return token;
    }

    private void use(AccessToken token) {
        now = now.plusSeconds(1);
        var user = new Principal.User(token.user(), LoginMethod.TOKEN);
        uses.record(new Authenticator.Login(user, Optional.of(token.expiresAt())));
    }

    private void pass(int days) {
        now = now.plus(Duration.ofDays(days));
    }
}
