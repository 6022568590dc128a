package io.weirlog.server.security;

import io.weirlog.common.SafeText;
import io.weirlog.server.ServerProblems;
import io.weirlog.server.config.OidcConfig;
import io.weirlog.tls.Pem;
import io.weirlog.tls.TlsFileException;
import java.io.IOException;
import java.net.ConnectException;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.TrustManagerFactory;
import org.jose4j.json.JsonUtil;
import org.jose4j.jwk.JsonWebKey;
import org.jose4j.lang.JoseException;

/// Fetches a provider's key set over HTTPS, from the configured URL or by OpenID Connect Discovery 1.0.
///
/// Each fetch reads the authority and the bearer token anew, because Kubernetes replaces both files. Only the host and
/// port that the operator has configured get the token: a redirect or the discovery document may name any other.
final class ProviderClient {
    /// The time limit for one document, including redirects and the whole body.
    static final Duration TIMEOUT = Duration.ofSeconds(5);

    static final int BODY_BYTES_MAX = 512 * 1024;

    private static final int REDIRECTS_MAX = 3;
    private static final Set<Integer> REDIRECTS = Set.of(301, 302, 303, 307, 308);
    private static final int OK = 200;
    private static final Set<Integer> REFUSALS = Set.of(401, 403);
    private static final int HTTPS_PORT = 443;

    private final OidcConfig config;
    private final Duration timeout;
    /// The URL of the key set if one is configured, otherwise that of the discovery document.
    private final URI configured;

    ProviderClient(OidcConfig config, Duration timeout) {
        this.config = config;
        this.timeout = timeout;
        this.configured = URI.create(config.keys()
                .location()
                .orElseGet(() -> config.issuer().replaceFirst("/$", "") + "/.well-known/openid-configuration"));
    }

    /// @throws IOException with a message for the operator
    List<JsonWebKey> keys() throws IOException {
        var builder = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1);
        if (config.keys().authority().isPresent()) {
            builder.sslContext(trusting(config.keys().authority().get()));
        }
        var client = builder.build();
        try {
            var location = config.keys().location().isPresent() ? configured : discover(client);
            return IssuerKeys.parse(get(client, location), shown(location));
        } finally {
            client.shutdownNow(); // close() would wait for a response that arrives slowly.
        }
    }

    private URI discover(HttpClient client) throws IOException {
        Map<String, Object> document;
        try {
            document = JsonUtil.parseJson(get(client, configured));
        } catch (JoseException | RuntimeException e) {
            throw new IOException(configured + " does not hold a discovery document in JSON", e);
        }
        // Discovery section 4.3 requires this check, or one tenant could supply the keys of another.
        var issuer = document.get("issuer");
        if (!config.issuer().equals(issuer)) {
            throw new IOException(configured + " names the issuer '" + shown(String.valueOf(issuer)) + "', but "
                    + config.keyPrefix() + "issuer is '" + config.issuer() + "'");
        }
        if (!(document.get("jwks_uri") instanceof String location)) {
            throw new IOException(configured + " names no key set (jwks_uri)");
        }
        return target(configured, location);
    }

    private String get(HttpClient client, URI first) throws IOException {
        long deadlineNanos = System.nanoTime() + timeout.toNanos();
        var url = first;
        for (int redirects = 0; redirects <= REDIRECTS_MAX; redirects++) {
            var response = send(client, url, deadlineNanos);
            if (response.statusCode() == OK) {
                return response.body();
            }
            var location = response.headers().firstValue("Location");
            if (!REDIRECTS.contains(response.statusCode()) || location.isEmpty()) {
                throw new IOException(shown(url) + " answers with HTTP status " + response.statusCode()
                        + (REFUSALS.contains(response.statusCode()) ? ": " + refusalCause(url) : ""));
            }
            url = target(url, location.get());
        }
        throw new IOException(shown(first) + " redirects more than " + REDIRECTS_MAX + " times");
    }

    private String refusalCause(URI url) {
        var key = config.keyPrefix() + "token.file";
        if (config.keys().tokenFile().isEmpty()) {
            return "it may need a bearer token (" + key + ")";
        }
        return getsToken(url)
                ? "it refuses the token in " + key
                : "the token in " + key + " goes only to " + configured.getAuthority()
                        + ", so put the key set's URL into " + config.keyPrefix() + "keys";
    }

    private HttpResponse<String> send(HttpClient client, URI url, long deadlineNanos) throws IOException {
        var request = HttpRequest.newBuilder(url).header("Accept", "application/json, application/jwk-set+json");
        if (getsToken(url)) {
            bearerToken().ifPresent(token -> request.header("Authorization", "Bearer " + token));
        }
        var body = BodyHandlers.limiting(BodyHandlers.ofString(StandardCharsets.UTF_8), BODY_BYTES_MAX);
        try {
            return client.sendAsync(request.build(), body).get(deadlineNanos - System.nanoTime(), TimeUnit.NANOSECONDS);
        } catch (TimeoutException e) {
            throw new IOException(shown(url) + " has not answered completely within " + timeout.toMillis() + " ms", e);
        } catch (ExecutionException e) {
            throw new IOException(shown(url) + describe(e.getCause() == null ? e : e.getCause()), e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("the fetch was interrupted", e);
        }
    }

    private String describe(Throwable failure) {
        var message = shown(String.valueOf(failure.getMessage()));
        return switch (failure) {
            case ConnectException _ -> " cannot be reached";
            case SSLException _ -> " fails the TLS handshake (see " + config.keyPrefix() + "ca): " + message;
            default -> " gives no valid response of at most " + BODY_BYTES_MAX / 1024 + " KiB: " + message;
        };
    }

    private boolean getsToken(URI url) {
        return url.getHost().equalsIgnoreCase(configured.getHost()) && port(url) == port(configured);
    }

    private static int port(URI url) {
        return url.getPort() < 0 ? HTTPS_PORT : url.getPort();
    }

    /// Resolves a URL and requires HTTPS, because keys fetched without TLS could be forged.
    private static URI target(URI from, String reference) throws IOException {
        try {
            var url = from.resolve(new URI(reference));
            if ("https".equalsIgnoreCase(url.getScheme()) && url.getHost() != null) {
                return url;
            }
        } catch (URISyntaxException _) {
            // Reported below.
        }
        throw new IOException(shown(from) + " points to '" + shown(reference) + "', which is no https URL");
    }

    private Optional<String> bearerToken() throws IOException {
        if (config.keys().tokenFile().isEmpty()) {
            return Optional.empty();
        }
        var file = config.keys().tokenFile().get();
        var token = new String(read(file, "token.file"), StandardCharsets.US_ASCII).strip();
        // The HTTP client would refuse such a token too, but would leak it in the error message.
        if (token.isEmpty() || token.chars().anyMatch(c -> c <= ' ' || c > '~')) {
            throw new IOException(file + " (" + config.keyPrefix() + "token.file) must hold one token in ASCII");
        }
        return Optional.of(token);
    }

    private SSLContext trusting(Path authority) throws IOException {
        try {
            var store = KeyStore.getInstance(KeyStore.getDefaultType());
            store.load(null, null);
            for (var certificate : Pem.certificates(authority, read(authority, "ca"))) {
                store.setCertificateEntry("authority-" + store.size(), certificate);
            }
            var trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
            trust.init(store);
            var context = SSLContext.getInstance("TLS");
            context.init(null, trust.getTrustManagers(), null);
            return context;
        } catch (TlsFileException | GeneralSecurityException e) {
            throw new IOException("cannot use " + config.keyPrefix() + "ca: " + e.getMessage(), e);
        }
    }

    private byte[] read(Path file, String key) throws IOException {
        try (var content = Files.newInputStream(file)) {
            return content.readNBytes(BODY_BYTES_MAX);
        } catch (IOException e) {
            throw new IOException("cannot read " + file + " (" + config.keyPrefix() + key + "): " + e, e);
        }
    }

    /// Shortens and sanitizes text from the provider, because it goes to the log.
    private static String shown(Object text) {
        return SafeText.of(ServerProblems.shortened(text.toString()));
    }
}
