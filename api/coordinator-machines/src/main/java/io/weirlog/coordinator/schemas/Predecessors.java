package io.weirlog.coordinator.schemas;

import java.util.List;

/// The versions with which a new schema must be compatible.
///
/// @param versions not deleted, the newest first
public record Predecessors(Policy.Level level, List<Entry> versions) {
    public record Entry(int version, int id) {}

    public Predecessors {
        versions = List.copyOf(versions);
    }

    static Predecessors of(Policy.Level level, List<SchemaRecord.Version> versions) {
        return new Predecessors(
                level,
                versions.stream()
                        .map(version -> new Entry(version.key().version(), version.id()))
                        .toList());
    }
}
