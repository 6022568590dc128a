package io.weirlog.coordinator.schemas;

import java.util.List;

/// The text of a schema, and its direct references.
public record Definition(Type type, String text, List<Reference> references) {
    /// The names are part of fingerprints, and can never change.
    public enum Type {
        AVRO,
        PROTOBUF,
        JSON
    }

    public record Reference(String name, VersionKey target) {}

    public Definition {
        references = List.copyOf(references);
    }

    long bytes() {
        return SchemaChecks.bytes(text)
                + references.stream()
                        .mapToLong(one ->
                                SchemaChecks.bytes(one.name() + one.target().subject()))
                        .sum();
    }
}
