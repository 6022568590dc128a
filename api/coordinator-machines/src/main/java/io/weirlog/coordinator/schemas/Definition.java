package io.weirlog.coordinator.schemas;

import java.util.List;
import java.util.Optional;
import java.util.Set;

/// The text of a schema, and its direct references.
///
/// @param metadata never empty in a stored schema. In a request, absent means any, and empty means none
public record Definition(Type type, String text, List<Reference> references, Optional<Metadata> metadata) {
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

    public Definition(Type type, String text, List<Reference> references) {
        this(type, text, references, Optional.empty());
    }

    /// Returns the schema to store with these metadata.
    Definition with(Optional<Metadata> other) {
        return new Definition(type, text, references, other.filter(some -> !some.isEmpty()));
    }

    boolean differsOnlyInMetadata(Definition other) {
        return type == other.type
                && text.equals(other.text)
                && Set.copyOf(references).equals(Set.copyOf(other.references));
    }

    long bytes() {
        return SchemaChecks.bytes(text)
                + metadata.map(Metadata::bytes).orElse(0L)
                + references.stream()
                        .mapToLong(one ->
                                SchemaChecks.bytes(one.name() + one.target().subject()))
                        .sum();
    }
}
