package io.weirlog.schemas.json;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;

/// Sets of JSON types, as bits. Numbers are two types, so that `integer` is a subset of `number`.
final class Types {
    static final int NULL = 1;
    static final int BOOLEAN = 2;
    static final int INTEGER = 4;
    static final int FRACTION = 8;
    static final int STRING = 16;
    static final int ARRAY = 32;
    static final int OBJECT = 64;
    static final int NUMBER = INTEGER | FRACTION;
    static final int ALL = 127;

    private static final List<String> NAMES =
            List.of("null", "boolean", "integer", "number", "string", "array", "object");

    private Types() {}

    /// Returns the empty set for an unknown name.
    static int named(String name) {
        return name.equals("number") ? NUMBER : NAMES.contains(name) ? 1 << NAMES.indexOf(name) : 0;
    }

    static List<String> names(int types) {
        int shown = (types & FRACTION) == 0 ? types : types & ~INTEGER;
        return NAMES.stream()
                .filter(name -> (shown & 1 << NAMES.indexOf(name)) != 0)
                .toList();
    }

    static int of(JsonNode value) {
        if (value.isNumber()) {
            return value.decimalValue().scale() <= 0 ? INTEGER : FRACTION;
        }
        if (value.isContainerNode()) {
            return value.isArray() ? ARRAY : OBJECT;
        }
        return value.isTextual() ? STRING : value.isBoolean() ? BOOLEAN : NULL;
    }
}
