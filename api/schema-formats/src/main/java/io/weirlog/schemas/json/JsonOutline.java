package io.weirlog.schemas.json;

import com.fasterxml.jackson.databind.JsonNode;
import io.weirlog.schemas.Outline;
import io.weirlog.schemas.SchemaException;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// Finds a document's `$id`, and the other documents that its `$ref`s name, as they are written.
public final class JsonOutline {
    private static final int URI_CHARS_MAX = 1_000;

    /// The keywords whose members have the user's names.
    private static final Set<String> MAPS =
            Set.of("properties", "patternProperties", "dependentSchemas", "dependencies", "definitions", "$defs");

    /// The keywords whose values are no schemas, whatever they look like.
    private static final Set<String> DATA = Set.of("const", "enum", "default", "examples");

    private final String idKeyword;
    private final Set<String> ids = new HashSet<>();
    /// The URI of each target, by its text.
    private final Map<String, String> targets = new LinkedHashMap<>();

    private JsonOutline(String idKeyword) {
        this.idKeyword = idKeyword;
    }

    public static Outline of(String text) throws SchemaException {
        var root = JsonText.tree(text, "the schema");
        boolean isDraft4 = Draft.named(root.path("$schema").asText())
                .filter(draft -> draft == Draft.V4)
                .isPresent();
        var outline = new JsonOutline(isDraft4 ? "id" : "$id");
        outline.visit(root, "");
        outline.targets.values().removeAll(outline.ids);
        var id = document(root, outline.idKeyword);
        return new Outline(id.isEmpty() ? List.of() : List.of(id), List.copyOf(outline.targets.keySet()));
    }

    private void visit(JsonNode schema, String outer) {
        if (!schema.isObject()) {
            schema.forEach(item -> visit(item, outer));
            return;
        }
        var id = document(schema, idKeyword);
        var base = id.isEmpty() ? outer : JsonText.brief(Linker.resolve(outer, id), URI_CHARS_MAX);
        ids.add(base);
        var target = document(schema, "$ref");
        if (!target.isEmpty()) {
            targets.putIfAbsent(target, Linker.resolve(base, target));
        }
        for (var entry : schema.properties()) {
            if (MAPS.contains(entry.getKey())) {
                entry.getValue().forEach(member -> visit(member, base));
            } else if (!DATA.contains(entry.getKey())) {
                visit(entry.getValue(), base);
            }
        }
    }

    /// Returns the keyword's URI without its fragment.
    private static String document(JsonNode schema, String keyword) {
        return schema.path(keyword).isTextual() ? schema.path(keyword).asText().split("#", 2)[0] : "";
    }
}
