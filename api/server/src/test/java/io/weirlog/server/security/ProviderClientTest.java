package io.weirlog.server.security;

import static io.weirlog.fixture.Await.await;
import static io.weirlog.server.fixture.MockProvider.DISCOVERY;
import static io.weirlog.server.fixture.MockProvider.KEYS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.metadata.access.AccessImage;
import io.weirlog.server.fixture.MockProvider;
import io.weirlog.server.fixture.SigningKey;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Fetches keys from providers on the loopback address.
@Tag("slow")
@Timeout(120)
class ProviderClientTest {
    private static final SigningKey KEY = SigningKey.named("first");
    private static final Duration PATIENT = Duration.ofSeconds(60);

    @TempDir
    private Path folder;

    @AutoClose
    private MockProvider provider;

    @BeforeEach
    void start() throws Exception {
        provider = new MockProvider(folder.resolve("ca.crt"), KEY);
        Files.writeString(folder.resolve("token"), "secret\n");
    }

    private String[] settings(String... more) {
        var usual = Stream.of(
                "oidc.issuer=" + provider.issuer(),
                "oidc.audience=weirlog",
                "oidc.ca=" + folder.resolve("ca.crt"),
                "oidc.token.file=" + folder.resolve("token"));
        return Stream.concat(usual, Stream.of(more)).toArray(String[]::new);
    }

    private ProviderClient client(Duration timeout, String... more) {
        return new ProviderClient(Providers.auth(settings(more)).oidc().getFirst(), timeout);
    }

    private static String fails(String why, ProviderClient client) {
        var message =
                String.valueOf(assertThrows(IOException.class, client::keys).getMessage());
        assertTrue(message.contains(why), message);
        return message;
    }

    private void fails(String why) {
        fails(why, client(PATIENT));
    }

    @Test
    void keysAreDiscoveredWithTheCurrentToken() throws Exception {
        var client = client(PATIENT);
        assertEquals("first", client.keys().getFirst().getKeyId());
        Files.writeString(folder.resolve("token"), "rotated");
        client.keys();
        client(PATIENT, "oidc.keys=" + provider.issuer() + KEYS).keys();
        assertEquals(
                List.of(
                        DISCOVERY + " Bearer secret",
                        KEYS + " Bearer secret",
                        DISCOVERY + " Bearer rotated",
                        KEYS + " Bearer rotated",
                        KEYS + " Bearer rotated"),
                provider.requests);
    }

    @Test
    void theDocumentMustNameTheSameIssuerAndKeysBehindTls() throws Exception {
        provider.announce(provider.issuer() + "/", provider.issuer() + KEYS);
        fails("but auth.oidc.issuer is");
        assertEquals(
                1,
                client(PATIENT, "oidc.issuer=" + provider.issuer() + "/").keys().size());
        provider.announce(provider.issuer(), provider.issuer().replace("https", "http") + KEYS);
        fails("is no https URL");
        provider.answer(DISCOVERY, 200, "{\"issuer\": \"" + provider.issuer() + "\", \"jwks_uri\": 7}");
        fails("names no key set");
    }

    @Test
    void theTokenDoesNotLeaveItsHost() throws Exception {
        try (var other = new MockProvider(folder.resolve("ca.crt"), KEY)) {
            provider.redirect(KEYS, "/moved");
            provider.redirect("/moved", other.issuer() + KEYS);
            assertEquals(1, client(PATIENT).keys().size());
            assertTrue(provider.requests.contains("/moved Bearer secret"));
            provider.announce(provider.issuer(), other.issuer() + KEYS);
            other.answer(KEYS, 401, "");
            fails("so put the key set's URL into auth.oidc.keys");
            assertEquals(List.of(KEYS + " null", KEYS + " null"), other.requests);
        }
    }

    @Test
    void eachBadAnswerIsNamed() {
        provider.redirect(KEYS, KEYS);
        fails("redirects more than 3 times");
        provider.redirect(KEYS, provider.issuer().replace("https", "http") + KEYS);
        fails("is no https URL");
        provider.answer(KEYS, 503, "");
        fails("HTTP status 503");
        provider.answer(KEYS, 403, "");
        fails("it refuses the token in auth.oidc.token.file");
        for (var body : List.of("<html>back soon</html>", "{}", "{\"keys\": 7}", "[".repeat(100_000))) {
            provider.answer(KEYS, 200, body);
            fails("does not hold a key set");
        }
        provider.answer(KEYS, 200, KEY.published() + " ".repeat(ProviderClient.BODY_BYTES_MAX));
        fails("at most 512 KiB");
        provider.answer(DISCOVERY, 200, "<html>log in</html>");
        fails("does not hold a discovery document");
    }

    @Test
    void eachBadFileIsNamedWithoutTheToken() throws Exception {
        fails("cannot read", client(PATIENT, "oidc.token.file=" + folder.resolve("missing")));
        fails("cannot use auth.oidc.ca", client(PATIENT, "oidc.ca=" + folder.resolve("token")));
        new MockProvider(folder.resolve("other.crt"), KEY).close();
        fails("TLS handshake (see auth.oidc.ca)", client(PATIENT, "oidc.ca=" + folder.resolve("other.crt")));
        fails("TLS handshake (see auth.oidc.ca)", client(PATIENT, "oidc.ca="));
        Files.writeString(folder.resolve("token"), "secret\nmore");
        assertFalse(fails("must hold one token", client(PATIENT)).contains("secret"));
        assertEquals(List.of(), provider.requests);
    }

    @Test
    void aProviderThatDripsIsGivenUpAndDisconnected() throws Exception {
        client(PATIENT).keys(); // Loads the classes, which must not use up the short timeout.
        var disconnected = new CompletableFuture<IOException>();
        provider.on(DISCOVERY, exchange -> {
            try {
                exchange.sendResponseHeaders(200, 0);
                while (!Thread.currentThread().isInterrupted()) {
                    exchange.getResponseBody().write(' ');
                    exchange.getResponseBody().flush();
                    LockSupport.parkNanos(Duration.ofMillis(20).toNanos());
                }
            } catch (IOException e) {
                disconnected.complete(e);
            }
        });
        fails("has not answered completely within 3000 ms", client(Duration.ofSeconds(3)));
        await(disconnected::isDone);
    }

    @Test
    void aKeyThatTheProviderHasWithdrawnEndsWhateverItsCacheHeadersSay() throws Exception {
        var clock = new SetClock();
        var tokens = new JwtAuthenticator(Providers.auth(settings()).oidc(), () -> AccessImage.EMPTY, clock);
        var token = KEY.sign(provider.issuer(), SetClock.START.plus(Duration.ofDays(1)), _ -> {});
        assertEquals("ann", tokens.check(token, token).user().name());
        provider.publish(SigningKey.named("second"));
        clock.pass(Duration.ofMinutes(5));
        var refused = assertThrows(LoginRefused.class, () -> tokens.check(token, token));
        assertEquals("the token is not valid: it is not signed by a trusted key", refused.getMessage());
    }

    @Test
    void anIssuerThatHangsDelaysNoOther() throws Exception {
        var release = new CompletableFuture<Void>();
        try (var hanging = new MockProvider(folder.resolve("ca.crt"), KEY)) {
            hanging.on(DISCOVERY, _ -> release.join());
            var config = Providers.auth(settings(
                    "oidc.providers.slow.issuer=" + hanging.issuer(),
                    "oidc.providers.slow.audience=weirlog",
                    "oidc.providers.slow.ca=" + folder.resolve("ca.crt")));
            var tokens = new JwtAuthenticator(config.oidc(), () -> AccessImage.EMPTY, new SetClock());
            var expiry = SetClock.START.plusSeconds(60);
            var slow = KEY.sign(hanging.issuer(), expiry, _ -> {});
            var refusal = new CompletableFuture<LoginRefused>();
            Thread.ofVirtual()
                    .start(() -> refusal.complete(assertThrows(LoginRefused.class, () -> tokens.check(slow, slow))));
            await(() -> !hanging.requests.isEmpty() || refusal.isDone());
            var token = KEY.sign(provider.issuer(), expiry, _ -> {});
            assertEquals("ann", tokens.check(token, token).user().name());
            assertEquals(LoginRefused.Cause.OVERLOADED, refusal.get().why());
        } finally {
            release.complete(null);
        }
    }
}
