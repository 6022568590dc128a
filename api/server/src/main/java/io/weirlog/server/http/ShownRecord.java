package io.weirlog.server.http;

import com.google.gson.stream.JsonWriter;
import com.google.protobuf.ByteString;
import io.weirlog.server.text.JsonRecordWriter;
import io.weirlog.v1.ConsumedRecord;
import java.io.IOException;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.Predicate;

/// A record with all masks applied.
///
/// @param key empty unless the request decodes and the key names a schema
record ShownRecord(ConsumedRecord record, Optional<Decoded> key, Optional<Decoded> value) {
    ShownRecord(ConsumedRecord record) {
        this(record, Optional.empty(), Optional.empty());
    }

    /// The outcome of decoding a key or a value.
    ///
    /// @param schemaId empty if a GUID names the schema and its lookup failed
    /// @param text the JSON, or else the reason for its absence
    /// @param masked whether the mask replaces the raw bytes
    /// @param unseen another form of the JSON, which is searched but not shown
    record Decoded(
            OptionalInt schemaId,
            Optional<String> message,
            boolean isJson,
            String text,
            boolean masked,
            Optional<String> unseen) {
        /// The JSON is written as a string, so that no reader of the answer rounds its numbers.
        private void write(JsonWriter out) throws IOException {
            out.beginObject();
            if (schemaId.isPresent()) {
                out.name("schema_id").value(schemaId.getAsInt());
            }
            if (message.isPresent()) {
                out.name("message").value(message.get());
            }
            out.name(isJson ? "json" : "error").value(text);
            if (masked) {
                out.name("masked").value(true);
            }
            out.endObject();
        }
    }

    /// Returns the heap that the decoded texts take at most.
    long decodedBytes() {
        return bytes(key) + bytes(value);
    }

    private static long bytes(Optional<Decoded> decoded) {
        return decoded.isEmpty()
                ? 0
                : (long) Character.BYTES
                        * (decoded.get().text.length()
                                + decoded.get().unseen.orElse("").length());
    }

    long bytes() {
        return record.getSerializedSize() + decodedBytes();
    }

    boolean keyMatches(Predicate<String> condition) {
        return matches(key, record.getKey(), condition);
    }

    boolean valueMatches(Predicate<String> condition) {
        return matches(value, record.getValue(), condition);
    }

    private static boolean matches(Optional<Decoded> decoded, ByteString raw, Predicate<String> condition) {
        return decoded.filter(Decoded::isJson)
                .map(json -> condition.test(json.text)
                        || json.unseen.filter(condition).isPresent())
                .orElseGet(() -> condition.test(raw.toStringUtf8()));
    }

    /// Writes the record's fields into an open object.
    void write(JsonWriter out, JsonRecordWriter form) throws IOException {
        RecordsJson.write(out, record, form);
        if (key.isPresent()) {
            key.get().write(out.name("decoded_key"));
        }
        if (value.isPresent()) {
            value.get().write(out.name("decoded_value"));
        }
    }
}
