package io.weirlog.schemas.avro;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.DoubleNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.LongNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.avro.Schema;

/// Prints the root and each type that it uses by itself, with full names in the place of nested definitions. So it
/// makes no difference whether a type is defined inline or in a reference.
final class FlatForm {
    private static final JsonNodeFactory JSON = JsonNodeFactory.instance;

    private FlatForm() {}

    /// @param texts the canonical text of each named type
    static List<String> of(Types types, JsonNode root, Map<String, ObjectNode> texts) {
        var parts = new ArrayList<JsonNode>();
        parts.add(use(types.root(), root));
        for (var type : types.all()) {
            if (Types.isNamed(type)) {
                parts.add(definition(types, type, Objects.requireNonNull(texts.get(type.getFullName()))));
            }
        }
        return parts.stream().map(part -> AvroJson.normalized(part).toString()).toList();
    }

    private static JsonNode definition(Types types, Schema type, ObjectNode text) {
        boolean isRecord = type.getType() == Schema.Type.RECORD;
        var flat = (isRecord ? copy(text, "fields") : copy(text)).put("name", type.getFullName());
        flat.remove("namespace");
        if (isRecord) {
            var fields = flat.putArray("fields");
            for (var field : type.getFields()) {
                var given = text.path("fields").path(field.pos());
                var printed = copy(given, "type");
                printed.set("type", use(field.schema(), given.path("type")));
                if (given.has("default")) {
                    var value = Objects.requireNonNullElse(types.defaultOf(field), given.path("default"));
                    printed.set("default", value(field.schema(), value));
                }
                fields.add(printed);
            }
        }
        return flat;
    }

    private static JsonNode use(Schema type, JsonNode text) {
        return switch (type.getType()) {
            case RECORD, ENUM, FIXED -> TextNode.valueOf(type.getFullName());
            case ARRAY -> copy(text, "items").set("items", use(type.getElementType(), text.path("items")));
            case MAP -> copy(text, "values").set("values", use(type.getValueType(), text.path("values")));
            case UNION -> {
                var branches = JSON.arrayNode();
                for (var branch : type.getTypes()) {
                    branches.add(use(branch, text.path(branches.size())));
                }
                yield branches;
            }
            default -> property(text);
        };
    }

    private static ObjectNode copy(JsonNode object, String... omitted) {
        var copy = JSON.objectNode();
        for (var entry : object.properties()) {
            var key = entry.getKey();
            if (!List.of(omitted).contains(key)) {
                // Readers ignore a decimal whose digits are not given as integers.
                boolean isExact = key.equals("precision") || key.equals("scale");
                copy.set(key, isExact ? entry.getValue() : property(entry.getValue()));
            }
        }
        return copy;
    }

    /// JavaScript prints 1.0 as 1.
    private static JsonNode property(JsonNode value) {
        if (value.isDouble() && value.canConvertToExactIntegral() && Math.abs(value.doubleValue()) < 0x1p53) {
            return LongNode.valueOf(value.longValue());
        }
        if (value instanceof ArrayNode array) {
            return JSON.arrayNode()
                    .addAll(array.valueStream().map(FlatForm::property).toList());
        }
        return value.isObject() ? copy(value) : value;
    }

    /// Within a default, 1 equals 1.0 only where the type is certainly a float or a double.
    private static JsonNode value(Schema type, JsonNode value) {
        if (type.isUnion()) {
            var branches = type.getTypes();
            boolean optional = branches.size() == 2 && type.isNullable();
            return optional ? value(branches.get(branches.getFirst().isNullable() ? 1 : 0), value) : value;
        }
        var kind = type.getType();
        if (value.isNumber() && (kind == Schema.Type.FLOAT || kind == Schema.Type.DOUBLE)) {
            return DoubleNode.valueOf(value.doubleValue());
        }
        if (value.isArray() && kind == Schema.Type.ARRAY) {
            return JSON.arrayNode()
                    .addAll(value.valueStream()
                            .map(item -> value(type.getElementType(), item))
                            .toList());
        }
        if (!value.isObject() || (kind != Schema.Type.MAP && kind != Schema.Type.RECORD)) {
            return value;
        }
        var copy = JSON.objectNode();
        for (var entry : value.properties()) {
            var field = kind == Schema.Type.RECORD ? type.getField(entry.getKey()) : null;
            var member = kind == Schema.Type.MAP ? type.getValueType() : field == null ? null : field.schema();
            copy.set(entry.getKey(), member == null ? entry.getValue() : value(member, entry.getValue()));
        }
        return copy;
    }
}
