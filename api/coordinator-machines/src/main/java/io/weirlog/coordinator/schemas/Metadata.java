package io.weirlog.coordinator.schemas;

import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/// Describes a schema, and has no effect on its records. Maps and lists are sorted, because fingerprints cover them.
///
/// @param tags by the path of a field
public record Metadata(Map<String, String> properties, Map<String, List<String>> tags) {
    static final int BYTES_MAX = 64 << 10;

    /// An estimate of the heap that a name or a value takes without its text.
    private static final int TEXT_BYTES = 64;
    /// Confluent's registry keeps a version's number in this property.
    private static final String VERSION = "confluent:version";

    public Metadata {
        properties = Collections.unmodifiableMap(new TreeMap<>(properties));
        var sorted = new TreeMap<>(tags);
        sorted.replaceAll((_, names) -> names.stream().distinct().sorted().toList());
        tags = Collections.unmodifiableMap(sorted);
    }

    boolean isEmpty() {
        return properties.isEmpty() && tags.isEmpty();
    }

    /// Returns what the next version inherits.
    Metadata inherited() {
        var kept = new TreeMap<>(properties);
        kept.remove(VERSION);
        return new Metadata(kept, tags);
    }

    long bytes() {
        return Stream.concat(Stream.of(properties.keySet(), properties.values(), tags.keySet()), tags.values().stream())
                .flatMap(Collection::stream)
                .mapToLong(text -> TEXT_BYTES + SchemaChecks.bytes(text))
                .sum();
    }
}
