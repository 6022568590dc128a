package io.weirlog.server.text;

import com.google.common.base.Utf8;
import com.google.gson.stream.JsonWriter;
import io.weirlog.common.SafeText;
import io.weirlog.record.BatchFormat;
import io.weirlog.record.Record;
import java.io.IOException;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Base64;
import org.jspecify.annotations.Nullable;

/// Writes records as JSON, in one of the released forms. [JsonRecordReader] reads them all.
///
/// ```
/// {"topic":"orders","partition":0,"offset":7,"timestamp":"2026-01-31T12:00:00Z",
///  "key":"ann","value":"two books","headers":[{"key":"source","value":"shop"}]}
/// ```
public enum JsonRecordWriter {
    /// The commands write bytes that are not UTF-8 as `"value_base64": "…"`, and leave out a missing timestamp.
    FILE,
    /// HTTP writes such bytes as `"value": {"base64": "…"}`.
    ANSWER,
    /// HTTP writes all bytes in that way on request.
    ANSWER_IN_BASE64;

    /// Returns a line of a file, without its end. It is safe for a terminal.
    public static String line(String topic, int partition, Record record) {
        return line(topic, partition, record, Decoding.NONE, Decoding.NONE);
    }

    /// Like the method above. A decoded value is nested JSON beside `value_schema_id`, and one that could not be
    /// decoded stays raw beside `value_error`. The same holds for a key.
    public static String line(String topic, int partition, Record record, Decoding key, Decoding value) {
        var text = new StringWriter();
        try (var out = new JsonWriter(text)) {
            out.beginObject().name("topic").value(topic).name("partition").value(partition);
            FILE.fields(out, record, key, value);
            out.endObject();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return SafeText.ofJson(text.toString());
    }

    /// Writes a record's fields into an open object.
    public void fields(JsonWriter out, Record record) throws IOException {
        fields(out, record, Decoding.NONE, Decoding.NONE);
    }

    private void fields(JsonWriter out, Record record, Decoding key, Decoding value) throws IOException {
        out.name("offset").value(record.offset());
        if (this != FILE || record.timestampMillis() != BatchFormat.NO_TIMESTAMP) {
            out.name("timestamp")
                    .value(Instant.ofEpochMilli(record.timestampMillis()).toString());
        }
        part(out, "key", record.key(), key);
        part(out, "value", record.value(), value);
        out.name("headers").beginArray();
        for (var header : record.headers()) {
            out.beginObject().name("key").value(header.key());
            bytes(out, "value", header.value());
            out.endObject();
        }
        out.endArray();
    }

    private void part(JsonWriter out, String name, byte @Nullable [] bytes, Decoding decoding) throws IOException {
        switch (decoding) {
            case Decoding.None() -> bytes(out, name, bytes);
            case Decoding.Done(var id, var json) ->
                out.name(name).jsonValue(json).name(name + "_schema_id").value(id);
            case Decoding.Failed(var reason) -> {
                bytes(out, name, bytes);
                out.name(name + "_error").value(reason);
            }
        }
    }

    private void bytes(JsonWriter out, String name, byte @Nullable [] bytes) throws IOException {
        if (bytes == null) {
            out.name(name).nullValue();
        } else if (this != ANSWER_IN_BASE64 && Utf8.isWellFormed(bytes)) {
            out.name(name).value(new String(bytes, StandardCharsets.UTF_8));
        } else if (this == FILE) {
            out.name(name + "_base64").value(Base64.getEncoder().encodeToString(bytes));
        } else {
            out.name(name).beginObject();
            out.name("base64").value(Base64.getEncoder().encodeToString(bytes));
            out.endObject();
        }
    }
}
