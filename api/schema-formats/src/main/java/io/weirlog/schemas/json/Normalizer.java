package io.weirlog.schemas.json;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import java.util.List;
import java.util.Map;

/// Sorts the arrays of a valid schema whose order has no meaning. Data, such as a `default`, keep their order.
final class Normalizer {
    private Normalizer() {}

    /// @param schema is changed
    /// @param sortsChoices false if a `$ref` names a member of `allOf`, `anyOf` or `oneOf` by its index
    static void sort(JsonNode schema, boolean sortsChoices) {
        for (var entry : schema.properties()) {
            var value = entry.getValue();
            switch (entry.getKey()) {
                case "type", "required", "enum" -> sortArray(value);
                case "allOf", "anyOf", "oneOf" -> {
                    value.forEach(member -> sort(member, sortsChoices));
                    if (sortsChoices) {
                        sortArray(value);
                    }
                }
                case "properties",
                        "patternProperties",
                        "definitions",
                        "$defs",
                        "dependencies",
                        "dependentSchemas",
                        "dependentRequired" ->
                    value.forEach(member -> {
                        sort(member, sortsChoices);
                        sortArray(member);
                    });
                case "items",
                        "prefixItems",
                        "additionalItems",
                        "additionalProperties",
                        "unevaluatedItems",
                        "unevaluatedProperties",
                        "contains",
                        "propertyNames",
                        "not",
                        "if",
                        "then",
                        "else" ->
                    (value.isArray() ? value : List.of(value)).forEach(member -> sort(member, sortsChoices));
                default -> {}
            }
        }
    }

    private static void sortArray(JsonNode value) {
        if (value instanceof ArrayNode array && array.size() > 1) {
            var sorted = array.valueStream()
                    .map(item -> Map.entry(JsonText.sorted(item), item))
                    .sorted(Map.Entry.comparingByKey())
                    .map(Map.Entry::getValue)
                    .toList();
            array.removeAll().addAll(sorted);
        }
    }
}
