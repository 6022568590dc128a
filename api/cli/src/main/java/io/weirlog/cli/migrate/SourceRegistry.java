package io.weirlog.cli.migrate;

import com.google.common.collect.Maps;
import io.weirlog.mirror.schemas.VersionCopy;
import io.weirlog.mirror.schemas.VersionCopy.VersionKey;
import io.weirlog.schemas.SchemaException;
import io.weirlog.schemas.SchemaLimits;
import io.weirlog.v1.GetSchemaVersionResponse;
import io.weirlog.v1.SchemaDefinition;
import io.weirlog.v1.SchemaDependency;
import io.weirlog.v1.SchemaReference;
import io.weirlog.v1.SchemaSettings;
import io.weirlog.v1.SchemaVersion;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/// The content of the registry that is being moved.
final class SourceRegistry implements VersionCopy.Source {
    private final Settings settings;
    private final List<Subject> subjects;
    private final Set<String> guids;
    private final Map<VersionKey, Version> versions = new LinkedHashMap<>();

    /// @param schema has a version number in each reference to a subject that exists
    /// @param obstacle why Weirlog cannot hold this version, whatever its text
    record Version(
            VersionKey key,
            int id,
            SchemaDefinition schema,
            boolean deleted,
            boolean hasSensitiveMetadata,
            Optional<String> obstacle) {
        SchemaVersion listed() {
            return SchemaVersion.newBuilder()
                    .setSubject(key.subject())
                    .setVersion(key.version())
                    .setId(id)
                    .setDeleted(deleted)
                    .build();
        }
    }

    /// @param obstacles the configs that Weirlog lacks and that change what clients write or read
    /// @param leftOut the other configs that it lacks
    record Settings(SchemaSettings values, List<String> obstacles, List<String> leftOut) {}

    record Subject(String name, List<Version> versions, Settings settings) {}

    SourceRegistry(Settings settings, List<Subject> subjects, Set<String> guids) {
        this.guids = Set.copyOf(guids);
        this.settings = settings;
        this.subjects = subjects;
        subjects.forEach(subject -> subject.versions().forEach(version -> versions.put(version.key(), version)));
    }

    Settings settings() {
        return settings;
    }

    List<Subject> subjects() {
        return subjects;
    }

    /// Returns the GUIDs of all versions. Only some registries have them.
    Set<String> guids() {
        return guids;
    }

    Collection<Version> originals() {
        return versions.values();
    }

    boolean has(VersionKey key) {
        return versions.containsKey(key);
    }

    Version original(VersionKey key) {
        return Optional.ofNullable(versions.get(key)).orElseThrow();
    }

    @Override
    public Map<VersionKey, SchemaVersion> versions() {
        return Maps.transformValues(versions, Version::listed);
    }

    @Override
    public Optional<GetSchemaVersionResponse> version(VersionKey key) {
        return Optional.ofNullable(versions.get(key)).map(version -> {
            var found = GetSchemaVersionResponse.newBuilder().setVersion(version.listed());
            for (var reference : version.schema().getReferencesList()) {
                var named = versions.get(VersionKey.of(reference));
                found.addDependenciesBuilder().setReference(reference).setId(named == null ? 0 : named.id());
            }
            return found.build();
        });
    }

    /// Returns all that a schema references, which must exist. A name means the same as at a broker: the schema's own
    /// reference counts, and otherwise the first by name.
    List<SchemaDependency> dependencies(SchemaDefinition schema) throws SchemaException {
        var direct = new HashMap<String, SchemaReference>();
        schema.getReferencesList().forEach(reference -> direct.put(reference.getName(), reference));
        var found = new ArrayList<SchemaDependency>();
        collect(schema, direct, new HashSet<>(), found);
        return found;
    }

    private void collect(
            SchemaDefinition schema,
            Map<String, SchemaReference> direct,
            Set<String> names,
            List<SchemaDependency> found)
            throws SchemaException {
        var sorted = schema.getReferencesList().stream()
                .sorted(Comparator.comparing(SchemaReference::getName))
                .toList();
        for (var given : sorted) {
            if (names.add(given.getName())) {
                if (names.size() > SchemaLimits.REFERENCES_MAX) {
                    throw new SchemaException("it has more than " + SchemaLimits.REFERENCES_MAX + " references");
                }
                var reference = direct.getOrDefault(given.getName(), given);
                var target = original(VersionKey.of(reference)).schema();
                collect(target, direct, names, found);
                found.add(SchemaDependency.newBuilder()
                        .setReference(reference)
                        .setText(target.getText())
                        .build());
            }
        }
    }
}
