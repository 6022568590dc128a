package io.weirlog.server.http;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.gson.JsonParser;
import com.google.gson.JsonPrimitive;
import com.google.protobuf.ByteString;
import io.weirlog.v1.ConsumedRecord;
import io.weirlog.v1.FetchedPartition;
import io.weirlog.v1.Header;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/// Hides fields of records: in keys and values that are JSON, at any depth, and in headers. JSON may also be kept as
/// text within JSON, as outboxes do, or have a schema's number before it. Other forms have no fields that could be told
/// apart, and stay as they are.
///
/// @param fields their names
record Masks(Set<String> fields) {
    private static final String MASK = "•••";
    private static final Pattern MAYBE_JSON = Pattern.compile("\\ufeff?\\s*[\\[{]");
    /// Serializers that use a schema registry write a zero byte and the schema's number first.
    private static final int SCHEMA_BYTES = 5;
    private static final ByteString MASK_BYTES = ByteString.copyFromUtf8(MASK);

    FetchedPartition of(FetchedPartition fetched) {
        if (fields.isEmpty()) {
            return fetched;
        }
        var masked = fetched.toBuilder();
        masked.setRecords(masked.getRecordsBuilder()
                .clearRecords()
                .addAllRecords(of(fetched.getRecords().getRecordsList())));
        return masked.build();
    }

    private List<ConsumedRecord> of(List<ConsumedRecord> records) {
        return records.stream().map(this::of).toList();
    }

    private ConsumedRecord of(ConsumedRecord record) {
        var masked = record.toBuilder();
        if (record.hasKey()) {
            masked.setKey(of(record.getKey()));
        }
        if (record.hasValue()) {
            masked.setValue(of(record.getValue()));
        }
        for (int i = 0; i < record.getHeadersCount(); i++) {
            var header = record.getHeaders(i);
            if (header.hasValue()) {
                masked.setHeaders(i, of(header));
            }
        }
        return masked.build();
    }

    private Header of(Header header) {
        var value = fields.contains(header.getKey()) ? MASK_BYTES : of(header.getValue());
        return header.toBuilder().setValue(value).build();
    }

    /// The same bytes if there is nothing to hide.
    private ByteString of(ByteString bytes) {
        int begin = hasSchema(bytes) ? SCHEMA_BYTES : 0;
        var json = bytes.substring(begin);
        return masked(json.toStringUtf8())
                .map(text -> json.isValidUtf8() ? ByteString.copyFromUtf8(text) : MASK_BYTES)
                .map(bytes.substring(0, begin)::concat)
                .orElse(bytes);
    }

    private static boolean hasSchema(ByteString bytes) {
        return bytes.size() > SCHEMA_BYTES
                && bytes.byteAt(0) == 0
                && (bytes.byteAt(SCHEMA_BYTES) == '{' || bytes.byteAt(SCHEMA_BYTES) == '[');
    }

    /// Empty if there is nothing to hide. What begins like JSON and is none is hidden as a whole: it may be several
    /// documents, or one with a fault.
    private Optional<String> masked(String text) {
        var isText = text.startsWith("\"");
        if (!isText && !MAYBE_JSON.matcher(text).lookingAt()) {
            return Optional.empty();
        }
        // A name can be written in many ways once there are escapes.
        if (text.indexOf('\\') < 0 && fields.stream().noneMatch(text::contains)) {
            return Optional.empty();
        }
        try {
            var json = JsonParser.parseString(text);
            return isText
                    ? inText(json).map(JsonElement::toString)
                    : hide(json) ? Optional.of(json.toString()) : Optional.empty();
        } catch (JsonParseException e) {
            return isText ? Optional.empty() : Optional.of(MASK);
        }
    }

    /// Of JSON that is kept as text in JSON; empty if there is nothing to hide.
    private Optional<JsonElement> inText(JsonElement element) {
        return element instanceof JsonPrimitive primitive && primitive.isString()
                ? masked(primitive.getAsString()).map(JsonPrimitive::new)
                : Optional.empty();
    }

    /// Whether there was anything to hide.
    private boolean hide(JsonElement element) {
        var hidden = false;
        if (element instanceof JsonObject object) {
            for (var field : object.entrySet()) {
                var shown = fields.contains(field.getKey())
                        ? Optional.<JsonElement>of(new JsonPrimitive(MASK))
                        : inText(field.getValue());
                shown.ifPresent(field::setValue);
                hidden |= shown.isPresent() || hide(field.getValue());
            }
        } else if (element instanceof JsonArray array) {
            for (int i = 0; i < array.size(); i++) {
                var shown = inText(array.get(i));
                if (shown.isPresent()) {
                    array.set(i, shown.get());
                }
                hidden |= shown.isPresent() || hide(array.get(i));
            }
        }
        return hidden;
    }
}
