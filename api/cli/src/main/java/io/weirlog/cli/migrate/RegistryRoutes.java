package io.weirlog.cli.migrate;

import com.google.common.base.Ascii;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.gson.JsonParser;
import com.google.gson.JsonPrimitive;
import io.weirlog.tls.TlsFailure;
import java.io.IOException;
import java.net.ConnectException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import javax.net.ssl.SSLContext;

/// Reads from a server with Confluent's REST routes. It follows no redirect, so the login goes to no other address.
/// Thread-safe.
final class RegistryRoutes implements AutoCloseable {
    private static final int ANSWER_SECONDS_MAX = 60;
    private static final int ANSWER_BYTES_MAX = 16 << 20;
    private static final int MESSAGE_CHARS_MAX = 200;
    /// The pauses double, and add up to half a minute.
    private static final int RETRIES_MAX = 8;

    private static final long FIRST_PAUSE_MILLIS = 125;
    private static final Set<Integer> TRANSIENT = Set.of(408, 429, 500, 502, 503, 504);
    /// Some servers lack the routes for modes or contexts.
    private static final Set<Integer> ABSENT = Set.of(404, 405, 501);

    private static final Set<Integer> REFUSED = Set.of(401, 403);
    private static final int OK = 200;

    private final URI base;
    private final Optional<String> authorization;
    private final HttpClient client;

    RegistryRoutes(URI base, Optional<String> authorization, Optional<SSLContext> tls) {
        this.base = base;
        this.authorization = authorization;
        var builder = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1);
        tls.ifPresent(builder::sslContext);
        this.client = builder.build();
    }

    /// Encodes a name for a path or a query.
    static String encoded(String name) {
        var encoded = URLEncoder.encode(name, StandardCharsets.UTF_8).replace("+", "%20");
        return name.matches("\\.+") ? encoded.replace(".", "%2E") : encoded;
    }

    /// Returns empty if the server has no such thing.
    Optional<JsonElement> get(String path) throws IOException, InterruptedException {
        var answer = send(path);
        for (int retry = 0; retry < RETRIES_MAX && TRANSIENT.contains(answer.statusCode()); retry++) {
            TimeUnit.MILLISECONDS.sleep(FIRST_PAUSE_MILLIS << retry);
            answer = send(path);
        }
        int status = answer.statusCode();
        if (ABSENT.contains(status)) {
            return Optional.empty();
        }
        var json = json(answer.body());
        if (status != OK) {
            var message =
                    json.orElse(null) instanceof JsonObject error && error.get("message") instanceof JsonPrimitive text
                            ? " (" + Ascii.truncate(withoutLogin(text.getAsString()), MESSAGE_CHARS_MAX, "...") + ")"
                            : "";
            var remedy = authorization.isPresent()
                    ? ": check the login and its rights"
                    : ": give --registry-login-file or --registry-token-file";
            throw failure(path, "the status is " + status + message + (REFUSED.contains(status) ? remedy : ""));
        }
        return Optional.of(json.orElseThrow(() -> failure(path, "the answer is not JSON")));
    }

    /// A gateway may quote the header that it refuses.
    private String withoutLogin(String message) {
        return authorization
                .map(header -> message.replace(header.substring(header.indexOf(' ') + 1), "***"))
                .orElse(message);
    }

    private static Optional<JsonElement> json(String body) {
        try {
            return Optional.of(JsonParser.parseString(body));
        } catch (JsonParseException _) {
            return Optional.empty(); // A proxy may answer in HTML.
        }
    }

    private HttpResponse<String> send(String path) throws IOException, InterruptedException {
        var request = HttpRequest.newBuilder(URI.create(base + path))
                .header("Accept", "application/vnd.schemaregistry.v1+json, application/json");
        authorization.ifPresent(value -> request.header("Authorization", value));
        var body = BodyHandlers.limiting(BodyHandlers.ofString(StandardCharsets.UTF_8), ANSWER_BYTES_MAX);
        try {
            return client.sendAsync(request.build(), body).get(ANSWER_SECONDS_MAX, TimeUnit.SECONDS);
        } catch (TimeoutException e) {
            throw failure(path, "there is no answer within " + ANSWER_SECONDS_MAX + " s");
        } catch (ExecutionException e) {
            var cause =
                    e.getCause() instanceof ConnectException ? "there is no connection" : String.valueOf(e.getCause());
            throw failure(
                    path,
                    TlsFailure.of(e)
                            .map(tls -> "there is no secure connection: " + tls.message())
                            .orElse(cause));
        }
    }

    IOException failure(String path, String cause) {
        return new IOException("cannot read the registry at " + base + path + ": " + cause);
    }

    @Override
    public void close() {
        client.shutdownNow();
    }
}
