package io.weirlog.kafka;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.weirlog.client.AccessOperation;
import io.weirlog.client.AccessRule;
import io.weirlog.client.ResourceType;
import io.weirlog.server.config.SecurityKeys;
import io.weirlog.server.fixture.SigningKey;
import io.weirlog.server.fixture.TestNode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import javax.security.auth.callback.Callback;
import javax.security.auth.callback.UnsupportedCallbackException;
import javax.security.auth.login.AppConfigurationEntry;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.errors.SaslAuthenticationException;
import org.apache.kafka.common.security.auth.AuthenticateCallbackHandler;
import org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule;
import org.apache.kafka.common.security.oauthbearer.OAuthBearerTokenCallback;
import org.apache.kafka.common.security.oauthbearer.internals.secured.BasicOAuthBearerToken;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Kafka's own client logs in by a token of an OpenID provider.
@Timeout(60)
class OpenIdLoginTest {
    private static final String ISSUER = "https://issuer.example.org";
    private static final int LIFETIME_MINUTES = 10;

    /// Presents the option `token`. The client makes it by its name.
    public static final class Handler implements AuthenticateCallbackHandler {
        private String token = "";

        @Override
        public void configure(Map<String, ?> configs, String mechanism, List<AppConfigurationEntry> entries) {
            token = String.valueOf(entries.getFirst().getOptions().get("token"));
        }

        @Override
        public void handle(Callback[] callbacks) throws UnsupportedCallbackException {
            for (var callback : callbacks) {
                if (!(callback instanceof OAuthBearerTokenCallback wanted)) {
                    throw new UnsupportedCallbackException(callback);
                }
                long now = System.currentTimeMillis();
                wanted.token(new BasicOAuthBearerToken(token, Set.of(), now + LIFETIME_MINUTES * 60_000L, "ann", now));
            }
        }

        @Override
        public void close() {}
    }

    private static String token(SigningKey key, String audience) {
        return key.sign(
                ISSUER, Instant.now().plusSeconds(LIFETIME_MINUTES * 60L), claims -> claims.setAudience(audience));
    }

    /// Returns the properties of a client that presents the token.
    static Map<String, Object> login(String token) {
        return Map.of(
                "security.protocol",
                "SASL_PLAINTEXT",
                "sasl.mechanism",
                "OAUTHBEARER",
                "sasl.jaas.config",
                OAuthBearerLoginModule.class.getName() + " required token=\"" + token + "\";",
                "sasl.login.callback.handler.class",
                Handler.class.getName());
    }

    static long send(TestNode node, String token) throws Exception {
        var properties = new HashMap<>(login(token));
        properties.put("enable.idempotence", "false");
        try (var producer = KafkaClients.producer(node, properties)) {
            return producer.send(new ProducerRecord<>("orders", "a book")).get().offset();
        }
    }

    @Test
    void aTokenForThisAudienceHasTheRightsOfItsSubject(@TempDir Path folder) throws Exception {
        var key = SigningKey.named("first");
        var keys = Files.writeString(folder.resolve("keys.json"), key.published());
        var setup = KafkaSetup.enforcing(folder)
                .with(SecurityKeys.AUTH_OIDC_ISSUER, ISSUER)
                .with(SecurityKeys.AUTH_OIDC_AUDIENCE, "weirlog")
                .with(SecurityKeys.AUTH_OIDC_KEYS, keys.toString());
        try (var node = setup.start()) {
            node.create("orders", 1);
            var rule = AccessRule.allow("ann", AccessOperation.WRITE, ResourceType.TOPIC, "orders");
            node.client().admin().access().alterRules(List.of(), List.of(rule), true);

            assertEquals(0, send(node, token(key, "weirlog")));
            var refused = assertThrows(ExecutionException.class, () -> send(node, token(key, "another")));
            assertInstanceOf(SaslAuthenticationException.class, refused.getCause());
        }
    }
}
