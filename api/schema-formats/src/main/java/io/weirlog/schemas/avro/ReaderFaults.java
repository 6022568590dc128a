package io.weirlog.schemas.avro;

import com.fasterxml.jackson.databind.JsonNode;
import io.weirlog.schemas.Comparison;
import io.weirlog.schemas.SchemaException;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.apache.avro.Schema;
import org.apache.avro.Schema.Field;

/// Finds shapes that Avro's specification allows, and on which the library's reader throws.
final class ReaderFaults {
    private ReaderFaults() {}

    /// The library may apply aliases twice, so a new name must not be an alias itself.
    static boolean renamesTwice(Map<String, String> aliases, String name) {
        var once = aliases.getOrDefault(name, name);
        return !aliases.getOrDefault(once, once).equals(once);
    }

    /// To apply any alias, the library copies all of the writer's records, and checks defaults against half-made
    /// copies.
    static boolean hasRecursiveDefault(Types types, Schema record, Comparison comparison) throws SchemaException {
        var open = new ArrayDeque<Schema>();
        for (var field : record.getFields()) {
            var value = types.defaultOf(field);
            if (value != null
                    && (!value.isEmpty() || (value.isObject() && field.schema().getType() != Schema.Type.MAP))) {
                open.add(field.schema());
            }
        }
        Set<Schema> seen = Collections.newSetFromMap(new IdentityHashMap<>());
        while (!open.isEmpty()) {
            var children = seen.add(open.getFirst()) ? Types.children(open.getFirst()) : List.<Schema>of();
            open.removeFirst();
            comparison.spend(children.size());
            open.addAll(children);
        }
        return seen.contains(record);
    }

    /// The library renames the writer's fields, but not their names within defaults, which then no longer fit.
    static boolean hasDefaultThatNames(Types types, Schema record, Set<String> names, Comparison comparison)
            throws SchemaException {
        var open = new ArrayDeque<JsonNode>();
        record.getFields().stream()
                .map(types::defaultOf)
                .filter(Objects::nonNull)
                .forEach(open::add);
        while (!open.isEmpty()) {
            var value = open.removeFirst();
            comparison.spend(value.size());
            if (value.propertyStream().anyMatch(property -> names.contains(property.getKey()))) {
                return true;
            }
            value.forEach(open::add);
        }
        return false;
    }

    /// The library tries each record that precedes the right branch, and builds its defaults until a field has none.
    static boolean failsToTry(Types types, Schema branch, Schema writer, Comparison comparison) throws SchemaException {
        for (var field : branch.getType() == Schema.Type.RECORD ? branch.getFields() : List.<Field>of()) {
            comparison.spend(1);
            if (writer.getField(field.name()) == null
                    && (types.defaultOf(field) == null || types.hasUnreliableDefault(field))) {
                return types.hasUnreliableDefault(field);
            }
        }
        return false;
    }
}
