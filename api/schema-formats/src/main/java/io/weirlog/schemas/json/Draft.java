package io.weirlog.schemas.json;

import java.util.Optional;

/// The supported versions of JSON Schema, oldest first.
enum Draft {
    V4,
    V6,
    V7,
    V2019,
    V2020;

    /// Recognizes the value of `$schema`. Nothing is loaded from it.
    static Optional<Draft> named(String uri) {
        return Optional.ofNullable(
                switch (uri.replaceFirst("^https?://", "").replaceFirst("#$", "")) {
                    case "json-schema.org/draft-04/schema" -> V4;
                    case "json-schema.org/draft-06/schema" -> V6;
                    case "json-schema.org/draft-07/schema", "json-schema.org/schema" -> V7;
                    case "json-schema.org/draft/2019-09/schema" -> V2019;
                    case "json-schema.org/draft/2020-12/schema" -> V2020;
                    default -> null;
                });
    }

    boolean isAtLeast(Draft other) {
        return compareTo(other) >= 0;
    }

    /// Returns whether this draft defines a keyword that not all drafts have. Other drafts ignore it.
    boolean knows(String keyword) {
        return switch (keyword) {
            case "id" -> this == V4;
            case "$id", "const", "contains", "propertyNames", "examples" -> isAtLeast(V6);
            case "if", "then", "else", "$comment", "readOnly", "writeOnly", "contentEncoding", "contentMediaType" ->
                isAtLeast(V7);
            case "$anchor",
                    "dependentRequired",
                    "dependentSchemas",
                    "minContains",
                    "maxContains",
                    "deprecated",
                    "unevaluatedItems",
                    "unevaluatedProperties" -> isAtLeast(V2019);
            case "$recursiveRef", "$recursiveAnchor" -> this == V2019;
            case "$dynamicRef", "$dynamicAnchor", "prefixItems" -> this == V2020;
            case "additionalItems" -> this != V2020;
            default -> true;
        };
    }
}
