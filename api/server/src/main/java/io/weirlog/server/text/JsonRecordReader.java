package io.weirlog.server.text;

import com.google.gson.stream.JsonToken;
import io.weirlog.record.RecordHeader;
import io.weirlog.server.ServerProblems;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Reads a record in each form that [JsonRecordWriter] writes, without building a tree.
///
/// A file may do three things that a request may not, because released commands allowed them:
///
/// | In a file | Result |
/// |---|---|
/// | a key or value that is a number, a boolean, an array or an object | it is stored as JSON text |
/// | no `value` | a null value, and a doubt |
/// | an unknown field in a header | it is ignored, with a doubt |
public final class JsonRecordReader {
    private static final Pattern BASE64_OBJECT = Pattern.compile("\\{\"base64\":\"([^\"]*+)\"}");

    private final JsonInput in;
    private final boolean keepsPartition;
    /// Null for a request, which is refused instead.
    private final @Nullable Consumer<MalformedInput> doubts;

    private JsonRecordReader(JsonInput in, boolean keepsPartition, @Nullable Consumer<MalformedInput> doubts) {
        this.in = in;
        this.keepsPartition = keepsPartition;
        this.doubts = doubts;
    }

    public static JsonRecordReader ofRequest(JsonInput in) {
        return new JsonRecordReader(in, false, null);
    }

    /// @param keepsPartition whether to read the record's partition; its topic and offset are always ignored
    public static JsonRecordReader ofFile(JsonInput in, boolean keepsPartition, Consumer<MalformedInput> doubts) {
        return new JsonRecordReader(in, keepsPartition, doubts);
    }

    /// A key or value, which has two spellings: as `value`, and as `value_base64`.
    private final class Bytes {
        private final String name;
        private boolean named;
        private byte @Nullable [] content;

        Bytes(String name) {
            this.name = name;
        }

        void read(String field) throws MalformedInput {
            named = true;
            if (in.skipsNull()) {
                return;
            }
            var given = field.equals(name) ? bytes(field) : decoded(text(field), field);
            if (content != null && !Arrays.equals(content, given)) {
                throw twice(name);
            }
            content = given;
        }
    }

    private final class Fields {
        private final List<String> names = new ArrayList<>();
        private final Bytes key = new Bytes("key");
        private final Bytes value = new Bytes("value");
        private final List<RecordHeader> headers = new ArrayList<>();
        private Optional<Instant> timestamp = Optional.empty();
        private OptionalInt partition = OptionalInt.empty();
        private @Nullable String headerKey;

        void ofRecord(String name) throws MalformedInput {
            once(name);
            switch (name) {
                case "key", "key_base64" -> key.read(name);
                case "value", "value_base64" -> value.read(name);
                case "headers" -> readHeaders();
                case "timestamp" -> timestamp = in.skipsNull() ? timestamp : Optional.of(time(in.text()));
                case "partition" -> partition = in.skipsNull() ? partition : partition(in.text());
                case "topic", "offset" -> in.text();
                default -> throw unknown(name, "key, value, headers, timestamp, topic, partition and offset");
            }
        }

        private void readHeaders() throws MalformedInput {
            if (in.skipsNull()) {
                return;
            }
            if (in.peek() != JsonToken.BEGIN_ARRAY) {
                throw in.fault("has headers that are not an array", "give objects with 'key' and 'value'");
            }
            in.array(() -> headers.add(header()));
        }

        void ofHeader(String name) throws MalformedInput {
            switch (name) {
                case "key" -> {
                    once(name);
                    headerKey = in.skipsNull() ? null : text(name);
                }
                case "value", "value_base64" -> {
                    once(name);
                    value.read(name);
                }
                default -> {
                    doubt(unknown(name, "key and value in a header"));
                    in.text();
                }
            }
        }

        private void once(String name) throws MalformedInput {
            if (names.contains(name)) {
                throw twice(name);
            }
            names.add(name);
        }
    }

    /// Reads the next value as a record.
    public GivenRecord record() throws MalformedInput {
        var fields = new Fields();
        object("a record", fields::ofRecord);
        if (!fields.value.named) {
            doubt(in.fault(
                    "has a record without 'value'", "give null for none, which deletes the key in a compacted topic"));
        }
        return new GivenRecord(
                fields.key.content, fields.value.content, fields.headers, fields.timestamp, fields.partition);
    }

    private RecordHeader header() throws MalformedInput {
        var fields = new Fields();
        object("a header", fields::ofHeader);
        if (fields.headerKey == null) {
            throw in.fault("has a header without 'key'", "");
        }
        return new RecordHeader(fields.headerKey, fields.value.content);
    }

    private void object(String what, JsonInput.Field field) throws MalformedInput {
        if (in.peek() != JsonToken.BEGIN_OBJECT) {
            throw in.fault("has " + what + " that is not an object", "");
        }
        in.object(field);
    }

    private byte[] bytes(String name) throws MalformedInput {
        var token = in.peek();
        var text = in.text();
        if (token == JsonToken.BEGIN_OBJECT) {
            var base64 = BASE64_OBJECT.matcher(text);
            if (base64.matches()) {
                return decoded(base64.group(1), name);
            }
        }
        if (token != JsonToken.STRING && doubts == null) {
            throw in.fault("has an invalid '" + name + "'", "it must be text, {\"base64\": \"…\"} or null");
        }
        return text.getBytes(StandardCharsets.UTF_8);
    }

    private String text(String name) throws MalformedInput {
        var token = in.peek();
        boolean scalar = token == JsonToken.NUMBER || token == JsonToken.BOOLEAN;
        if (token != JsonToken.STRING && !(scalar && doubts != null)) {
            throw in.fault("has an invalid '" + name + "'", "it must be text");
        }
        return in.text();
    }

    private byte[] decoded(String base64, String name) throws MalformedInput {
        try {
            return Base64.getDecoder().decode(base64);
        } catch (IllegalArgumentException malformed) {
            throw in.fault("has invalid base64 in '" + name + "'", "");
        }
    }

    private Instant time(String text) throws MalformedInput {
        try {
            return GivenRecord.parseTime(text);
        } catch (MalformedInput fault) {
            throw in.placed(fault);
        }
    }

    private OptionalInt partition(String text) throws MalformedInput {
        try {
            return keepsPartition ? OptionalInt.of(GivenRecord.parsePartition(text)) : OptionalInt.empty();
        } catch (MalformedInput fault) {
            throw in.placed(fault);
        }
    }

    private MalformedInput twice(String name) {
        return in.fault("has '" + name + "' twice", "one of them would be lost");
    }

    private MalformedInput unknown(String name, String known) {
        return in.fault(
                "has an unknown field", "there is no field '" + ServerProblems.shortened(name) + "', only " + known);
    }

    private void doubt(MalformedInput fault) throws MalformedInput {
        if (doubts == null) {
            throw fault;
        }
        doubts.accept(fault);
    }
}
