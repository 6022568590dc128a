package io.weirlog.deploy.compatibility;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import com.google.gson.JsonPrimitive;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/// What somebody's script asks, over HTTP or by a command, and the answer on which it relies.
///
/// @param answer a status, a space, and text or JSON in one line
record Exchange(String request, String answer) {
    /// What differs from run to run or from version to version. That it is there is all that counts.
    private static final Set<String> CHANGING = Set.of(
            "address",
            "bytes",
            "cluster_id",
            "cluster_identity",
            "commit_end",
            "feature_level",
            "feature_level_max",
            "lag_age_ms",
            "leader_address",
            "log_end",
            "match_end",
            "message",
            "metadata_index",
            "millis",
            "since_last_contact_ms",
            "size_bytes",
            "term",
            "time",
            "timestamp",
            "topic_id",
            "append_time",
            "version",
            "expires_at",
            "id",
            "token",
            "since",
            "until",
            "disk_bytes",
            "producer_id",
            "receipt",
            // Sentences for people.
            "summary",
            "what",
            "cause",
            "remedy");

    private static final JsonElement ANY = new JsonPrimitive("*");

    static Exchange of(String request, int status, String body) {
        var json = body.startsWith("{") || body.startsWith("[");
        return new Exchange(
                request, status + " " + (json ? withoutChanging(JsonParser.parseString(body)) : body.strip()));
    }

    /// Requests and answers take turns in the file.
    static List<Exchange> read(Path file) throws IOException {
        var lines = Files.readAllLines(file);
        var exchanges = new ArrayList<Exchange>();
        for (int i = 0; i < lines.size(); i += 2) {
            exchanges.add(new Exchange(lines.get(i), lines.get(i + 1)));
        }
        return exchanges;
    }

    static void write(Path file, List<Exchange> exchanges) throws IOException {
        Files.write(
                file,
                exchanges.stream()
                        .flatMap(exchange -> Stream.of(exchange.request, exchange.answer))
                        .toList());
    }

    private static JsonElement withoutChanging(JsonElement element) {
        if (element instanceof JsonObject object) {
            var copy = new JsonObject();
            object.entrySet()
                    .forEach(field -> copy.add(
                            field.getKey(),
                            CHANGING.contains(field.getKey())
                                            && field.getValue().isJsonPrimitive()
                                    ? ANY
                                    : withoutChanging(field.getValue())));
            // Notices are sentences too, and depend on the caller's rights.
            if (copy.get("notices") instanceof JsonArray) {
                copy.add("notices", new JsonArray());
            }
            return copy;
        }
        if (element instanceof JsonArray array) {
            var copy = new JsonArray();
            array.forEach(one -> copy.add(withoutChanging(one)));
            return copy;
        }
        return element;
    }

    Exchange without(Set<String> parts) {
        var rest = answer;
        for (var part : parts) {
            rest = rest.replace(part, "");
        }
        return new Exchange(request, rest);
    }

    /// Whether a script finds in the other answer all that it finds in this one. There may be more.
    boolean isKeptBy(Exchange now) {
        if (!status().equals(now.status())) {
            return false;
        }
        var then = body();
        boolean json = then.startsWith("{") || then.startsWith("[");
        return json ? isIn(JsonParser.parseString(then), JsonParser.parseString(now.body())) : then.equals(now.body());
    }

    private String status() {
        return answer.substring(0, answer.indexOf(' '));
    }

    private String body() {
        return answer.substring(answer.indexOf(' ') + 1);
    }

    private static boolean isIn(JsonElement then, JsonElement now) {
        if (then instanceof JsonObject old && now instanceof JsonObject today) {
            return old.entrySet().stream()
                    .allMatch(field -> today.has(field.getKey()) && isIn(field.getValue(), today.get(field.getKey())));
        }
        if (then instanceof JsonArray old && now instanceof JsonArray today) {
            return old.asList().stream().allMatch(one -> today.asList().stream().anyMatch(other -> isIn(one, other)));
        }
        return then.equals(now);
    }
}
