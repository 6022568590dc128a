package io.weirlog.schemas.avro;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.Collections;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/// The definitions of one text, for the uses that precede them. [TypeParser] validates them.
final class Definitions {
    /// @param space the namespace around the definition
    record Found(JsonNode node, String space) {}

    private final JsonNode text;
    private final Map<String, Found> byName = new HashMap<>();
    private final Set<JsonNode> moved = Collections.newSetFromMap(new IdentityHashMap<>());

    Definitions(JsonNode text) {
        this.text = text;
    }

    static String fullName(JsonNode definition, String space) {
        var own = definition.path("namespace");
        return Names.full(definition.path("name").asText(), own.isTextual() ? own.asText() : space);
    }

    /// Returns the definition of a name, which the caller must parse in the place of that name.
    Optional<Found> move(String name, String space) {
        if (byName.isEmpty()) {
            collect(text, "");
        }
        return Optional.ofNullable(
                        byName.getOrDefault(name.contains(".") ? name : Names.full(name, space), byName.get(name)))
                .filter(found -> moved.add(found.node()));
    }

    boolean hasMoved(JsonNode definition) {
        return moved.contains(definition);
    }

    boolean anyMoved() {
        return !moved.isEmpty();
    }

    private void collect(JsonNode type, String space) {
        if (type.isArray()) {
            type.forEach(branch -> collect(branch, space));
        }
        var kind = type.path("type").asText();
        switch (kind) {
            case "array" -> collect(type.path("items"), space);
            case "map" -> collect(type.path("values"), space);
            case "record", "error", "enum", "fixed" -> {
                var name = fullName(type, space);
                // The parser refuses a longer name, which all nested names would copy.
                if (name.length() <= Names.CHARS_MAX) {
                    byName.putIfAbsent(name, new Found(type, space));
                    if (kind.equals("record") || kind.equals("error")) {
                        type.path("fields").forEach(field -> collect(field.path("type"), Names.space(name)));
                    }
                }
            }
            default -> {}
        }
    }
}
