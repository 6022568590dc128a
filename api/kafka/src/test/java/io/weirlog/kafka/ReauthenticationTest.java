package io.weirlog.kafka;

import io.weirlog.fixture.Await;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import javax.security.auth.callback.Callback;
import javax.security.auth.callback.UnsupportedCallbackException;
import javax.security.auth.login.AppConfigurationEntry;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.security.auth.AuthenticateCallbackHandler;
import org.apache.kafka.common.security.oauthbearer.OAuthBearerToken;
import org.apache.kafka.common.security.oauthbearer.OAuthBearerTokenCallback;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Kafka's own client shows the next token over the connection that it has (KIP-368), and loses nothing.
@Tag("slow")
class ReauthenticationTest {
    private static final Duration LIFETIME = Duration.ofSeconds(15);

    private static Supplier<OAuthBearerToken> tokens = () -> {
        throw new AssertionError("no token yet");
    };

    private record Token(String value, long startMillis) implements OAuthBearerToken {
        @Override
        public Set<String> scope() {
            return Set.of();
        }

        @Override
        public long lifetimeMs() {
            return startMillis + LIFETIME.toMillis();
        }

        @Override
        public String principalName() {
            return "ann";
        }

        @Override
        public Long startTimeMs() {
            return startMillis;
        }
    }

    /// Made by the client, by its name.
    public static final class Handler implements AuthenticateCallbackHandler {
        @Override
        public void configure(Map<String, ?> configs, String mechanism, List<AppConfigurationEntry> entries) {}

        @Override
        public void handle(Callback[] callbacks) throws UnsupportedCallbackException {
            for (var callback : callbacks) {
                if (!(callback instanceof OAuthBearerTokenCallback wanted)) {
                    throw new UnsupportedCallbackException(callback);
                }
                wanted.token(tokens.get());
            }
        }

        @Override
        public void close() {}
    }

    @Test
    void aProducerGoesOnAsItsTokenExpires(@TempDir Path folder) throws Exception {
        try (var node = KafkaSetup.enforcing(folder).start()) {
            node.create("orders", 1);
            var admin = node.client().admin().access();
            admin.alterRules(List.of(), EnforcedRightsTest.everything(), true);
            tokens = () -> {
                var begun = Instant.now().toEpochMilli();
                return new Token(admin.createToken("ann", LIFETIME, "").text(), begun);
            };
            var login = Map.<String, Object>of(
                    "security.protocol",
                    "SASL_PLAINTEXT",
                    "sasl.mechanism",
                    "OAUTHBEARER",
                    "sasl.jaas.config",
                    "org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule required;",
                    "sasl.login.callback.handler.class",
                    Handler.class.getName(),
                    "sasl.login.refresh.min.period.seconds",
                    "0",
                    "sasl.login.refresh.buffer.seconds",
                    "0",
                    "sasl.login.refresh.window.factor",
                    "0.5",
                    "retries",
                    "0");
            try (var producer = KafkaClients.producer(node, login)) {
                Await.await("it has not logged in again", () -> {
                    producer.send(new ProducerRecord<>("orders", "a book")).get();
                    return reauthentications(producer) >= 1;
                });
            }
        }
    }

    private static double reauthentications(Producer<?, ?> producer) {
        return producer.metrics().entrySet().stream()
                .filter(metric -> metric.getKey().name().equals("successful-reauthentication-total"))
                .mapToDouble(metric -> (double) metric.getValue().metricValue())
                .sum();
    }
}
