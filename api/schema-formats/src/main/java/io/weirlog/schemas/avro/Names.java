package io.weirlog.schemas.avro;

import com.fasterxml.jackson.databind.JsonNode;
import io.weirlog.schemas.SchemaException;
import java.util.LinkedHashSet;
import java.util.Set;
import org.apache.avro.NameValidator;

/// Avro's rules for names. The null namespace is the empty string.
final class Names {
    /// Every type repeats its namespace in memory, so a long one would multiply the size of the text.
    static final int CHARS_MAX = 500;

    private static final Set<String> KEYWORDS = Set.of(
            "null", "boolean", "int", "long", "float", "double", "bytes", "string", "record", "error", "enum", "array",
            "map", "union", "fixed");

    private Names() {}

    static String full(String name, String space) {
        if (name.lastIndexOf('.') == 0) {
            return name.substring(1);
        }
        return name.contains(".") || space.isEmpty() ? name : space + "." + name;
    }

    static String space(String fullName) {
        return fullName.substring(0, Math.max(0, fullName.lastIndexOf('.')));
    }

    static String simple(String fullName) {
        return fullName.substring(fullName.lastIndexOf('.') + 1);
    }

    /// Returns the shortest spelling within a namespace.
    static String relative(String fullName, String space) {
        return space(fullName).equals(space) && !KEYWORDS.contains(simple(fullName)) ? simple(fullName) : fullName;
    }

    static String checkLength(String name) throws SchemaException {
        if (name.length() > CHARS_MAX) {
            throw new SchemaException(
                    "the name " + Refusal.quote(name) + " is longer than the limit of " + CHARS_MAX + " characters");
        }
        return name;
    }

    /// A namespace may have hyphens and leading digits. Debezium makes it from the names of topics and databases, and
    /// Avro's library before 1.12 does not check it.
    static String checkFull(String fullName) throws SchemaException {
        var parts = checkLength(fullName).split("\\.", -1);
        for (int i = 0; i < parts.length; i++) {
            boolean inSpace = i < parts.length - 1 && !parts[i].isEmpty();
            var result = NameValidator.UTF_VALIDATOR.validate(inSpace ? "_" + parts[i].replace('-', '_') : parts[i]);
            if (!result.isOK()) {
                throw new SchemaException("the name " + Refusal.quote(fullName) + " is invalid: " + result.getErrors());
            }
        }
        return fullName;
    }

    static Set<String> aliases(JsonNode owner) throws SchemaException {
        var aliases = new LinkedHashSet<String>();
        var list = owner.path("aliases");
        if (!list.isMissingNode() && !(list.isArray() && list.valueStream().allMatch(JsonNode::isTextual))) {
            throw new SchemaException("\"aliases\" must be an array of strings");
        }
        for (var alias : list) {
            aliases.add(checkLength(alias.asText()));
        }
        return aliases;
    }
}
