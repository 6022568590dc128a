package io.weirlog.kafka;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.fixture.Await;
import io.weirlog.fixture.FreePorts;
import io.weirlog.server.fixture.NodeSetup;
import io.weirlog.server.fixture.TestNode;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.SaslAuthenticateResponse;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A token in the place of the password of PLAIN, for clients that cannot pass one to OAUTHBEARER.
class PlainTokensTest {
    private static final Duration LIFETIME = Duration.ofHours(1);
    private static final String UNKNOWN = "the token is unknown, has expired, or was revoked";

    @AutoClose
    private static TestNode node;

    private static int port;

    @BeforeAll
    static void start(@TempDir Path folder) throws Exception {
        port = FreePorts.next();
        node = KafkaSetup.enforcing(folder)
                .withVariable("WEIRLOG_KAFKA_LISTENERS_PROXY_PORT", Integer.toString(port))
                .withVariable("WEIRLOG_KAFKA_LISTENERS_PROXY_MECHANISMS", "PLAIN")
                .start();
    }

    private static SaslAuthenticateResponse logIn(Wire client, String user, String password) throws IOException {
        Logged.handshake(client, 1, "PLAIN");
        return Logged.send(client, 2, ("\0" + user + "\0" + password).getBytes(UTF_8));
    }

    private static SaslAuthenticateResponse logIn(String user, String password) throws IOException {
        try (var client = new Wire(port)) {
            return logIn(client, user, password);
        }
    }

    private static void assertDisconnected(Wire client) throws IOException {
        client.send(ApiKeys.METADATA, 12, Samples.request(ApiKeys.METADATA, 12));
        assertTrue(client.isClosed());
    }

    @Test
    void aTokenCountsUntilItIsRevoked() throws IOException {
        var access = node.client().admin().access();
        var token = access.createToken("shop", LIFETIME, "");
        try (var client = new Wire(port)) {
            var answer = logIn(client, "shop", token.text());
            assertEquals(Errors.NONE, answer.error(), answer.errorMessage());
            assertTrue(answer.sessionLifetimeMs() > 0 && answer.sessionLifetimeMs() <= LIFETIME.toMillis());
            client.ask(ApiKeys.METADATA, 12, Samples.request(ApiKeys.METADATA, 12));
            access.revokeToken(token.listing().id());
            assertDisconnected(client);
        }
        assertEquals(UNKNOWN, logIn("shop", token.text()).errorMessage());
    }

    @Test
    void aTokenCountsUntilItExpires() throws Exception {
        var token = node.client().admin().access().createToken("shop", Duration.ofSeconds(5), "");
        try (var client = new Wire(port)) {
            assertEquals(Errors.NONE, logIn(client, "shop", token.text()).error());
            Await.await(() -> Instant.now().isAfter(token.listing().expiresAt().plusMillis(100)));
            assertDisconnected(client);
        }
        assertEquals(UNKNOWN, logIn("shop", token.text()).errorMessage());
    }

    @Test
    void theNameMustBeThatOfTheTokensUser() throws IOException {
        assertEquals(Errors.NONE, logIn("admin", NodeSetup.ADMIN_TOKEN).error());
        var token = node.client().admin().access().createToken("shop", LIFETIME, "");
        var refused = logIn("admin", token.text());
        assertEquals(Errors.SASL_AUTHENTICATION_FAILED, refused.error());
        assertEquals("the token belongs to 'shop': give that name as the user", refused.errorMessage());
    }

    @Test
    void aPasswordMayBeTheTokenOfAnotherUser() throws IOException {
        node.client().admin().access().createUser("bob", NodeSetup.ADMIN_TOKEN.toCharArray());
        assertEquals(Errors.NONE, logIn("bob", NodeSetup.ADMIN_TOKEN).error());
    }

    @Test
    void aPasswordMayLookLikeAToken() throws IOException {
        node.client().admin().access().createUser("ann", "wlt_my.own.secret".toCharArray());
        assertEquals(Errors.NONE, logIn("ann", "wlt_my.own.secret").error());
        assertEquals(
                "the password is wrong, or there is no such user",
                logIn("ann", "a.wrong.one").errorMessage());
    }
}
