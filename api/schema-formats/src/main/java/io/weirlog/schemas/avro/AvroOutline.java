package io.weirlog.schemas.avro;

import com.fasterxml.jackson.databind.JsonNode;
import io.weirlog.schemas.Outline;
import io.weirlog.schemas.SchemaException;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/// Finds the full names of the types that a text defines, and of those that it only uses.
public final class AvroOutline {
    private final Set<String> defined = new LinkedHashSet<>();
    private final Set<String> used = new LinkedHashSet<>();

    private AvroOutline() {}

    public static Outline of(String text) throws SchemaException {
        var outline = new AvroOutline();
        outline.visit(AvroJson.schema(text), "");
        // A simple name also finds a type without a namespace.
        outline.used.removeIf(name -> outline.defined.contains(name) || outline.defined.contains(Names.simple(name)));
        return new Outline(List.copyOf(outline.defined), List.copyOf(outline.used));
    }

    private void visit(JsonNode type, String space) throws SchemaException {
        if (type.isArray()) {
            for (var branch : type) {
                visit(branch, space);
            }
        } else if (type.isTextual() && !TypeParser.PRIMITIVES.contains(type.asText())) {
            used.add(Names.checkLength(Names.full(type.asText(), space)));
        } else if (type.isObject()) {
            switch (type.path("type").asText()) {
                case "record", "error", "enum", "fixed" -> define(type, space);
                case "array" -> visit(type.path("items"), space);
                case "map" -> visit(type.path("values"), space);
                default -> visit(type.path("type"), space);
            }
        }
    }

    private void define(JsonNode type, String outer) throws SchemaException {
        var name = Names.full(type.path("name").asText(), type.path("namespace").asText(outer));
        defined.add(Names.checkLength(name));
        for (var field : type.path("fields")) {
            visit(field.path("type"), Names.space(name));
        }
    }
}
