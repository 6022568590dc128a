package io.weirlog.cli.record;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonNull;
import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.gson.JsonParser;
import io.weirlog.cli.support.Converters;
import io.weirlog.cli.support.Json;
import io.weirlog.client.ConsumerRecord;
import io.weirlog.client.ProducerRecord;
import io.weirlog.record.BatchFormat;
import io.weirlog.record.Record;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Base64;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Reads and writes records as JSON objects:
///
/// ```
/// {"topic":"orders","partition":0,"offset":7,"timestamp":"2026-01-31T12:00:00Z",
///  "key":"ann","value":"two books","headers":[{"key":"source","value":"shop"}]}
/// ```
/// Bytes that are not valid UTF-8 use the field name with the suffix `_base64`. The HTTP API's form, `{"base64": "…"}`,
/// is also accepted.
public final class JsonRecords {
    private static final String BASE64 = "_base64";
    private static final String HTTP_BASE64 = "base64";
    private static final Pattern COLUMN = Pattern.compile("column (\\d+)");
    private static final Set<String> FIELDS = Set.of(
            "topic", "partition", "offset", "timestamp", "key", "key_base64", "value", "value_base64", "headers");

    private JsonRecords() {}

    static JsonObject of(ConsumerRecord record) {
        return of(
                record.topic(),
                record.partition(),
                new Record(
                        record.offset(),
                        record.timestampMillis().orElse(BatchFormat.NO_TIMESTAMP),
                        record.key(),
                        record.value(),
                        record.headers()));
    }

    public static JsonObject of(String topic, int partition, Record record) {
        var json = new JsonObject();
        json.addProperty("topic", topic);
        json.addProperty("partition", partition);
        json.addProperty("offset", record.offset());
        if (record.timestampMillis() != BatchFormat.NO_TIMESTAMP) {
            json.addProperty(
                    "timestamp", Instant.ofEpochMilli(record.timestampMillis()).toString());
        }
        addBytes(json, "key", record.key());
        addBytes(json, "value", record.value());
        json.add("headers", Json.array(record.headers(), header -> {
            var entry = new JsonObject();
            entry.addProperty("key", header.key());
            addBytes(entry, "value", header.value());
            return entry;
        }));
        return json;
    }

    private static void addBytes(JsonObject json, String name, byte @Nullable [] bytes) {
        if (bytes == null) {
            json.add(name, JsonNull.INSTANCE);
            return;
        }
        try {
            json.addProperty(
                    name,
                    StandardCharsets.UTF_8
                            .newDecoder()
                            .decode(ByteBuffer.wrap(bytes))
                            .toString());
        } catch (CharacterCodingException binary) {
            json.addProperty(name + BASE64, Base64.getEncoder().encodeToString(bytes));
        }
    }

    /// Parses a record. A key or value that is neither a string nor null is stored as JSON text.
    ///
    /// @param keepPartition whether to use the line's partition; its topic and offset are always ignored
    /// @throws IllegalArgumentException if the line is not a valid record
    static ProducerRecord parse(String topic, byte[] line, boolean keepPartition) {
        var element = element(line);
        if (!element.isJsonObject()) {
            throw new IllegalArgumentException("is not a JSON object: each line must be one");
        }
        var json = element.getAsJsonObject();
        for (var name : json.keySet()) {
            if (!FIELDS.contains(name)) {
                throw new IllegalArgumentException("has the unknown field '" + name + "'");
            }
        }
        var record = ProducerRecord.of(topic, bytes(json, "key"), bytes(json, "value"));
        if (isThere(json, "headers")) {
            for (var header : array(json.get("headers"))) {
                var entry = object(header);
                record = record.withHeader(text(entry, "key"), bytes(entry, "value"));
            }
        }
        if (isThere(json, "timestamp")) {
            record = record.at(Converters.recordTime(text(json, "timestamp")));
        }
        return keepPartition && isThere(json, "partition")
                ? record.toPartition(Converters.recordPartition(text(json, "partition")))
                : record;
    }

    private static boolean isThere(JsonObject json, String name) {
        return json.has(name) && !json.get(name).isJsonNull();
    }

    private static JsonElement element(byte[] line) {
        var text = CharBuffer.allocate(line.length);
        var bytes = ByteBuffer.wrap(line);
        if (StandardCharsets.UTF_8.newDecoder().decode(bytes, text, true).isError()) {
            throw new IllegalArgumentException("has invalid UTF-8 at column " + (bytes.position() + 1)
                    + ": put other encodings in value_base64 or key_base64");
        }
        try {
            return JsonParser.parseString(text.flip().toString());
        } catch (JsonParseException malformed) {
            var column = COLUMN.matcher(String.valueOf(malformed.getMessage()));
            throw new IllegalArgumentException(
                    "is not valid JSON" + (column.find() ? " at column " + column.group(1) : "")
                            + (text.toString().strip().length() == 1 ? ": each line must be a complete object" : ""),
                    malformed);
        }
    }

    private static JsonArray array(JsonElement element) {
        if (!element.isJsonArray()) {
            throw new IllegalArgumentException("has headers that are not an array");
        }
        return element.getAsJsonArray();
    }

    private static JsonObject object(JsonElement element) {
        if (!element.isJsonObject()) {
            throw new IllegalArgumentException("has a header that is not an object");
        }
        return element.getAsJsonObject();
    }

    private static byte @Nullable [] bytes(JsonObject json, String name) {
        if (json.has(name + BASE64)) {
            return decoded(text(json, name + BASE64), name + BASE64);
        }
        if (!isThere(json, name)) {
            return null;
        }
        var element = json.get(name);
        if (element instanceof JsonObject object && object.size() == 1 && object.has(HTTP_BASE64)) {
            return decoded(text(object, HTTP_BASE64), name);
        }
        var text = element.isJsonPrimitive() ? element.getAsString() : element.toString();
        return text.getBytes(StandardCharsets.UTF_8);
    }

    private static byte[] decoded(String base64, String name) {
        try {
            return Base64.getDecoder().decode(base64);
        } catch (IllegalArgumentException malformed) {
            throw new IllegalArgumentException("has invalid base64 in '" + name + "'", malformed);
        }
    }

    private static String text(JsonObject json, String name) {
        var element = json.get(name);
        if (element == null || !element.isJsonPrimitive()) {
            throw new IllegalArgumentException("has no string in '" + name + "'");
        }
        return element.getAsString();
    }
}
