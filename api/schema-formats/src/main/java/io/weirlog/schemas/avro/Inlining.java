package io.weirlog.schemas.avro;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.weirlog.schemas.SchemaException;
import io.weirlog.schemas.SchemaLimits;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// Makes one text of a schema and its references, for clients that cannot fetch those. Each referenced type is defined
/// at its first use.
public final class Inlining {
    /// A type takes up to three levels of JSON, and the library writes at most 1,000.
    private static final int DEPTH_MAX = 3 * SchemaLimits.DEPTH_MAX;

    private final Map<String, JsonNode> definitions = new HashMap<>();
    private final Set<String> written = new HashSet<>();

    private Inlining() {}

    /// All texts must be canonical.
    ///
    /// @param references each follows those that it references itself
    public static String of(String text, List<String> references) throws SchemaException {
        var inlining = new Inlining();
        for (var reference : references) {
            inlining.collect(AvroJson.schema(reference), "");
        }
        return inlining.type(AvroJson.schema(text), "", 0).toString();
    }

    private static String fullName(JsonNode definition, String space) {
        return Names.full(
                definition.path("name").asText(), definition.path("namespace").asText(space));
    }

    private void collect(JsonNode type, String space) {
        if (type.isArray()) {
            type.forEach(branch -> collect(branch, space));
        }
        switch (type.path("type").asText()) {
            case "array" -> collect(type.path("items"), space);
            case "map" -> collect(type.path("values"), space);
            case "enum", "fixed" -> definitions.putIfAbsent(fullName(type, space), type);
            case "record", "error" -> {
                var name = fullName(type, space);
                definitions.putIfAbsent(name, type);
                type.path("fields").forEach(field -> collect(field.path("type"), Names.space(name)));
            }
            default -> {}
        }
    }

    /// Changes the nodes in place, because each is visited once.
    private JsonNode type(JsonNode type, String space, int depth) throws SchemaException {
        if (depth > DEPTH_MAX) {
            throw new SchemaException(
                    "with its references, the schema exceeds the limit of " + DEPTH_MAX + " nested types");
        }
        if (type.isArray()) {
            var union = JsonNodeFactory.instance.arrayNode();
            for (var branch : type) {
                union.add(type(branch, space, depth + 1));
            }
            return union;
        }
        if (!(type instanceof ObjectNode object)) {
            return TypeParser.PRIMITIVES.contains(type.asText()) ? type : use(type, space, depth);
        }
        switch (type.path("type").asText()) {
            case "array" -> object.set("items", type(type.path("items"), space, depth + 1));
            case "map" -> object.set("values", type(type.path("values"), space, depth + 1));
            case "record", "error", "enum", "fixed" -> {
                return definition(fullName(type, space), type, space, depth);
            }
            default -> {}
        }
        return object;
    }

    /// A simple name means a type of the namespace, or else one without a namespace.
    private JsonNode use(JsonNode spelling, String space, int depth) throws SchemaException {
        var own = Names.full(spelling.asText(), space);
        var name = written.contains(own) || definitions.containsKey(own) ? own : spelling.asText();
        var definition = definitions.get(name);
        return definition == null ? spelling : definition(name, definition, space, depth);
    }

    private JsonNode definition(String name, JsonNode definition, String outer, int depth) throws SchemaException {
        if (!written.add(name)) {
            return TextNode.valueOf(Names.relative(name, outer));
        }
        var space = Names.space(name);
        var kind = definition.path("type").asText();
        var text = JsonNodeFactory.instance.objectNode().put("type", kind).put("name", Names.simple(name));
        if (!space.equals(outer)) {
            text.put("namespace", space);
        }
        definition
                .propertyStream()
                .filter(property -> !property.getKey().equals("namespace"))
                .forEach(property -> text.set(property.getKey(), property.getValue()));
        if (kind.equals("record") || kind.equals("error")) {
            for (var field : definition.path("fields")) {
                ((ObjectNode) field).set("type", type(field.path("type"), space, depth + 1));
            }
        }
        return text;
    }
}
