package io.weirlog.server.http;

import com.google.gson.JsonElement;
import com.google.gson.JsonParseException;
import com.google.gson.JsonParser;
import com.google.gson.Strictness;
import com.google.gson.stream.JsonReader;
import com.google.gson.stream.JsonToken;
import com.google.protobuf.ByteString;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.weirlog.server.ServerProblems;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.CodingErrorAction;
import java.nio.charset.StandardCharsets;
import java.util.Locale;

/// Parses a request's JSON body.
final class RequestBody {
    static final int BYTES_MAX = 1 << 20;
    static final String JSON = "application/json";

    private static final int NESTING_MAX = 16;

    private RequestBody() {}

    static JsonElement json(HttpCall call) throws HttpRefusal {
        var type = call.headers().get(HttpHeaderNames.CONTENT_TYPE);
        // This also blocks cross-site requests: browsers send this content type only after a CORS preflight.
        if (type == null
                || !type.split(";", 2)[0].strip().toLowerCase(Locale.ROOT).equals(JSON)) {
            throw HttpRefusal.of(415, "requests come as JSON: send the header Content-Type: " + JSON);
        }
        return parsed(call.body()
                .orElseThrow(() -> HttpRefusal.of(
                        413,
                        "a request over HTTP has at most " + BYTES_MAX + " bytes: send less at once, or use gRPC")));
    }

    private static JsonElement parsed(ByteString body) throws HttpRefusal {
        var decoder = StandardCharsets.UTF_8.newDecoder().onMalformedInput(CodingErrorAction.REPORT);
        var reader = new JsonReader(new InputStreamReader(body.newInput(), decoder));
        reader.setStrictness(Strictness.STRICT);
        reader.setNestingLimit(NESTING_MAX);
        try {
            var element = JsonParser.parseReader(reader);
            if (reader.peek() == JsonToken.END_DOCUMENT) {
                return element;
            }
        } catch (JsonParseException | IOException e) {
            var cause = e.getCause() instanceof CharacterCodingException ? "it is not UTF-8" : e.getMessage();
            throw HttpRefusal.of("the body is not JSON: " + ServerProblems.shortened(String.valueOf(cause)));
        }
        throw HttpRefusal.of("the body is not JSON: it has trailing content");
    }
}
