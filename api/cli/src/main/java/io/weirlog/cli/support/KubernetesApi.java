package io.weirlog.cli.support;

import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.gson.JsonParser;
import com.google.gson.JsonPrimitive;
import io.weirlog.tls.TlsFileException;
import io.weirlog.tls.TlsFiles;
import io.weirlog.tls.TlsKeys;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;

/// Calls the API server of Kubernetes as a service account, for the labels of machines and the key `token` of secrets.
public final class KubernetesApi implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private final URI server;
    private final String authorization;
    private final HttpClient client;

    /// @param token in Base64, as Kubernetes stores it; empty if the secret has none
    public record Secret(URI uri, String resourceVersion, String token) {}

    KubernetesApi(String host, int port, Path account) throws CommandFailed, IOException {
        authorization = "Bearer " + Files.readString(account.resolve("token")).strip();
        try {
            server = new URI("https", null, host, port, "/", null, null);
            var trust =
                    TlsKeys.open(TlsFiles.trusting(account.resolve("ca.crt"))).trustManager();
            var context = SSLContext.getInstance("TLS");
            context.init(null, new TrustManager[] {trust}, null);
            client = HttpClient.newBuilder()
                    .sslContext(context)
                    .connectTimeout(TIMEOUT)
                    .build();
        } catch (URISyntaxException | TlsFileException | GeneralSecurityException e) {
            throw new CommandFailed("cannot connect to Kubernetes: " + e.getMessage(), e);
        }
    }

    /// Returns the empty string if the machine has no such label.
    public String nodeLabel(String name, String label) throws CommandFailed, InterruptedException {
        var answer = send(HttpRequest.newBuilder(server.resolve("api/v1/nodes/" + name)));
        if (answer.statusCode() != HttpURLConnection.HTTP_OK
                || !field(answer, "metadata", "name").equals(name)) {
            throw failure(answer);
        }
        return field(answer, "metadata", "labels", label);
    }

    public Secret read(String namespace, String name) throws CommandFailed, InterruptedException {
        var uri = server.resolve("api/v1/namespaces/" + namespace + "/secrets/" + name);
        var answer = send(HttpRequest.newBuilder(uri));
        var version = field(answer, "metadata", "resourceVersion");
        if (answer.statusCode() != HttpURLConnection.HTTP_OK || version.isEmpty()) {
            throw failure(answer);
        }
        return new Secret(uri, version, field(answer, "data", "token"));
    }

    /// Returns false, and changes nothing, if the secret has changed since it was read.
    public boolean replaceToken(Secret secret, String token) throws CommandFailed, InterruptedException {
        var patch = Json.object("metadata", Json.object("resourceVersion", secret.resourceVersion()));
        patch.add("data", Json.object("token", token));
        var answer = send(HttpRequest.newBuilder(secret.uri())
                .header("Content-Type", "application/merge-patch+json")
                .method("PATCH", HttpRequest.BodyPublishers.ofString(patch.toString())));
        return switch (answer.statusCode()) {
            case HttpURLConnection.HTTP_OK -> true;
            case HttpURLConnection.HTTP_CONFLICT -> false;
            default -> throw failure(answer);
        };
    }

    private HttpResponse<String> send(HttpRequest.Builder request) throws CommandFailed, InterruptedException {
        try {
            return client.send(
                    request.header("Authorization", authorization)
                            .timeout(TIMEOUT)
                            .build(),
                    HttpResponse.BodyHandlers.ofString());
        } catch (IOException e) {
            throw new CommandFailed("no answer from Kubernetes at " + server + ": " + e, e);
        }
    }

    /// Builds the error without the response's `message`, which may quote the token.
    private static CommandFailed failure(HttpResponse<String> answer) {
        return new CommandFailed(("Kubernetes answered " + answer.request().method() + " "
                        + answer.uri().getPath() + " with " + answer.statusCode() + " " + field(answer, "reason"))
                .strip());
    }

    /// Returns the empty string if the answer has no such field.
    private static String field(HttpResponse<String> answer, String... path) {
        try {
            var element = JsonParser.parseString(answer.body());
            for (var name : path) {
                element = element instanceof JsonObject object ? object.get(name) : null;
            }
            return element instanceof JsonPrimitive value ? value.getAsString() : "";
        } catch (JsonParseException _) {
            return ""; // A proxy may answer in HTML.
        }
    }

    @Override
    public void close() {
        client.shutdownNow();
    }
}
