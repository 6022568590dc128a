package io.weirlog.schemas;

import java.nio.charset.StandardCharsets;
import java.util.List;

/// The text of a schema, with the texts of all schemas that it references, directly or not.
///
/// @param references each comes after those that it references itself, and no name occurs twice
public record SchemaSource(String text, List<Reference> references) {
    /// @param name the full name of an Avro type, the path of a Protobuf import, or the target of a `$ref`
    public record Reference(String name, String text) {}

    public SchemaSource {
        references = List.copyOf(references);
    }

    public static SchemaSource of(String text) {
        return new SchemaSource(text, List.of());
    }

    /// Validates the sizes, before any parser sees the texts.
    public void checkSize() throws SchemaException {
        long bytes = bytes(text);
        check(bytes, SchemaLimits.TEXT_BYTES_MAX, "bytes");
        check(references.size(), SchemaLimits.REFERENCES_MAX, "references");
        for (var reference : references) {
            bytes += bytes(reference.text());
        }
        check(bytes, SchemaLimits.TOTAL_BYTES_MAX, "bytes with its references");
    }

    private static int bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8).length;
    }

    private static void check(long count, int max, String unit) throws SchemaException {
        if (count > max) {
            throw new SchemaException("the schema has " + count + " " + unit + ", and the limit is " + max);
        }
    }
}
