package io.weirlog.schemas;

import java.util.List;

/// The names that connect a schema's text with others. They are known without its references.
///
/// @param defined the names by which others can use it, its own first: Avro's types, or the `$id` of a JSON Schema
/// @param imported the names for which it needs references, in the order of their first use
public record Outline(List<String> defined, List<String> imported) {
    public Outline {
        defined = List.copyOf(defined);
        imported = List.copyOf(imported);
    }
}
