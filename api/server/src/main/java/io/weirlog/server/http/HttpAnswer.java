package io.weirlog.server.http;

import com.google.gson.JsonObject;
import com.google.protobuf.ByteString;
import java.util.HashMap;
import java.util.Map;

/// An HTTP response.
///
/// @param headers the headers beyond those that every response has
/// @param sent to be run when the response has been sent, or cannot be
public record HttpAnswer(int status, String type, ByteString body, Map<String, String> headers, Runnable sent) {
    private static final String TEXT = "text/plain; charset=utf-8";

    public HttpAnswer(int status, String type, ByteString body, Map<String, String> headers) {
        this(status, type, body, headers, () -> {});
    }

    HttpAnswer(int status, String type, String body, Map<String, String> headers) {
        this(status, type, ByteString.copyFromUtf8(body), headers);
    }

    HttpAnswer(int status, JsonObject body) {
        this(
                status,
                RequestBody.JSON,
                body + "\n",
                switch (status) {
                    case 401 -> Map.of("WWW-Authenticate", "Bearer");
                    case 429, 503 -> Map.of("Retry-After", "1");
                    default -> Map.of();
                });
    }

    static HttpAnswer text(int status, String text) {
        return new HttpAnswer(status, TEXT, text + "\n", Map.of());
    }

    static HttpAnswer of(HttpRefusal refusal) {
        var body = new JsonObject();
        body.add("error", HttpErrors.error(refusal.problem()));
        return of(refusal, refusal.status(), body);
    }

    /// Returns an error with another status and body, and the refusal's headers.
    public static HttpAnswer of(HttpRefusal refusal, int status, JsonObject body) {
        var answer = new HttpAnswer(status, body);
        if (!refusal.allowed().isEmpty()) {
            return answer.with("Allow", String.join(", ", refusal.allowed()));
        }
        var delay = refusal.problem().getRetryDelay();
        var seconds = delay.getSeconds() + (delay.getNanos() > 0 ? 1 : 0);
        return seconds > 1 ? answer.with("Retry-After", Long.toString(seconds)) : answer;
    }

    HttpAnswer with(String header, String value) {
        var all = new HashMap<>(headers);
        all.put(header, value);
        return new HttpAnswer(status, type, body, all, sent);
    }

    HttpAnswer whenSent(Runnable action) {
        return new HttpAnswer(status, type, body, headers, action);
    }
}
